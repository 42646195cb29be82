using Akka.Zab.ZooKeeper.Connections;
using Akka.Zab.ZooKeeper.Jute;

namespace Akka.Zab.ZooKeeper.Words;

/// <summary>The lines of <c>stat</c> and <c>cons</c> about connections.</summary>
internal static class ConnectionAnswers
{
    /// <summary>A line up to where <c>stat</c> closes it and <c>cons</c> goes on.</summary>
    public static string Brief(in ConnectionSnapshot connection)
    {
        var traffic = connection.Traffic;
        return FormattableString.Invariant(
            $" /{connection.Remote}[{(connection.Reading ? 1 : 0)}](queued={traffic.Outstanding},recved={traffic.Received},sent={traffic.Sent}");
    }

    /// <summary>The answer to <c>cons</c>.</summary>
    public static string Cons(IReadOnlyList<ConnectionSnapshot> connections)
    {
        var text = new Lines();
        foreach (var connection in connections)
            text.Add($"{Brief(connection)}{(connection.SessionId == 0 ? "" : Details(connection))})");
        text.Add($"");
        return text.ToString();
    }

    static string Details(in ConnectionSnapshot connection)
    {
        var (traffic, last) = (connection.Traffic, connection.Last);
        var name = ((OpCode)last.Operation).ShortName();
        var openedAt = connection.OpenedAt.ToUnixTimeMilliseconds();
        var session = FormattableString.Invariant(
            $",sid=0x{connection.SessionId:x},lop={name},est={openedAt},to={connection.TimeoutMs}");
        if (last.Operation == 0) return session;
        var answer = FormattableString.Invariant(
            $",lcxid=0x{last.Xid:x},lzxid=0x{last.Zxid:x},lresp={Milliseconds(last.AnsweredAt)},llat={Milliseconds(last.Latency)}");
        return session + answer + FormattableString.Invariant(
            $",minlat={traffic.LatencyMinMs},avglat={(long)traffic.LatencyAverageMs},maxlat={traffic.LatencyMaxMs}");
    }

    static long Milliseconds(long ticks) => StopwatchTicks.ToMilliseconds(ticks);
}
