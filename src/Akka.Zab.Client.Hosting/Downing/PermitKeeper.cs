using System.Text;
using Akka.Cluster;
using Akka.Configuration;
using Akka.Zab.Client;
using Akka.Zab.Client.Leadership;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Hosting;

/// <summary>Keeps the znode of this node's <see cref="NodePermit"/>, and marks the sessions that it covers.</summary>
internal sealed class PermitKeeper
{
    /// <summary>
    /// The permit's share of the ordinary session timeout. A fenced singleton stops after half of that timeout, which
    /// must precede its successor.
    /// </summary>
    public const double TimeoutShare = 0.6;

    private readonly TaskCompletionSource _granted = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationToken _stop;
    private readonly UniqueAddress _self;
    private readonly NodeZnodes _znodes;
    private readonly NodePermit _permit;

    public PermitKeeper(Cluster.Cluster cluster, NodeZnodes znodes)
    {
        (_self, _znodes, _permit) = (cluster.SelfUniqueAddress, znodes, NodePermit.Of(cluster.System));
        // A host's session outlasts the actor system.
        var stop = new CancellationTokenSource();
        _stop = stop.Token;
        cluster.System.RegisterOnTermination(stop.Cancel);
        _permit.FreeAsync = new ForfeitedHolds(cluster, znodes).FreeAsync;
        Cover(znodes.Sessions);
        var sessions = SharedClients.Get(cluster.System).SessionsOf(
            ConfigurationFactory.ParseString($"session-timeout = {HoconText.Of(znodes.SessionTimeout * TimeoutShare)}")
                .WithFallback(znodes.Lease));
        Task.Run(() => KeepAsync(sessions), _stop).Forget();
    }

    /// <summary>Makes the fenced holds in these sessions depend on the permit, and tells the other nodes so.</summary>
    public void Cover(ZabSessions sessions)
    {
        if (_permit.Cover(sessions))
            Task.Run(() => new SessionSource(sessions).RepeatAsync(MarkAsync, Retries(), _stop), _stop).Forget();
    }

    private RetryPolicy Retries() => new(RetryScope.All)
    {
        Observe = _znodes.Refusals.Report,
        IsFatal = static failure => failure is ObjectDisposedException,
    };

    private async Task KeepAsync(ZabSessions sessions)
    {
        await _znodes.WhenPresentAsync().ConfigureAwait(false);
        // After an outage, a presence moves its znode to the next session without waiting for the last one's expiry.
        var znode = new ZabPresence(sessions, _znodes.Paths.PermitOf(_self));
        ReportRefusalsAsync(znode).Forget();
        while (await new SessionSource(sessions).RetryAsync(zab => HoldAsync(zab, znode), Retries(), _stop)
            .ConfigureAwait(false))
        {
            // The permit has lapsed, and needs the checks again.
        }
        _permit.Revoke();
    }

    private async Task ReportRefusalsAsync(ZabPresence znode)
    {
        await foreach (var state in znode.ReadStatesAsync(_stop).ConfigureAwait(false))
            if (state.Failure is { } failure) _znodes.Refusals.Report(failure);
    }

    /// <summary>Grants the permit until it lapses; false if this node is evicted.</summary>
    private async Task<bool> HoldAsync(ZabClient zab, ZabPresence znode)
    {
        await znode.WhenThereAsync(_stop).ConfigureAwait(false);
        await Hold.EnsureAliveAsync(zab, _stop).ConfigureAwait(false);
        if (!await PermitRules.MayWorkAsync(HasPermitAsync, HasRecordAsync).ConfigureAwait(false))
        {
            // Without a record, the znode has just ended or moved to another session.
            return await HasRecordAsync().ConfigureAwait(false) ? false : throw new NoNodeException(znode.Path);
        }
        var held = _permit.HoldAsync(zab, znode.Path);
        _granted.TrySetResult();
        _znodes.AnnouncePermitAsync().Forget();
        await held.ConfigureAwait(false);
        return true;

        async Task<bool> HasPermitAsync() =>
            (await zab.ExistsAsync(znode.Path, false, _stop).ConfigureAwait(false))?.EphemeralOwner == zab.SessionId;

        async Task<bool> HasRecordAsync() =>
            await zab.ExistsAsync(_znodes.Paths.RecordOf(_self), false, _stop).ConfigureAwait(false) is not null;
    }

    private async Task MarkAsync(ZabClient zab, CancellationToken stop)
    {
        // Before the first grant, the fences ignore the permit.
        await _granted.Task.WaitAsync(stop).ConfigureAwait(false);
        var path = _znodes.Paths.MarkerOf(zab.SessionId);
        var name = Encoding.UTF8.GetBytes(NodePaths.NameOf(_self));
        await foreach (var marker in zab.WatchZnodeAsync(path, rechecks: false, stop).ConfigureAwait(false))
            if (!marker.Exists)
                await zab.CreateAsync(path, name, CreateMode.Ephemeral, null, stop).ConfigureAwait(false);
    }
}
