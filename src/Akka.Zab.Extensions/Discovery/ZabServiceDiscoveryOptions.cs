namespace Akka.Zab.Extensions;

/// <summary>How service names are resolved through the service registry.</summary>
public sealed class ZabServiceDiscoveryOptions
{
    /// <summary>The registry's znode, as in <see cref="ZabServiceRegistrationOptions.RegistryPath"/>. Default <c>/services</c>.</summary>
    public string RegistryPath { get; set; } = "/services";

    /// <summary>
    /// How long a lookup waits for the first load of the registry; more than zero, and at most one hour. Default 5 s.
    /// Lookups after that load never wait.
    /// </summary>
    public TimeSpan LoadTimeout { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// How long a service keeps its last instances after all of them have left the registry; zero to one hour. This bridges the
    /// moment in which instances register again after their sessions have expired. Default 10 s.
    /// </summary>
    public TimeSpan LastInstanceGrace { get; set; } = TimeSpan.FromSeconds(10);
}
