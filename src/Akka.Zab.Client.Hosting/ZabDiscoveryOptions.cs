using Akka.Actor.Setup;
using Akka.Hosting;
using Akka.Zab.Client.Discovery;

namespace Akka.Zab.Hosting;

/// <summary>Options for Akka.Discovery with the ensemble's service registry.</summary>
/// <remarks>
/// Akka.Hosting calls such as <c>WithClusterClientDiscovery</c> accept them too. They require either
/// <c>WithZabClient</c> or <c>WithZabMember</c>.
/// </remarks>
public sealed class ZabDiscoveryOptions : IDiscoveryOptions
{
    private const string DefaultPath = "/services";

    /// <summary>The registry's znode. Default <c>/services</c>.</summary>
    public string Path { get; set; } = DefaultPath;

    /// <summary>The service to register this node in; null to only look up.</summary>
    public string? Service { get; set; }

    /// <summary>
    /// Additional named ports of this node, such as <c>management</c> for Akka.Management's cluster bootstrap.
    /// </summary>
    public IDictionary<string, int> Ports { get; } = new SortedDictionary<string, int>(StringComparer.Ordinal);

    /// <summary>Whether this becomes Akka.Discovery's default method. Default true.</summary>
    public bool IsDefault { get; set; } = true;

    /// <summary>The name of the method, which is its section below <c>akka.discovery</c>.</summary>
    public string ConfigPath => "zab";

    /// <summary>The method's type.</summary>
    public Type Class => typeof(ZabServiceDiscovery);

    /// <summary>Adds the method to an actor system, and registers its node if <see cref="Service"/> is set.</summary>
    /// <remarks>A default path or service does not replace that of an earlier <c>WithZabDiscovery</c>.</remarks>
    /// <param name="builder">The actor system's builder.</param>
    /// <param name="setup">Ignored.</param>
    public void Apply(AkkaConfigurationBuilder builder, Setup? setup = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.AddHocon(ToHocon(hasDefaults: false), HoconAddMode.Prepend);
        if (Service is not null) builder.WithExtensions(typeof(ZabListingProvider));
    }

    internal string ToHocon(bool hasDefaults) => $$"""
        akka.discovery {
          {{(IsDefault ? "method = zab" : "")}}
          zab {
            class = "Akka.Zab.Client.Discovery.ZabServiceDiscovery, Akka.Zab.Client"
            {{(hasDefaults || Path != DefaultPath ? $"path = {HoconText.Of(Path)}" : "")}}
            register {
              {{(hasDefaults || Service is not null ? $"service = {HoconText.Of(Service ?? "")}" : "")}}
              metadata.port { {{string.Join(", ", Ports.Select(static port => $"{HoconText.Of(port.Key)} = {port.Value}"))}} }
            }
          }
        }
        """;
}
