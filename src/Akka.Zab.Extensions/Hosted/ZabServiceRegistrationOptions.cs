using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Extensions;

/// <summary>How an application registers itself in a <see cref="ZabServiceRegistry"/>.</summary>
public sealed class ZabServiceRegistrationOptions
{
    /// <summary>The registry's znode. Default <c>/services</c>.</summary>
    public string RegistryPath { get; set; } = "/services";

    /// <summary>The service name: one path component. Required.</summary>
    public string Service { get; set; } = "";

    /// <summary>
    /// The instance id, unique within the service: one path component. Defaults to the machine name and process id.
    /// </summary>
    public string Id { get; set; } = $"{Environment.MachineName}-{Environment.ProcessId}";

    /// <summary>
    /// The address at which others reach the instance. Required. The wildcards <c>0.0.0.0</c> and <c>[::]</c> are
    /// replaced with the machine's host name, with a warning.
    /// </summary>
    public Uri? Address { get; set; }

    /// <summary>The instance's share of the load, relative to the others. Default 1.</summary>
    public double Weight { get; set; } = 1;

    /// <summary>Additional information for callers.</summary>
    public IDictionary<string, string> Metadata { get; } = new Dictionary<string, string>();

    /// <summary>
    /// Whether to mark the instance unhealthy while the application's health checks report <c>Unhealthy</c>. Default
    /// false: it is always marked healthy.
    /// </summary>
    public bool ReportHealth { get; set; }

    /// <summary>
    /// The interval between health checks. Default 5 s. A check that has not returned after two intervals, and at least
    /// 3 s, is cancelled and counts as unhealthy.
    /// </summary>
    public TimeSpan HealthInterval { get; set; } = TimeSpan.FromSeconds(5);

    internal ServiceInstance ToInstance()
    {
        if (Service.Length == 0) throw Missing(nameof(Service), "the service that this is an instance of");
        if (Address is null) throw Missing(nameof(Address), "where the instance is reached");
        return new ServiceInstance(Id, Address) { Weight = Weight, Metadata = Metadata.ToDictionary() };
    }

    private static InvalidOperationException Missing(string property, string meaning) =>
        new($"{nameof(ZabServiceRegistrationOptions)}.{property} is missing: {meaning}.");
}
