using Akka.Cluster;
using Akka.Cluster.SBR;
using Akka.Configuration;
using Akka.Coordination;
using Akka.Remote;
using Akka.Zab.Client;
using Akka.Zab.Client.Coordination;
using Akka.Zab.Hosting;
using Akka.Zab.Server.Configuration.Hocon;

namespace Akka.Zab.Server.Configuration;

/// <summary>
/// Lets Akka.NET's own classes judge the cluster's settings. Akka.Cluster reads some only after the start, and then
/// terminates the actor system, which the server would restart forever.
/// </summary>
internal static class ClusterSettingsCheck
{
    private const string Resolver = ClusterMembers.Resolver;

    /// <exception cref="ConfigurationException">Akka.NET refuses a value; the message names its setting.</exception>
    public static void Verify(ServerPlan plan)
    {
        var given = plan.Given.Settings;
        if (!plan.IsClustered || given.Find("akka", "cluster") is null || FaultOf(given, plan) is not { } fault) return;

        // Most of Akka.NET's errors name no setting, so the culprit is the one without which the error is gone.
        // The strategy comes last, because it only selects the settings that are read.
        var culprit = given.Leaves()
            .Where(static leaf => leaf.Path is not ["akka", "zab", ..])
            .Select(static leaf => leaf.Path)
            .OrderBy(static path => string.Join('.', path) == ResolverKeys.Strategy)
            .FirstOrDefault(path => FaultOf(given.Without(path), plan) != fault) ?? ["akka", "cluster"];
        throw SettingProblem.Error(string.Join('.', culprit),
            $"has a value that Akka.NET refuses: {fault.TrimEnd('.')}. Correct or remove it");
    }

    private static string? FaultOf(SectionSetting given, ServerPlan plan)
    {
        // The provider's assembly may exist only on the machine that the file is meant for.
        var config = given.Without(ResolverKeys.Downing.Split('.')).ToConfig()
            .WithFallback(ConfigurationFactory.ParseString($"""
                {DefaultLease.Hocon}
                {Resolver}.static-quorum.quorum-size = 0
                """))
            .WithFallback(KnownSettings.ToConfig());
        try
        {
            var cluster = new ClusterSettings(config, plan.SystemName);
            if (ResolverKeys.HasOurDetector(plan))
                _ = new PhiAccrualFailureDetector(cluster.FailureDetectorConfig, null);
            if (ResolverKeys.HasOlderResolver(plan)) config.GetTimeSpan($"{Resolver}.stable-after");
            if (ResolverKeys.HasOurResolver(plan)) ReadResolver(config, plan);
            return null;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return e.Message;
        }
    }

    /// <summary>Reads the settings of the active strategy too, which Akka.NET does lazily.</summary>
    private static void ReadResolver(Config config, ServerPlan plan)
    {
        var lease = config.GetString(ResolverKeys.Lease) is { Length: > 0 } named ? named : DefaultLease.Section;
        var withLease = ConfigurationFactory.ParseString($"{ResolverKeys.Lease} = {HoconWriter.Quote(lease)}");
        var settings = new SplitBrainResolverSettings(withLease.WithFallback(config));
        _ = settings.DowningStrategy switch
        {
            SplitBrainResolverSettings.StaticQuorumName when JoinsCluster(plan) => settings.StaticQuorumSettings,
            SplitBrainResolverSettings.KeepOldestName => settings.KeepOldestSettings,
            SplitBrainResolverSettings.LeaseMajorityName => ReadLease(config, settings.LeaseMajoritySettings),
            _ => (object?)null,
        };
    }

    private static TimeoutSettings ReadLease(Config config, LeaseMajoritySettings strategy) => TimeoutSettings.Create(
        config.GetConfig(strategy.LeaseImplementation)
            .WithFallback(LeaseProvider.DefaultConfig().GetConfig("akka.coordination.lease")));

    // The resolver reads the quorum's size only once the server is a member.
    private static bool JoinsCluster(ServerPlan plan) => plan.Config.HasPath(AkkaKeys.SeedNodes)
        ? plan.Config.GetStringList(AkkaKeys.SeedNodes, []).Count > 0
        : plan.Settings.SystemName is not null;
}
