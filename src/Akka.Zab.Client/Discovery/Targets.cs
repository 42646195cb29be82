using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using Akka.Discovery;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Client.Discovery;

/// <summary>One state of a service's instances, and the answers to its lookups. Thread-safe.</summary>
internal sealed class Targets(IReadOnlyList<ServiceInstance> instances)
{
    /// <summary>The prefix of the metadata keys that name ports.</summary>
    public const string PortPrefix = "port.";

    private const string Protocol = "protocol";

    private readonly ConcurrentDictionary<(string?, string?), ServiceDiscovery.Resolved> _answers = [];

    public IReadOnlyList<ServiceInstance> Instances => instances;

    /// <summary>Returns the matching targets, in the order of the instances. Each answer is built once.</summary>
    public ServiceDiscovery.Resolved Resolve(Lookup lookup) => _answers.GetOrAdd(
        (lookup.PortName, lookup.Protocol), _ => new(lookup.ServiceName, Matching(lookup)));

    private IEnumerable<ServiceDiscovery.ResolvedTarget> Matching(Lookup lookup)
    {
        foreach (var instance in Instances)
        {
            if (!instance.Healthy || !instance.Address.IsAbsoluteUri || !Speaks(instance, lookup.Protocol)) continue;
            if (PortOf(instance, lookup.PortName) is not { } port) continue;
            var host = instance.Address.IdnHost;
            yield return new ServiceDiscovery.ResolvedTarget(
                host, port == 0 ? null : port, IPAddress.TryParse(host, out var address) ? address : null);
        }
    }

    private static bool Speaks(ServiceInstance instance, string? protocol) =>
        string.IsNullOrEmpty(protocol) || MetadataOf(instance, Protocol) is not { } spoken
        || spoken.Equals(protocol, StringComparison.OrdinalIgnoreCase);

    private static string? MetadataOf(ServiceInstance instance, string key) => instance.Metadata.GetValueOrDefault(key)
        ?? instance.Metadata.FirstOrDefault(entry => entry.Key.Equals(key, StringComparison.OrdinalIgnoreCase)).Value;

    /// <summary>The port; 0 if the address has none, null if there is none of that name.</summary>
    private static int? PortOf(ServiceInstance instance, string? name)
    {
        if (string.IsNullOrEmpty(name)) return Math.Max(0, instance.Address.Port);
        return MetadataOf(instance, PortPrefix + name) is { } text
            && int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var port)
            && port is > 0 and <= IPEndPoint.MaxPort
                ? port
                : null;
    }
}
