using Akka.Zab.Client;
using Akka.Zab.Simulation.Checking;

namespace Akka.Zab.Nemesis;

/// <summary>A fault, and when it began and ended in the time of the <see cref="ClientLog"/>.</summary>
internal sealed record FaultPeriod(string Fault, long From, long To)
{
    /// <summary>How much later than usual the fault is detected, because of the elections before it.</summary>
    public TimeSpan Backoff { get; init; }

    /// <summary>How long the servers waited for a CPU meanwhile.</summary>
    public TimeSpan CpuWait { get; init; }

    /// <summary>True if the machine was so busy that no server counts as healthy.</summary>
    public bool IsOverloaded => CpuWait.TotalMicroseconds > (To - From) * 2 / 3;
}

/// <summary>Checks that a healthy quorum serves while one server has a fault.</summary>
internal static class Progress
{
    /// <summary>
    /// The longest permitted time without an acknowledged write, before the back-off and an overload are added.
    /// It is less than the 10 seconds after which <c>sync-limit</c> detects a silent leader.
    /// </summary>
    public static readonly TimeSpan WriteBound = TimeSpan.FromSeconds(7);

    /// <summary>The session timeout of the clients that must keep their sessions.</summary>
    public static readonly TimeSpan SessionTimeout = TimeSpan.FromSeconds(10);

    /// <summary>After so long, an epoch restores the short failover limits: 15 ticks, and one to spare.</summary>
    public static readonly TimeSpan EpochLasts = TimeSpan.FromSeconds(32);

    /// <summary>The number of elections that the clients have seen since an epoch has lasted.</summary>
    public static int ElectionsInARow(IReadOnlyList<ClientEvent> events) => events.OfType<Returned>()
        .Where(reply => reply.Zxid != 0).GroupBy(reply => reply.Zxid >> 32, reply => reply.At)
        .OrderByDescending(epoch => epoch.Key).SkipLast(1)
        .TakeWhile(epoch => epoch.Max() - epoch.Min() < EpochLasts.TotalMicroseconds).Count();

    /// <summary>The longest part of the period in which no write of the client succeeded.</summary>
    public static TimeSpan LongestWithoutWrite(IReadOnlyList<ClientEvent> events, int client, FaultPeriod period)
    {
        var writes = events.OfType<Invoked>().Where(sent => sent.Client == client && sent.Kind == OperationKind.Write)
            .Select(sent => sent.Operation).ToHashSet();
        long[] times =
        [
            period.From,
            .. events.OfType<Returned>()
                .Where(reply => writes.Contains(reply.Operation) && reply.Reply is not ErrorReply)
                .Select(reply => reply.At).Where(at => at > period.From && at < period.To),
            period.To,
        ];
        return TimeSpan.FromMicroseconds(times.Zip(times.Skip(1), (earlier, later) => later - earlier).Max());
    }

    /// <summary>Checks that no writer waited longer than <see cref="WriteBound"/>.</summary>
    public static IEnumerable<Violation> CheckWrites(
        IReadOnlyList<ClientEvent> events, IEnumerable<int> writers, FaultPeriod period) =>
        from writer in writers
        let longest = LongestWithoutWrite(events, writer, period)
        where longest > WriteBound + period.Backoff + (period.IsOverloaded ? period.CpuWait : TimeSpan.Zero)
        select new Violation(
            $"a healthy quorum commits within {WriteBound.TotalSeconds} s", period.To,
            $"{period.Fault}, and no write of client {writer} succeeds for {longest.TotalSeconds:f1} s");

    /// <summary>Checks that no session of the clients expired. They may learn of that after the period.</summary>
    public static IEnumerable<Violation> CheckSessions(
        IReadOnlyList<ClientEvent> events, IReadOnlyCollection<int> clients, FaultPeriod period) =>
        events.Where(one => one.At > period.From && clients.Contains(one.Client)
                && one is SessionExpired or Returned { Reply: ErrorReply { Error: ZabError.SessionExpired } })
            .DistinctBy(expiry => expiry.Client)
            .Select(expiry => new Violation(
                "a client that can reach a healthy server keeps its session", expiry.At,
                $"{period.Fault}, and the session of client {expiry.Client} expires"));

    /// <summary>Checks that none of the clients lost its connection.</summary>
    public static IEnumerable<Violation> CheckConnections(
        IReadOnlyList<ClientEvent> events, IReadOnlyCollection<int> clients, FaultPeriod period) =>
        from lost in events.OfType<ConnectionLost>()
        where lost.At > period.From && clients.Contains(lost.Client)
        select new Violation(
            "a connection outlasts a fault that is shorter than its hold", lost.At,
            $"{period.Fault}, and client {lost.Client} is disconnected");
}
