using System.Text.Json;
using System.Text.Json.Serialization;

namespace Akka.Zab.Client.Recipes;

/// <summary>One running instance of a service.</summary>
/// <param name="Id">The instance id, unique within the service; one path component.</param>
/// <param name="Address">The address of the instance.</param>
public sealed record ServiceInstance(string Id, Uri Address)
{
    /// <summary>The instance's share of the load, relative to the others; at least 0. Default 1.</summary>
    public double Weight { get; init; } = 1;

    /// <summary>Additional information for callers, such as version or zone.</summary>
    public IReadOnlyDictionary<string, string> Metadata { get; init; } = new Dictionary<string, string>();

    /// <summary>Whether the instance reports itself healthy. Default true.</summary>
    public bool Healthy { get; init; } = true;

    /// <summary>Returns a copy that does not share the caller's metadata.</summary>
    internal ServiceInstance Copy() => this with { Metadata = Metadata?.ToDictionary() ?? [] };
}

/// <summary>A registry entry as it is stored. One that was written by hand may omit anything.</summary>
internal sealed record StoredInstance(
    string? Id, Uri? Address, double? Weight, Dictionary<string, string?>? Metadata, bool? Healthy, int? Port,
    int? SslPort)
{
    /// <summary>
    /// False for a host without its scheme or its port, as in an entry of Curator's service discovery. A registration,
    /// which always states its health, may have any address.
    /// </summary>
    public bool HasWholeAddress => Port is null && SslPort is null
        ? Address?.IsAbsoluteUri == true || Healthy is not null
        : Address?.IsAbsoluteUri == true && (Address.Port == Port || Address.Port == SslPort);
}

[JsonSerializable(typeof(ServiceInstance))]
[JsonSerializable(typeof(StoredInstance))]
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, PropertyNameCaseInsensitive = true,
    AllowTrailingCommas = true, ReadCommentHandling = JsonCommentHandling.Skip)]
internal sealed partial class ServiceInstanceJson : JsonSerializerContext;
