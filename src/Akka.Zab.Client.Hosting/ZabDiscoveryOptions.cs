namespace Akka.Zab.Hosting;

/// <summary>Options for Akka.Discovery with the ensemble's service registry.</summary>
public sealed class ZabDiscoveryOptions
{
    /// <summary>The registry's znode. Default <c>/services</c>.</summary>
    public string Path { get; set; } = "/services";

    /// <summary>The service to register this node in; null to only look up.</summary>
    public string? Service { get; set; }

    /// <summary>
    /// Additional named ports of this node, such as <c>management</c> for Akka.Management's cluster bootstrap.
    /// </summary>
    public IDictionary<string, int> Ports { get; } = new SortedDictionary<string, int>(StringComparer.Ordinal);

    /// <summary>Whether this becomes Akka.Discovery's default method. Default true.</summary>
    public bool IsDefault { get; set; } = true;

    internal string ToHocon() => $$"""
        akka.discovery {
          {{(IsDefault ? "method = zab" : "")}}
          zab {
            class = "Akka.Zab.Client.Discovery.ZabServiceDiscovery, Akka.Zab.Client"
            path = {{HoconText.Of(Path)}}
            register {
              service = {{HoconText.Of(Service ?? "")}}
              metadata.port { {{string.Join(", ", Ports.Select(static port => $"{HoconText.Of(port.Key)} = {port.Value}"))}} }
            }
          }
        }
        """;
}
