using System.Reflection;
using Akka.Actor;
using Akka.Coordination;
using Sharding = Akka.Zab.Client.AkkaLookups.Sharding;
using Singleton = Akka.Zab.Client.AkkaLookups.Singleton;

namespace Akka.Zab.Hosting;

/// <summary>
/// Reads and completes the settings of a singleton's manager, a shard or its region. It uses reflection, because this
/// package references neither sharding nor the cluster tools.
/// </summary>
internal static class ToolSettings
{
    /// <summary>Returns the role among an actor's constructor arguments; null if there is none.</summary>
    public static string? RoleOf(IEnumerable<object?> arguments) =>
        Read(arguments, Singleton.Role, Sharding.Role) as string;

    /// <summary>Returns the lease's section among an actor's constructor arguments; null if there is none.</summary>
    public static string? LeaseOf(IEnumerable<object?> arguments) =>
        (Read(arguments, Singleton.LeaseSettings, Sharding.LeaseSettings) as LeaseUsageSettings)?.LeaseImplementation;

    /// <summary>Gives a lease to a singleton's manager before its first message; false if Akka.NET has changed.</summary>
    public static bool TrySetSingletonLease(ActorBase manager, ActorSystem system, string section)
    {
        if (Singleton.LeaseName?.GetValue(manager) is not string name || Singleton.Lease?.FieldType != typeof(Lease))
            return false;
        var owner = Cluster.Cluster.Get(system).SelfAddress.HostPort();
        Singleton.Lease.SetValue(manager, LeaseProvider.Get(system).GetLease(name, section, owner));
        return true;
    }

    /// <summary>Gives a lease to the shards of a region that has started none; false if Akka.NET has changed.</summary>
    public static bool TrySetShardLease(ActorBase region, ActorSystem system, string section)
    {
        if (Sharding.RegionSettings is not { } field || Sharding.WithLease is not { } withLease) return false;
        var retry = system.Settings.Config.GetTimeSpan("akka.cluster.sharding.lease-retry-interval");
        field.SetValue(region, withLease.Invoke(field.GetValue(region), [new LeaseUsageSettings(section, retry)]));
        return true;
    }

    private static object? Read(IEnumerable<object?> arguments, PropertyInfo? ofSingleton, FieldInfo? ofShards) =>
        arguments.OfType<object>()
            .Select(argument => argument.GetType() == ofSingleton?.DeclaringType ? ofSingleton.GetValue(argument)
                : argument.GetType() == ofShards?.DeclaringType ? ofShards.GetValue(argument)
                : null)
            .FirstOrDefault(static value => value is not null);
}
