using Akka.Actor;
using Akka.Hosting;

namespace Akka.Zab.FailoverApp;

/// <summary>One of the messages that fill the mailboxes of a node's singletons and entities.</summary>
internal sealed record Job
{
    public static readonly TimeSpan Duration = TimeSpan.FromMilliseconds(25);
}

/// <summary>Fills this node's mailboxes, and sends requests that always fail, when the driver's files say so.</summary>
internal sealed class Troublemaker : ReceiveActor, IWithTimers
{
    private const string Bad = "bad";
    private const int TicksPerBadRequest = 10;

    private static readonly TimeSpan _interval = TimeSpan.FromMilliseconds(100);

    private int _ticks;

    public Troublemaker(int node, string folder, IReadOnlyActorRegistry actors) => Receive<Tick>(_ =>
    {
        if (File.Exists(BacklogFile(folder, node))) FillMailboxes(BacklogFile(folder, node));
        if (++_ticks % TicksPerBadRequest != 0 || !File.Exists(FailingFile(folder, node))) return;
        actors.Get<Requester.Fenced>().Tell($"{ActorKeys.Fenced} {Bad}");
        actors.Get<Requester.Singleton>().Tell($"{ActorKeys.Singleton} {Bad}");
        actors.Get<Requester.Region>().Tell($"{ActorKeys.Entities[0]} {Bad}");
    });

    public ITimerScheduler Timers { get; set; } = null!;

    /// <summary>Contains a number of jobs. The node deletes it when each of its workers has them.</summary>
    public static string BacklogFile(string folder, int node) => $"{folder}/backlog-{node}";

    /// <summary>While this file exists, the node repeats a bad request every second.</summary>
    public static string FailingFile(string folder, int node) => $"{folder}/failing-{node}";

    public static void ThrowIfBad(string request)
    {
        if (request.EndsWith(Bad, StringComparison.Ordinal)) throw new FormatException("This request always fails.");
    }

    protected override void PreStart() => Timers.StartPeriodicTimer(nameof(Tick), new Tick(), _interval);

    private static void FillMailboxes(string file)
    {
        for (var jobs = NodeEvent.Number(File.ReadAllText(file)); jobs > 0; jobs--)
            Context.System.EventStream.Publish(new Job());
        File.Delete(file);
    }

    private sealed record Tick;
}
