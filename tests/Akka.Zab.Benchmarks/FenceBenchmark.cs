using System.Diagnostics;
using Akka.Actor;
using Akka.Zab.Client;
using Akka.Zab.Client.Leadership;
using Akka.Zab.TestKit;

namespace Akka.Zab.Benchmarks;

/// <summary>
/// Measures what the check of its hold adds to each message of an actor below a lease or a term. A leader and an
/// ordinary actor take turns to empty a full mailbox. The fastest turn counts, so other load on the machine does not.
/// </summary>
internal static class FenceBenchmark
{
    private const int Messages = 10_000;

    public static async Task RunAsync(int turns)
    {
        await using var ensemble = await TestEnsemble.StartAsync();
        await using var sessions = new ZabSessions(ensemble.ConnectionString);
        using var system = ActorSystem.Create("app", "akka.loglevel = ERROR");
        TaskCompletionSource<IActorRef> plain = new(TaskCreationOptions.RunContinuationsAsynchronously);
        TaskCompletionSource<IActorRef> fenced = new(TaskCreationOptions.RunContinuationsAsynchronously);
        system.ActorOf(Props.Create(() => new Drain(plain)));
        system.ActorOf(ZabLeadership.Props(sessions, "/leader", _ => Props.Create(() => new Drain(fenced))));
        var (without, with) = (double.MaxValue, double.MaxValue);
        for (var turn = 0; turn < turns; turn++)
        {
            without = Math.Min(without, await MeasureAsync(await plain.Task));
            with = Math.Min(with, await MeasureAsync(await fenced.Task));
        }
        Console.WriteLine($"each message: {without:f0} ns, and {with:f0} ns with the fence (+{with - without:f0} ns)");
        await system.Terminate();
    }

    private static async Task<double> MeasureAsync(IActorRef drain) =>
        (await drain.Ask<TimeSpan>("start", TimeSpan.FromMinutes(1))).TotalNanoseconds / Messages;

    /// <summary>Fills its own mailbox, and answers with the time that it takes to empty it.</summary>
    private sealed class Drain(TaskCompletionSource<IActorRef> started) : UntypedActor
    {
        private static readonly object Work = new();

        private IActorRef _asker = ActorRefs.Nobody;
        private long _began;
        private int _left;

        protected override void PreStart() => started.TrySetResult(Self);

        protected override void OnReceive(object message)
        {
            if (message == Work)
            {
                if (--_left == 0) _asker.Tell(Stopwatch.GetElapsedTime(_began));
                return;
            }
            _asker = Sender;
            for (_left = 0; _left < Messages; _left++) Self.Tell(Work);
            _began = Stopwatch.GetTimestamp();
        }
    }
}
