using System.Reflection;
using Akka.Actor;
using Akka.Coordination;

namespace Akka.Zab.Hosting;

/// <summary>
/// Reads and completes the settings of a singleton's manager, a shard or its region. It uses reflection, because this
/// package references neither sharding nor the cluster tools.
/// </summary>
internal static class ToolSettings
{
    private const BindingFlags Private = BindingFlags.Instance | BindingFlags.NonPublic;

    /// <summary>Returns the role among an actor's constructor arguments; null if there is none.</summary>
    public static string? RoleOf(IEnumerable<object?> arguments) => Read(arguments, "Role") as string;

    /// <summary>Returns the lease's section among an actor's constructor arguments; null if there is none.</summary>
    public static string? LeaseOf(IEnumerable<object?> arguments) =>
        (Read(arguments, "LeaseSettings") as LeaseUsageSettings)?.LeaseImplementation;

    /// <summary>Gives a lease to a singleton's manager before its first message; false if Akka.NET has changed.</summary>
    public static bool TrySetSingletonLease(ActorBase manager, ActorSystem system, string section)
    {
        if (manager.GetType().GetField("_singletonLeaseName", Private)?.GetValue(manager) is not string name
            || manager.GetType().GetField("_lease", Private) is not { } field || field.FieldType != typeof(Lease))
        {
            return false;
        }
        var owner = Cluster.Cluster.Get(system).SelfAddress.HostPort();
        field.SetValue(manager, LeaseProvider.Get(system).GetLease(name, section, owner));
        return true;
    }

    /// <summary>Gives a lease to the shards of a region that has started none; false if Akka.NET has changed.</summary>
    public static bool TrySetShardLease(ActorBase region, ActorSystem system, string section)
    {
        if (region.GetType().GetField("_settings", Private) is not { } field
            || field.FieldType.GetMethod("WithLeaseSettings", [typeof(LeaseUsageSettings)]) is not { } withLease)
        {
            return false;
        }
        var retry = system.Settings.Config.GetTimeSpan("akka.cluster.sharding.lease-retry-interval");
        field.SetValue(region, withLease.Invoke(field.GetValue(region), [new LeaseUsageSettings(section, retry)]));
        return true;
    }

    private static object? Read(IEnumerable<object?> arguments, string name)
    {
        var settings = arguments.FirstOrDefault(static argument =>
            argument?.GetType().Name is "ClusterSingletonManagerSettings" or "ClusterShardingSettings");
        return settings?.GetType().GetProperty(name)?.GetValue(settings)
            ?? settings?.GetType().GetField(name)?.GetValue(settings);
    }
}
