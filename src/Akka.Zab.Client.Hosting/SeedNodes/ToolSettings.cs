namespace Akka.Zab.Hosting;

/// <summary>
/// Reads the settings among the constructor arguments of a singleton's manager, a shard or its region. It uses
/// reflection, because this package references neither sharding nor the cluster tools.
/// </summary>
internal static class ToolSettings
{
    /// <summary>Returns the role; null if there is none, or no such settings.</summary>
    public static string? RoleOf(IEnumerable<object?> arguments) =>
        Read(arguments, "Role").OfType<string>().FirstOrDefault();

    /// <summary>True if there are such settings, and they name no lease.</summary>
    public static bool LacksLease(IEnumerable<object?> arguments) => Read(arguments, "LeaseSettings").Contains(null);

    private static IEnumerable<object?> Read(IEnumerable<object?> arguments, string name)
    {
        foreach (var argument in arguments)
        {
            var type = argument?.GetType();
            if (type is not { Name: "ClusterSingletonManagerSettings" or "ClusterShardingSettings" }) continue;
            if (type.GetProperty(name) is { } property) yield return property.GetValue(argument);
            else if (type.GetField(name) is { } field) yield return field.GetValue(argument);
        }
    }
}
