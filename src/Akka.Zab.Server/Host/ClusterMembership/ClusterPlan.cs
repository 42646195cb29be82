using System.Collections.Immutable;
using Akka.Actor;
using Akka.Cluster;
using Akka.Configuration;
using Akka.Util;
using Akka.Zab.Client.Coordination;
using Akka.Zab.Hosting;
using Akka.Zab.Server.Configuration;
using Akka.Zab.Server.Seats;

namespace Akka.Zab.Server.Host.ClusterMembership;

/// <summary>Describes how a server's actor system takes part in an Akka cluster.</summary>
/// <param name="Config">The actor system's configuration, without seed nodes: <see cref="MembershipActor"/> does the joining.</param>
/// <param name="Seeds">The seed nodes to contact besides the ensemble's members.</param>
/// <param name="Bootstraps">True if the ensemble may start a new cluster; false if an application does.</param>
internal sealed record ClusterPlan(Config Config, ImmutableArray<Address> Seeds, bool Bootstraps)
{
    const string Provider = "akka.actor.provider";
    const string SeedNodes = "akka.cluster.seed-nodes";
    const string Downing = "akka.cluster.downing-provider-class";
    const string Detector = "akka.cluster.failure-detector.implementation-class";
    const string Strategy = "akka.cluster.split-brain-resolver.active-strategy";
    const string Lease = "akka.cluster.split-brain-resolver.lease-majority.lease-implementation";
    const string SplitBrainResolver = "Akka.Cluster.SBR.SplitBrainResolverProvider, Akka.Cluster";

    /// <summary>False if the server stays out of any cluster.</summary>
    public bool Joins => Bootstraps || !Seeds.IsEmpty;

    /// <summary>Outlives the server's actor systems.</summary>
    public RejoinBackoff Backoff { get; } = new();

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
            {{JoinMailbox.Hocon}}
            """);
        if (config.GetString(Downing, SplitBrainResolver) == SplitBrainResolver)
        {
            ours = ours.WithFallback(ConfigurationFactory.ParseString($"{Downing} = \"{ServerDowningProvider.FullName}\""));
            config = config.WithFallback(ConfigurationFactory.ParseString(
                $"{Detector} = \"{typeof(ServerFailureDetector).TypeQualifiedName()}\""));
            if (config.GetString(Strategy) == "lease-majority") config = WithLease(config);
        }
        var bootstraps = seeds is [var first, ..]
            ? servers.Contains(first) || first.Equals(plan.Address)
            : plan.Settings.SystemName is not null && !config.HasPath(SeedNodes);
        return new ClusterPlan(ours.WithFallback(config), seeds, bootstraps);
    }

    /// <summary>Starts the <see cref="MembershipActor"/>, if the actor system has a cluster provider.</summary>
    /// <param name="system">The server's actor system.</param>
    /// <param name="server">The server's actors.</param>
    /// <param name="knownNodes">The cluster nodes known from earlier actor systems.</param>
    /// <returns>A task that completes when the server must restart its actor system.</returns>
    public Task StartMembership(ActorSystem system, MemberActors server, KnownNodes knownNodes)
    {
        var restartRequested = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        if (((ExtendedActorSystem)system).Provider is IClusterActorRefProvider)
            system.ActorOf(Props.Create(() => new MembershipActor(this, server, knownNodes, restartRequested)), "seat");
        return restartRequested.Task;
    }

    /// <summary>Adds the lease of <c>ZabLeaseOption</c>. A resolver without a lease would restart forever.</summary>
    static Config WithLease(Config config)
    {
        config = config.WithFallback(ConfigurationFactory.ParseString(DefaultLease.Hocon));
        if (config.GetString(Lease) is not { Length: > 0 } lease)
            return ConfigurationFactory.ParseString($"{Lease} = \"{DefaultLease.Section}\"").WithFallback(config);
        return config.HasPath($"{lease}.lease-class") ? config : throw new ConfigurationException(
            $"{Lease} is \"{lease}\", but {lease}.lease-class is not set. Copy that section from the application, "
            + "or remove the setting if the application uses ZabLeaseOption.");
    }
}
