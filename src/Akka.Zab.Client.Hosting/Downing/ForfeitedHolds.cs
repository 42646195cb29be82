using System.Diagnostics;
using System.Text;
using Akka.Cluster;
using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Hosting;

/// <summary>
/// Deletes a lease or term that this node waits for, once its holder is evicted and has no permit. Only the waiter
/// reads, so a crash costs a few requests for each hold, however large the cluster is.
/// </summary>
internal sealed class ForfeitedHolds(Cluster.Cluster cluster, NodeZnodes znodes)
{
    private static readonly TimeSpan RecheckInterval = TimeSpan.FromSeconds(1);

    /// <inheritdoc cref="Client.Leadership.NodePermit.FreeAsync"/>
    public Task FreeAsync(ZabClient zab, string path, Stat hold, CancellationToken cancellationToken)
    {
        if (hold.EphemeralOwner == zab.SessionId) return Task.CompletedTask;
        var policy = new RetryPolicy(RetryScope.All)
        {
            Observe = znodes.Refusals.Report,
            IsFatal = static failure => failure is SessionExpiredException,
        };
        return new SessionSource(zab).RetryAsync(AttemptAsync, policy, cancellationToken);

        async Task AttemptAsync(ZabClient client)
        {
            // A session without a marker, as of release 0.15, keeps its holds until it expires.
            var marker = await UntilAsync(client, znodes.Paths.MarkerOf(hold.EphemeralOwner), true, cancellationToken)
                .ConfigureAwait(false);
            var name = Encoding.UTF8.GetString(marker.Data ?? []);
            if (marker.Stat?.EphemeralOwner != hold.EphemeralOwner) return;
            if (NodePaths.Parse(name, cluster.SelfAddress.Protocol) is not { } holder) return;
            await WhenForfeitedAsync(client, holder, cancellationToken).ConfigureAwait(false);
            await new OwnedZnode(client, path, hold.CreatedZxid).DeleteAtomicallyAsync().ConfigureAwait(false);
        }
    }

    private static async Task<ZnodeState> UntilAsync(ZabClient zab, string path, bool exists, CancellationToken token)
    {
        await foreach (var state in zab.WatchZnodeAsync(path, rechecks: false, token).ConfigureAwait(false))
            if (state.Exists == exists) return state;
        throw new UnreachableException("A watch ends only with an exception.");
    }

    private async Task WhenForfeitedAsync(ZabClient zab, UniqueAddress holder, CancellationToken token)
    {
        var (permit, record) = (znodes.Paths.PermitOf(holder), znodes.Paths.RecordOf(holder));
        while (!await PermitRules.HasForfeitedAsync(() => ExistsAsync(permit), () => ExistsAsync(record))
            .ConfigureAwait(false))
        {
            await UntilAsync(zab, permit, false, token).ConfigureAwait(false);
            if (await IsDeadPredecessorAsync(holder).ConfigureAwait(false))
                await znodes.TryEvictAsync([new(holder, EvictionReason.Crashed)]).ConfigureAwait(false);
            using var recheck = CancellationTokenSource.CreateLinkedTokenSource(token);
            recheck.CancelAfter(RecheckInterval);
            Task recorded = UntilAsync(zab, record, true, recheck.Token);
            await recorded.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        async Task<bool> ExistsAsync(string path) =>
            await zab.ExistsAsync(path, false, token).ConfigureAwait(false) is not null;
    }

    // Nobody else evicts an earlier process of this host that is no longer a member.
    private async Task<bool> IsDeadPredecessorAsync(UniqueAddress node) =>
        node.Address.Host == cluster.SelfAddress.Host && !node.Equals(cluster.SelfUniqueAddress)
        && !cluster.State.Members.Any(member => member.IsActive() && member.UniqueAddress.Equals(node))
        && (node.Address == cluster.SelfAddress || await PortProbe.IsClosedAsync(node.Address).ConfigureAwait(false));
}
