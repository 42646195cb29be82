using System.Globalization;
using Akka.Actor;
using Akka.Zab.History;
using Akka.Zab.Replica;
using Akka.Zab.Tree;
using Microsoft.AspNetCore.Http;

namespace Akka.Zab.Admin.Commands;

/// <summary>
/// ZooKeeper's command <c>snapshot</c>: gives out the whole tree as one file, whatever its ACLs say and with what proves whose
/// the sessions are. So it is for the superuser alone.
/// </summary>
/// <param name="member">The server.</param>
/// <param name="interval">How long after one snapshot the next may be asked for.</param>
/// <param name="time">The clock.</param>
internal sealed class SnapshotCommand(Zab member, TimeSpan interval, TimeProvider time)
{
    static readonly TimeSpan _patience = TimeSpan.FromSeconds(10), _pause = TimeSpan.FromMilliseconds(200), _longest = TimeSpan.FromMinutes(5);

    readonly Lock _lock = new();
    long? _last;

    public async Task RunAsync(HttpContext http)
    {
        if (await TrySendAsync(http).ConfigureAwait(false) is var (status, error))
            await CommandAnswer.Of(status, "snapshot", error).WriteAsync(http).ConfigureAwait(false);
    }

    /// <summary>Returns null if the file was sent; otherwise the status and the error of a JSON response.</summary>
    async Task<(int Status, string? Error)?> TrySendAsync(HttpContext http)
    {
        if (member.WhenStopped.IsCompleted || !member.WhenServingAsync().IsCompletedSuccessfully)
            return (StatusCodes.Status503ServiceUnavailable, $"{AdminCommands.NotServing}: it has no leader. Ask another server, or retry later.");
        if (!Admits(out var wait))
        {
            http.Response.Headers.RetryAfter = ((long)Math.Ceiling(wait.TotalSeconds)).ToString(CultureInfo.InvariantCulture);
            return (StatusCodes.Status429TooManyRequests,
                $"There was a request for a snapshot less than {interval.TotalSeconds:0} s ago. Try again later (akka.zab.admin.snapshot-interval).");
        }

        var actors = await member.Actors.ConfigureAwait(false);
        var tree = (await actors.Replica.Ask<TreeSnapshot>(new GetTree(), _patience, http.RequestAborted).ConfigureAwait(false)).Tree;
        var length = SnapshotFile.LengthOf(tree);
        http.Response.Headers["last_zxid"] = $"0x{tree.LastZxid:x}";
        http.Response.Headers["snapshot_size"] = length.ToString(CultureInfo.InvariantCulture);
        if (bool.TryParse(http.Request.Query["streaming"], out var streams) && !streams)
        {
            return await IsStoredAsync(actors.History, tree, http.RequestAborted).ConfigureAwait(false)
                ? (StatusCodes.Status200OK, null)
                : (StatusCodes.Status500InternalServerError, "The snapshot is not written yet. If it cannot be, this server's log says why.");
        }
        http.Response.ContentType = "application/octet-stream";
        // The length lets a client tell an interrupted download from a complete one.
        http.Response.ContentLength = length;
        http.Response.Headers.ContentDisposition = $"attachment; filename=\"snapshot.{tree.LastZxid:x}\"";
        if (!HttpMethods.IsHead(http.Request.Method))
            await SnapshotFile.WriteAsync(tree, http.Response.Body, http.RequestAborted).ConfigureAwait(false);
        return null;
    }

    bool Admits(out TimeSpan wait)
    {
        lock (_lock)
        {
            wait = _last is { } last ? interval - time.GetElapsedTime(last) : TimeSpan.Zero;
            if (wait > TimeSpan.Zero) return false;
            _last = time.GetTimestamp();
            return true;
        }
    }

    /// <summary>Has the server write the tree among its own snapshots, unless a later one is there already.</summary>
    async Task<bool> IsStoredAsync(IActorRef history, ZnodeTree tree, CancellationToken stop)
    {
        var began = time.GetTimestamp();
        while (time.GetElapsedTime(began) < _longest)
        {
            // One that is being written meanwhile comes first.
            history.Tell(new TreeSnapshot(tree), ActorRefs.NoSender);
            var status = await history.Ask<HistoryStatus>(new GetHistoryStatus(), _patience, stop).ConfigureAwait(false);
            if (status.SnapshotZxid >= tree.LastZxid) return true;
            await Task.Delay(_pause, time, stop).ConfigureAwait(false);
        }
        return false;
    }
}
