using System.Text.Json;
using Akka.Zab.Admin.Znodes;
using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;
using Akka.Zab.Server.Cli.Output;

namespace Akka.Zab.Server.Cli.Znodes;

/// <summary>Prints znodes as JSON.</summary>
internal static class ZnodePrint
{
    /// <summary>Prints one value and a line end.</summary>
    public static void Print(Action<Utf8JsonWriter> write, bool indented = true)
    {
        using var output = StandardStreams.OpenOutput();
        using (var writer = new Utf8JsonWriter(output, new JsonWriterOptions { Indented = indented, Encoder = ZnodeJson.Encoder }))
            write(writer);
        output.WriteByte((byte)'\n');
    }

    public static void Write(Utf8JsonWriter writer, ZnodeChange change)
    {
        writer.WriteStartObject();
        writer.WriteString("change", ReadCommands.Verb(change));
        writer.WriteString("path", change.Path);
        if (change.After is { } after)
        {
            ZnodeJson.Add(writer, after.Data);
            writer.WriteNumber("version", after.Version);
        }
        writer.WriteEndObject();
    }

    public static void Write(Utf8JsonWriter writer, string name, IEnumerable<string> values)
    {
        writer.WritePropertyName(name);
        ZnodeJson.Write(writer, values);
    }

    /// <summary>Formats an ACL entry as ZooKeeper's CLI does, but without a password hash.</summary>
    public static string Entry(Acl entry) =>
        $"{entry.Scheme}:{(entry.Scheme == "digest" ? entry.Id.Split(':')[0] + ":x" : entry.Id)}:"
        + PermissionText.Format(entry.Permissions, PermissionText.BitOrder);
}
