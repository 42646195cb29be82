using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Unicode;

namespace Akka.Zab.Client.Subtrees;

/// <summary>The vocabulary of an export file, and its writer.</summary>
internal static class ExportFormat
{
    public const string Name = "zab-export";
    public const int Version = 1;

    private const int FlushBytes = 64 * 1024;

    /// <summary>The names of the types, in the order of <see cref="ZnodeType"/>.</summary>
    public static readonly string[] TypeNames = ["unknown", "persistent", "container", "ttl", "ephemeral"];

    // The default encoder would escape all non-ASCII text, and the plus signs of digests.
    private static readonly JsonWriterOptions Readable =
        new() { Indented = true, NewLine = "\n", Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static async Task WriteAsync(SubtreeExport export, Stream file, CancellationToken cancellationToken)
    {
        var json = new Utf8JsonWriter(file, Readable);
        await using (json.ConfigureAwait(false))
        {
            json.WriteStartObject();
            json.WriteString("format", Name);
            json.WriteNumber("version", Version);
            json.WriteString("root", export.Root);
            json.WriteStartArray("znodes");
            foreach (var znode in export.Znodes)
            {
                Write(json, znode);
                if (json.BytesPending > FlushBytes) await json.FlushAsync(cancellationToken).ConfigureAwait(false);
            }
            json.WriteEndArray();
            json.WriteEndObject();
        }
        await file.WriteAsync("\n"u8.ToArray(), cancellationToken).ConfigureAwait(false);
        await file.FlushAsync(cancellationToken).ConfigureAwait(false);
    }

    private static void Write(Utf8JsonWriter json, ExportedZnode znode)
    {
        json.WriteStartObject();
        json.WriteString("path", znode.Path);
        json.WriteString("type", TypeNames[(int)znode.Type]);
        if (znode.Type == ZnodeType.TimeToLive) json.WriteNumber("ttlMs", znode.TimeToLiveMs);
        if (znode.Sequence > 0) json.WriteNumber("sequence", znode.Sequence);
        if (znode.Data is null) json.WriteNull("text");
        else if (Utf8.IsValid(znode.Data)) json.WriteString("text", znode.Data.AsSpan());
        else json.WriteBase64String("base64", znode.Data);
        json.WriteStartArray("acl");
        foreach (var entry in znode.Acl)
        {
            var letters = PermissionText.Format(entry.Permissions, PermissionText.BitOrder);
            json.WriteStringValue($"{entry.Scheme}:{entry.Id}:{letters}");
        }
        json.WriteEndArray();
        json.WriteEndObject();
    }
}
