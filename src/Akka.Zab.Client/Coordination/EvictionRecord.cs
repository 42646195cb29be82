using System.Text.Json;
using System.Text.Json.Serialization;

namespace Akka.Zab.Client.Coordination;

/// <summary>The data of the znode that evicts a node from its Akka cluster. The znode's creation is the time.</summary>
/// <param name="Node">The address of the evicted node.</param>
/// <param name="By">The address of the node that asked for the eviction.</param>
/// <param name="Reason">A sentence for operators.</param>
internal sealed record EvictionRecord(string Node, string By, string Reason)
{
    /// <summary>The start of the znode's name, which ends with the node's address and uid.</summary>
    public const string Prefix = "evicted@";

    public static bool IsName(string name) => name.StartsWith(Prefix, StringComparison.Ordinal);

    /// <summary>Returns null if the data is not a record.</summary>
    public static EvictionRecord? Parse(byte[]? data)
    {
        try
        {
            return JsonSerializer.Deserialize(data, EvictionRecordJson.Default.EvictionRecord);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    public byte[] ToBytes() => JsonSerializer.SerializeToUtf8Bytes(this, EvictionRecordJson.Default.EvictionRecord);
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, RespectRequiredConstructorParameters = true,
    RespectNullableAnnotations = true)]
[JsonSerializable(typeof(EvictionRecord))]
internal sealed partial class EvictionRecordJson : JsonSerializerContext;
