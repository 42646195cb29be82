using Akka.Actor;
using Akka.Zab.Admin;
using Akka.Zab.Admin.Metrics;
using Akka.Zab.Protocol;
using Akka.Zab.ZooKeeper.Words;

namespace Akka.Zab.Pages.Ensemble;

/// <summary>What this server says of itself.</summary>
internal sealed class OwnFigures(PortContext context)
{
    /// <summary>Of so many clients another server is told; nobody reads more of them.</summary>
    const int MostClients = 10_000;

    static readonly TimeSpan _diskLasts = TimeSpan.FromSeconds(30);
    static readonly TimeSpan _patience = TimeSpan.FromSeconds(1);

    (long Used, long Size, DateTimeOffset At) _disk;

    /// <summary>Milliseconds within which 99 of 100 requests were answered when it was last measured; null if there were none.</summary>
    public double? P99 { get; private set; }

    /// <summary>The same for half of them.</summary>
    public double? P50 { get; private set; }

    /// <summary>The same for 99 of 100 writes to the disk.</summary>
    public double? Flush { get; private set; }

    /// <summary>Measures what has come since the last time.</summary>
    public void Measure()
    {
        var latency = context.Metrics.TakeLatest("readlatency", "updatelatency");
        (P99, P50) = (Quantiles.Read(latency, 0.99), Quantiles.Read(latency, 0.5));
        Flush = Quantiles.Read(context.Metrics.TakeLatest("fsynctime"), 0.99);
        if (DateTimeOffset.UtcNow - _disk.At > _diskLasts) _disk = MeasureDisk(context.Member.Settings.DataFolder);
    }

    /// <summary>How long this server has been without a leader since it was last asked; null if it never was.</summary>
    public TimeSpan? TakeElection() =>
        Quantiles.Read(context.Metrics.TakeLatest("election_time"), 1) is { } length ? TimeSpan.FromMilliseconds(length) : null;

    /// <summary>How it is now; null if its actors do not answer.</summary>
    public async Task<(ServerFigures Figures, ServerSnapshot Server)?> TellAsync()
    {
        if (await context.Port.Figures.DescribeAsync(FourLetterWord.Srvr).ConfigureAwait(false) is not { } server) return null;
        var peer = server.Peer;
        return (new ServerFigures(
            peer.ServerId, peer.Role, peer.Leader, peer.Epoch, peer.Serving, server.Replica.LastApplied, server.Sessions.Connected,
            server.Traffic.Received)
        {
            LatencyP99 = Microseconds(P99),
            LatencyP50 = Microseconds(P50),
            Memory = Environment.WorkingSet,
            MemoryLimit = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes,
            Disk = _disk.Used,
            DiskSize = _disk.Size,
            LeadsForMs = (long)peer.LeadsFor.TotalMilliseconds,
            Lags = peer.Lags,
        }, server);
    }

    /// <summary>Who is connected here; null if its actors do not answer.</summary>
    public async Task<ServerClients?> TellClientsAsync()
    {
        if (await context.Port.Figures.DescribeAsync(FourLetterWord.Wchs).ConfigureAwait(false) is not { } server) return null;
        var now = DateTimeOffset.UtcNow;
        var watches = server.Watches.CountBy(static watch => watch.SessionId).ToDictionary();
        var actors = await context.Member.Actors.ConfigureAwait(false);
        var expiry = await actors.Peer.Ask<SessionExpiry>(new GetSessionExpiry(), _patience).ConfigureAwait(false);
        return new ServerClients(
            server.Peer.ServerId,
            [.. server.Connections.Where(static one => one.SessionId != 0).Take(MostClients).Select(one => new ConnectedClient(
                one.SessionId, one.Remote, (long)(now - one.OpenedAt).TotalMilliseconds, watches.GetValueOrDefault(one.SessionId)))],
            [.. expiry.Buckets.SelectMany(bucket => bucket.Sessions.Select(session => new SessionDue(
                session, (long)(bucket.Due - now).TotalMilliseconds))).Take(MostClients)]);
    }

    static long Microseconds(double? milliseconds) => milliseconds is { } value ? (long)(value * 1000) : -1;

    static (long, long, DateTimeOffset) MeasureDisk(string folder)
    {
        try
        {
            var drive = new DriveInfo(folder);
            return (drive.TotalSize - drive.AvailableFreeSpace, drive.TotalSize, DateTimeOffset.UtcNow);
        }
        catch (Exception e) when (e is IOException or ArgumentException or UnauthorizedAccessException)
        {
            return (0, 0, DateTimeOffset.UtcNow);
        }
    }
}
