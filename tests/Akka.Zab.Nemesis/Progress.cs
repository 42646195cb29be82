using Akka.Zab.Client;
using Akka.Zab.Simulation.Checking;

namespace Akka.Zab.Nemesis;

/// <summary>A fault, and when it began and ended in the time of the <see cref="ClientLog"/>.</summary>
internal sealed record FaultPeriod(string Fault, long From, long To);

/// <summary>Checks that a healthy quorum serves while one server has a fault.</summary>
internal static class Progress
{
    /// <summary>
    /// The longest permitted time without an acknowledged write. It leaves room for a busy machine, and is less than
    /// the 10 seconds after which <c>sync-limit</c> detects a silent leader.
    /// </summary>
    public static readonly TimeSpan WriteBound = TimeSpan.FromSeconds(7);

    /// <summary>The session timeout of the clients that must keep their sessions.</summary>
    public static readonly TimeSpan SessionTimeout = TimeSpan.FromSeconds(10);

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
        where longest > WriteBound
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
}
