using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Text;

namespace Akka.Zab.Benchmarks.Wire;

/// <summary>Sessions that acquire one lock with ZooKeeper's standard recipe, release it at once, and queue again.</summary>
internal sealed class ContendedLock
{
    private const int EphemeralSequential = 3;

    private readonly string path = $"/lock-{Stopwatch.GetTimestamp():x}";
    private readonly Stopwatch watch = new();
    private int lastHolder = -1;
    private int handOffs;

    /// <summary>Returns the hand-offs per second. The contenders are spread over the servers.</summary>
    /// <exception cref="InvalidDataException">A request failed, or the lock was granted out of order.</exception>
    public static async Task<double> RunAsync(IReadOnlyList<int> ports, TimeSpan time, int contenders = 9)
    {
        var contended = new ContendedLock();
        List<RawSession> sessions = [];
        try
        {
            for (var i = 0; i < contenders; i++)
                sessions.Add(await RawSession.OpenAsync(new IPEndPoint(IPAddress.Loopback, ports[i % ports.Count])));
            Replies.Check(await sessions[0].CreateAsync(contended.path));
            contended.watch.Start();
            await Task.WhenAll(sessions.Select(session => contended.ContendAsync(session, time)));
            var perSecond = contended.handOffs / contended.watch.Elapsed.TotalSeconds;
            // Sessions that expire later would disturb another measurement.
            await Task.WhenAll(sessions.Select(static session => session.CallAsync(RequestType.CloseSession)));
            return perSecond;
        }
        finally
        {
            foreach (var session in sessions)
                session.Dispose();
        }
    }

    private async Task ContendAsync(RawSession session, TimeSpan time)
    {
        while (watch.Elapsed < time)
        {
            var created = await session.CallAsync(
                RequestType.Create, frame => frame.String($"{path}/").Buffer([]).OpenAcl().Int(EphemeralSequential));
            Replies.Check(created.Error);
            var own = int.Parse(Encoding.ASCII.GetString(created.Body.AsSpan()[^10..]), CultureInfo.InvariantCulture);
            while (await PredecessorAsync(session, own) is { } predecessor)
                await WhenDeletedAsync(session, predecessor);
            if (Interlocked.Exchange(ref lastHolder, own) > own)
                throw new InvalidDataException($"Lock node {own} was granted the lock out of order.");
            Interlocked.Increment(ref handOffs);
            Replies.Check(await session.DeleteAsync(Node(own)));
        }
    }

    private async Task<int?> PredecessorAsync(RawSession session, int own)
    {
        var children = await session.CallAsync(RequestType.GetChildren, frame => frame.String(path).Bool(false));
        Replies.Check(children.Error);
        return children.Names().Select(static name => (int?)int.Parse(name, CultureInfo.InvariantCulture)).Where(node => node < own).Max();
    }

    private async Task WhenDeletedAsync(RawSession session, int node)
    {
        var watched = await session.CallAsync(RequestType.GetData, frame => frame.String(Node(node)).Bool(true));
        if (watched.Error == Replies.NoNode)
            return;
        Replies.Check(watched.Error);
        if (await session.NextAsync() is null)
            throw new EndOfStreamException("The server closed the connection.");
    }

    private string Node(int sequence) => $"{path}/{sequence:d10}";
}
