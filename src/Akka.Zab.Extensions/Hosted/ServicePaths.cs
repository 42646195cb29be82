using System.Collections.Concurrent;

namespace Akka.Zab.Extensions;

/// <summary>The paths of a host's leader and partitioned services.</summary>
internal sealed class ServicePaths
{
    private readonly ConcurrentDictionary<(string Kind, string Path, string Client), Type> _services = [];

    /// <summary>Records a service that starts. The same service may use a path again, as a further candidate.</summary>
    /// <exception cref="InvalidOperationException">Another service of this kind has the path.</exception>
    public void Claim(string kind, string path, string client, Type service)
    {
        var first = _services.GetOrAdd((kind, path, client), service);
        if (first == service) return;
        throw new InvalidOperationException(
            $"The {kind} services {first} and {service} both use {path}, so one would keep the other from running. "
            + "Give each its own path.");
    }
}
