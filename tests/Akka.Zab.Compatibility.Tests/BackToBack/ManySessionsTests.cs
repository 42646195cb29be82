using System.Diagnostics;
using System.Globalization;
using System.Net;
using Xunit.Abstractions;

namespace Akka.Zab.Compatibility.Tests.BackToBack;

/// <summary>
/// Many sessions that do nothing but ping, with the server in a process of its own: each process has a socket for each of
/// them. <c>ZAB_SESSIONS</c> says how many (10000 to measure), and <c>ZAB_PING_SECONDS</c> for how long they ping at the
/// pace of real clients, three times in a timeout of ten seconds; without it they ping three times one after the other.
/// </summary>
[Trait("Tier", "System")]
public sealed class ManySessionsTests(ITestOutputHelper output)
{
    const int TimeoutMs = 10_000;
    const int AtOnce = 100;

    static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);
    static readonly byte[] _ping = Frame.Request(-2, 11).WithLength();

    static int Setting(string name, int otherwise) => int.TryParse(
        Environment.GetEnvironmentVariable(name), CultureInfo.InvariantCulture, out var value) ? value : otherwise;

    [Fact]
    public async Task Sessions_that_ping_live_on()
    {
        var (count, seconds) = (Setting("ZAB_SESSIONS", 200), Setting("ZAB_PING_SECONDS", 0));
        await using var server = new OurServer(new PairSettings { ShortestTimeoutMs = TimeoutMs });
        var endpoint = new IPEndPoint(IPAddress.Loopback, await server.StartedAsync());
        var sessions = new List<RawSession>();
        try
        {
            while (sessions.Count < count)
            {
                var some = Enumerable.Range(0, Math.Min(AtOnce, count - sessions.Count)).Select(_ => OpenAsync(endpoint));
                sessions.AddRange(await Task.WhenAll(some));
                // The first ones must not wait until the last ones have come.
                if (sessions.Count % 2000 < AtOnce) await PingAsync(sessions);
            }
            using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(TimeoutMs / 3.0));
            using var process = Process.GetProcessById(server.ProcessId);
            var (began, before) = (Stopwatch.GetTimestamp(), process.TotalProcessorTime);
            var rounds = seconds == 0 ? 3 : Math.Max(1, seconds * 3000 / TimeoutMs);
            for (var round = 0; round < rounds; round++)
            {
                if (seconds > 0) await pace.WaitForNextTickAsync();
                await PingAsync(sessions);
            }
            process.Refresh();
            var (wall, cpu) = (Stopwatch.GetElapsedTime(began), process.TotalProcessorTime - before);
            output.WriteLine(FormattableString.Invariant(
                $"{count} sessions, {rounds * count} pings in {wall.TotalSeconds:0.0} s: {cpu.TotalMilliseconds:0} ms of the server's CPU, {cpu.TotalMicroseconds / (rounds * count):0.0} us a ping, {cpu / wall:P1} of a core"));
            Assert.Contains($")/({count}):\n", await FourLetterClient.AskAsync(endpoint, "dump", Timeout));
        }
        finally
        {
            sessions.ForEach(session => session.Dispose());
        }
    }

    static async Task<RawSession> OpenAsync(IPEndPoint endpoint)
    {
        var session = new RawSession(await RawSession.DialAsync(endpoint), Timeout);
        await session.ConnectAsync(TimeoutMs);
        Assert.Equal(TimeoutMs, session.TimeoutMs);
        return session;
    }

    static async Task PingAsync(List<RawSession> sessions)
    {
        foreach (var session in sessions) await session.WriteAsync(_ping);
        foreach (var session in sessions)
        {
            var reply = await session.ReplyAsync();
            Assert.Equal((-2, 0), (reply.Xid, reply.Error));
        }
    }
}
