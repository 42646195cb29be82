using System.Collections.Immutable;
using Akka.Actor;
using Akka.Cluster;
using Akka.Configuration;
using Akka.Zab.Hosting;
using Akka.Zab.Server.Configuration;
using Akka.Zab.Server.Seats;

namespace Akka.Zab.Server.Host.ClusterMembership;

/// <summary>How a server's actor system is in a cluster.</summary>
/// <param name="Config">The configuration for the actor system. It joins nobody by itself: that is up to <see cref="MembershipActor"/>.</param>
/// <param name="Seeds">Whom the server asks for the cluster, besides the members of the ensemble; empty: it joins none.</param>
/// <param name="Bootstraps">Whether the ensemble founds a cluster where there is none; otherwise that is up to others.</param>
internal sealed record ClusterPlan(Config Config, ImmutableArray<Address> Seeds, bool Bootstraps)
{
    const string Provider = "akka.actor.provider";
    const string SeedNodes = "akka.cluster.seed-nodes";

    public static ClusterPlan Of(ServerPlan plan)
    {
        var config = plan.Config;
        if (config.GetString(Provider) is not ("cluster" or "Akka.Cluster.ClusterActorRefProvider, Akka.Cluster"))
            return new ClusterPlan(config, [], Bootstraps: false);
        ImmutableArray<Address> seeds = [.. config.GetStringList(SeedNodes, []).Select(Address.Parse)];
        var servers = plan.Settings.Members.Select(member => member.Address).Concat(plan.Settings.Join);
        var ours = ConfigurationFactory.ParseString($$"""
            {{Provider}} = "{{ServerClusterActorRefProvider.FullName}}"
            {{SeedNodes}} = []
            """);
        return new ClusterPlan(ours.WithFallback(config), seeds, seeds.Length > 0 && servers.Contains(seeds[0]));
    }

    /// <summary>Takes the seat of a server whose actor system may be in a cluster.</summary>
    /// <param name="system">Its actor system.</param>
    /// <param name="server">The server's actors.</param>
    /// <param name="knownNodes">Whom it knows from the cluster, kept from one actor system to the next.</param>
    /// <returns>Completes when the server is to begin anew with another actor system.</returns>
    public Task StartMembership(ActorSystem system, MemberActors server, KnownNodes knownNodes)
    {
        var restartRequested = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        if (((ExtendedActorSystem)system).Provider is IClusterActorRefProvider)
            system.ActorOf(Props.Create(() => new MembershipActor(this, server, knownNodes, restartRequested)), "seat");
        return restartRequested.Task;
    }
}
