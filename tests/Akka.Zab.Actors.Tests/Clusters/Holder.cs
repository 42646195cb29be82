using System.Diagnostics;
using System.Globalization;
using Akka.Actor;
using Akka.Coordination;
using Akka.Zab.Hosting;

namespace Akka.Zab.Actors.Tests.Clusters;

/// <summary>An actor placed by the cluster. It prints <c>WHAT INCARNATION TIME</c> while it holds its lease.</summary>
internal sealed class Holder : UntypedActor, IWithTimers
{
    private static int _incarnations;

    private readonly string _what;
    private readonly Lease _lease;
    private readonly int _incarnation = Interlocked.Increment(ref _incarnations);

    public Holder(string what, string lease)
    {
        _what = what;
        // Leases are cached by name, so this is the instance that the cluster uses.
        var owner = Cluster.Cluster.Get(Context.System).SelfAddress.HostPort();
        _lease = LeaseProvider.Get(Context.System).GetLease(lease, new ZabLeaseOption().ConfigPath, owner);
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(string what, string lease) => Akka.Actor.Props.Create(() => new Holder(what, lease));

    protected override void PreStart() => Timers.StartPeriodicTimer(this, "look", TimeSpan.FromMilliseconds(20));

    protected override void OnReceive(object message)
    {
        var now = Stopwatch.GetTimestamp();
        if (_lease.CheckLease()) Say(_what, _incarnation, now);
    }

    /// <summary>The time is that of the machine's monotonic clock, which all its processes share.</summary>
    public static void Say(string what, int incarnation, long time = 0) =>
        Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{what} {incarnation} {time}"));
}
