using Akka.Zab.Simulation.Worlds;

namespace Akka.Zab.Simulation.Faults;

/// <summary>
/// Repeats one <see cref="RecurringFault"/> more often than a session can time out, and lets a client die meanwhile.
/// Checks DeadSession: its session ends within the bound of <c>docs/internals/protocol.md</c>.
/// </summary>
internal sealed class RecurringFaultPlan(World world, RecurringFault fault, int lengthMs) : IFaultSchedule
{
    private const int TimeoutMs = 15_000;
    private const int MaxElections = 5;
    private const int ExpiryTicks = 4;

    private readonly int gapMs = world.Chance.Next(2_000, 4_000);
    private bool isOn;

    public static IEnumerable<string> Goals => RecurringFault.All.Select(Goal);

    /// <summary>True if the dead client's connection stays open, which may renew its session for one timeout.</summary>
    public bool Freezes { get; init; }

    public bool MayStop { get; private set; }

    public void Start()
    {
        isOn = true;
        world.Coverage.Hit(Goal(fault));
        var client = world.Clients.Add(TimeoutMs);
        client.Start();
        Later(3_000, () => Strike(0));
        Later(world.Chance.Next(2_500, 12_000), () =>
        {
            if (Freezes)
                client.Freeze();
            else
                client.Vanish();
            AwaitExpiry(client.Session);
        });
    }

    public void StopAll()
    {
        isOn = false;
        RecurringFault.End(world);
    }

    private static string Goal(RecurringFault fault) => $"recurring fault: {fault.Name}";

    private void Strike(int turn)
    {
        world.Trace.Add(TraceKind.Fault, 0, 0, fault.Name);
        if (world.Leader is { } leader)
            fault.Inject(world, leader, turn);
        Later(lengthMs, () => RecurringFault.End(world));
        Later(lengthMs + gapMs, () => Strike(turn + 1));
    }

    private void AwaitExpiry(long session)
    {
        var (epochs, periodMs) = (world.Leaders.Count, lengthMs + gapMs);
        // A leader's own pauses do not count towards a timeout.
        var lastEpochMs = 2 * (TimeoutMs + (ExpiryTicks * (int)world.Options.Peers.Tick.TotalMilliseconds));
        var boundMs = (MaxElections * periodMs) + lastEpochMs + (Freezes ? TimeoutMs : 0);
        // Necessary elections do not back off while that session counts as alive.
        if (Freezes)
            Later(TimeoutMs, () => epochs = world.Leaders.Count);
        world.Commits.OnExpired += expired =>
        {
            if (expired != session)
                return;
            MayStop = true;
            if (world.Leaders.Count - epochs > MaxElections)
                Fail($"{world.Leaders.Count - epochs} elections");
        };
        Later(boundMs, () =>
        {
            if (!MayStop)
                Fail($"{boundMs} ms");
        });

        void Fail(string what) => world.Fail(
            $"DeadSession does not hold: session {session:x} has outlived its client by {what} "
            + $"({fault.Name} for {lengthMs} of {periodMs} ms)");
    }

    private void Later(int ms, Action action) => world.After(ms * 1_000L, () =>
    {
        if (isOn)
            action();
    });
}
