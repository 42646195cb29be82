using System.Collections.Concurrent;
using System.Net;
using Akka.Actor;
using Akka.Zab.Client;
using Akka.Zab.Client.Actors;

namespace Akka.Zab.TestKit;

/// <summary>Injects the faults of whole hosts. Thread-safe.</summary>
/// <remarks>
/// A fault skips the session timeout, but keeps the order that it ensures: the host loses its holds, its work stops,
/// and only then can another host get them.
/// </remarks>
internal sealed class HostFaults(
    ServerGroup servers, ClientNetwork network, TestClients clients, ApplicationClusters clusters)
{
    /// <summary>The limit of the wait for a host's work, whose default session would have expired by then.</summary>
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(5);

    private readonly ConcurrentQueue<HostLink> _cutLinks = [];

    public void Partition(TestHost host)
    {
        // Isolating the open sessions waits until they have noticed, and keeps other faults from waiting for them.
        foreach (var client in host.Clients.Where(IsOwn)) clients.Disconnect(client, isolate: true);
        foreach (var link in host.Links)
        {
            link.Cut();
            _cutLinks.Enqueue(link);
        }
    }

    public async Task CrashAsync(TestHost host, CancellationToken cancellationToken)
    {
        await clusters.WhenJoinedAsync(cancellationToken).ConfigureAwait(false);
        if (host.RemoteSystem is { } node) clusters.Network.Crash(node);
        foreach (var link in host.Links) link.Close();
        var sessions = host.Clients.Where(IsOwn).ToList();
        var stopped = host.AbortAsync();
        foreach (var client in sessions) client.Abandon();
        await WaitForStopAsync(() => stopped.IsCompleted && !host.RunsLostWork, cancellationToken)
            .ConfigureAwait(false);
        if (host.RemoteSystem is { } dead) clusters.Network.ReportDead(dead);
        if (await HasLeaderAsync(cancellationToken).ConfigureAwait(false))
            await ExpireAsync(sessions, cancellationToken).ConfigureAwait(false);
    }

    public async Task IsolateAsync(TestHost host, CancellationToken cancellationToken)
    {
        await clusters.WhenJoinedAsync(cancellationToken).ConfigureAwait(false);
        var hasLeader = await HasLeaderAsync(cancellationToken).ConfigureAwait(false);
        Partition(host);
        if (host.RemoteSystem is { } node) clusters.Network.Isolate(node);
        if (!hasLeader) return;
        var sessions = host.Clients.Where(IsOwn).ToList();
        foreach (var client in sessions) client.Session.Lease.End();
        try
        {
            await WaitForStopAsync(() => !host.RunsLostWork, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            // A session that outlived its lease could never hold anything again.
            await ExpireAsync(sessions, CancellationToken.None).ConfigureAwait(false);
        }
    }

    public async Task SplitAsync(ActorSystem[] side, CancellationToken cancellationToken)
    {
        await clusters.WhenJoinedAsync(cancellationToken).ConfigureAwait(false);
        // The smaller side asks for evictions only one scaled stable-after later, which a busy machine could reverse.
        var losers =
            from node in clusters.Connected
            group node.System by node.System.Name into cluster
            let named = cluster.Intersect(side).ToList()
            from loser in 2 * named.Count <= cluster.Count() ? named : cluster.Except(side)
            where ApplicationConfig.Evicts(loser.Settings.Config)
            select loser;
        clusters.Network.Separate(side, unaware: losers);
    }

    public void Heal()
    {
        clusters.Network.Heal();
        while (_cutLinks.TryDequeue(out var link)) link.Heal();
    }

    /// <summary>Keeps the shutdown of actor systems from waiting for servers that have stopped for good.</summary>
    public void ReleaseActorSystems()
    {
        clusters.End();
        foreach (var system in ShutdownDelay.Systems.Where(static system => !system.WhenTerminated.IsCompleted))
        {
            var all = SystemClients.Of(system);
            var own = all.FindAll(client => IsOwn(client) && HasDialledOwnPort(client));
            if (own.Count > 0 && own.Count == all.Count) ShutdownDelay.Of(system).GiveUp();
            foreach (var client in own) client.Abandon();
        }
    }

    private static async Task WaitForStopAsync(Func<bool> hasStopped, CancellationToken cancellationToken)
    {
        var start = TimeProvider.System.GetTimestamp();
        while (!hasStopped() && TimeProvider.System.GetElapsedTime(start) < StopTimeout)
            await Task.Delay(PollInterval, cancellationToken).ConfigureAwait(false);
    }

    private bool IsOwn(ZabClient client) => network.IsKnown(client.SessionId);

    // The ensembles of parallel tests give out the same session ids if they have started in the same millisecond.
    private bool HasDialledOwnPort(ZabClient client) => client.Telemetry.OperationTags("").Any(
        tag => tag.Key == "server.port" && network.Addresses.Contains($"{IPAddress.Loopback}:{tag.Value}"));

    private async Task<bool> HasLeaderAsync(CancellationToken cancellationToken) =>
        await servers.SettleAsync(cancellationToken).ConfigureAwait(false) is not null;

    private Task ExpireAsync(List<ZabClient> sessions, CancellationToken cancellationToken) =>
        Task.WhenAll(sessions.Select(client => servers.ExpireAsync(client.SessionId, cancellationToken)));
}
