using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Unicode;
using Akka.Zab.Client;

namespace Akka.Zab.Admin.Znodes;

/// <summary>Znodes as JSON. UTF-8 data is written as <c>text</c>, other data as <c>base64</c>.</summary>
internal static class ZnodeJson
{
    static readonly UTF8Encoding _strict = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    /// <summary>An encoder that leaves non-ASCII letters unescaped.</summary>
    public static JavaScriptEncoder Encoder { get; } = JavaScriptEncoder.Create(UnicodeRanges.All);

    public static void Write(Utf8JsonWriter writer, IEnumerable<string> names)
    {
        writer.WriteStartArray();
        foreach (var name in names) writer.WriteStringValue(name);
        writer.WriteEndArray();
    }

    public static void Write(Utf8JsonWriter writer, string path, Stat stat)
    {
        writer.WriteStartObject();
        writer.WriteString("path", path);
        Add(writer, stat);
        writer.WriteEndObject();
    }

    public static void Write(Utf8JsonWriter writer, string path, byte[]? data, Stat stat)
    {
        writer.WriteStartObject();
        writer.WriteString("path", path);
        Add(writer, data);
        Add(writer, stat);
        writer.WriteEndObject();
    }

    public static void Add(Utf8JsonWriter writer, byte[]? data)
    {
        if (data is null) writer.WriteNull("text");
        else if (TryText(data) is { } text) writer.WriteString("text", text);
        else writer.WriteBase64String("base64", data);
    }

    public static void Add(Utf8JsonWriter writer, Stat stat)
    {
        writer.WriteNumber("version", stat.Version);
        writer.WriteNumber("bytes", stat.DataLength);
        writer.WriteNumber("children", stat.ChildCount);
        writer.WriteString("created", DateTimeOffset.FromUnixTimeMilliseconds(stat.CreatedTime));
        writer.WriteString("modified", DateTimeOffset.FromUnixTimeMilliseconds(stat.ModifiedTime));
        writer.WriteString("createdZxid", $"0x{stat.CreatedZxid:x}");
        writer.WriteString("modifiedZxid", $"0x{stat.ModifiedZxid:x}");
        writer.WriteString("childrenZxid", $"0x{stat.ChildrenZxid:x}");
        if (stat.EphemeralOwner != 0) writer.WriteString("ephemeralOwner", $"0x{stat.EphemeralOwner:x}");
    }

    static string? TryText(byte[] data)
    {
        try
        {
            return _strict.GetString(data);
        }
        catch (DecoderFallbackException)
        {
            return null;
        }
    }
}
