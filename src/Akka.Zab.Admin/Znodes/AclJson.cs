using System.Text.Json;
using Akka.Zab.Client;

namespace Akka.Zab.Admin.Znodes;

/// <summary>
/// ACLs as JSON: <c>{"permissions": "cdrwa", "scheme": "digest", "id": "bob:..."}</c>, with the letters of ZooKeeper's shell.
/// </summary>
internal static class AclJson
{
    public static void Add(Utf8JsonWriter writer, IReadOnlyList<Acl> acl)
    {
        writer.WriteStartArray("acl");
        foreach (var entry in acl)
        {
            writer.WriteStartObject();
            writer.WriteString("permissions", PermissionText.Format(entry.Permissions));
            writer.WriteString("scheme", entry.Scheme);
            writer.WriteString("id", entry.Id);
            writer.WriteEndObject();
        }
        writer.WriteEndArray();
    }

    /// <summary>Reads the list of entries that starts at the current token.</summary>
    /// <exception cref="FormatException">The JSON is not a valid ACL; the message says why.</exception>
    public static IReadOnlyList<Acl> Read(ref Utf8JsonReader json)
    {
        if (json.TokenType != JsonTokenType.StartArray)
            throw new FormatException("\"acl\" must be a list of {permissions, scheme, id}.");
        var acl = new List<Acl>();
        while (json.Read() && json.TokenType != JsonTokenType.EndArray) acl.Add(ReadEntry(ref json));
        return acl;
    }

    private static string? ReadText(ref Utf8JsonReader json) =>
        json.Read() && json.TokenType == JsonTokenType.String ? json.GetString() : null;

    private static Acl ReadEntry(ref Utf8JsonReader json)
    {
        string? letters = null, scheme = null, id = null;
        var isObject = json.TokenType == JsonTokenType.StartObject;
        while (isObject && json.Read() && json.TokenType == JsonTokenType.PropertyName)
        {
            if (json.ValueTextEquals("permissions"u8)) letters = ReadText(ref json);
            else if (json.ValueTextEquals("scheme"u8)) scheme = ReadText(ref json);
            else if (json.ValueTextEquals("id"u8)) id = ReadText(ref json);
            json.Skip();
        }
        if (letters is null || scheme is null || id is null)
            throw new FormatException("An entry of \"acl\" must have permissions, scheme and id.");
        if (PermissionText.Parse(letters) is { } permissions) return new Acl(permissions, scheme, id);
        var unknown = letters.Except(PermissionText.ShellOrder).First();
        throw new FormatException($"\"permissions\" takes the letters c, d, r, w and a, not \"{unknown}\".");
    }
}
