using System.Collections.Immutable;
using System.Text.Json;
using System.Text.RegularExpressions;
using Akka.Zab.Pages.Znodes;

namespace Akka.Zab.Pages.Locks;

/// <summary>A member of a group.</summary>
/// <param name="Name">The name of its ephemeral znode, or its identifier in a party.</param>
/// <param name="Detail">Its address, or its data if that is short.</param>
/// <param name="Since">The time at which it joined.</param>
/// <param name="Session">Its session id.</param>
internal sealed record GroupMember(string Name, string Detail, DateTimeOffset Since, long Session);

/// <summary>A service or another group of ephemeral znodes.</summary>
/// <param name="Path">The parent znode.</param>
/// <param name="Members">The members, sorted by name.</param>
/// <param name="IsParty">True for kazoo's party and shallow party.</param>
internal sealed partial record Group(string Path, ImmutableArray<GroupMember> Members, bool IsParty)
{
    public string Name => RecipeName.Of(Path[(Path.LastIndexOf('/') + 1)..]);

    public static Group Of(string path, List<Ephemeral> znodes) => new(
        path,
        [
            .. znodes.Select(static znode => IsInParty(znode)
                ? new GroupMember(znode.Client, "", znode.Since, znode.Session)
                : new GroupMember(RecipeName.Of(znode.Name), AddressIn(znode.Text), znode.Since, znode.Session))
                .OrderBy(static member => member.Name, StringComparer.Ordinal),
        ],
        znodes.TrueForAll(IsInParty));

    private static bool IsInParty(Ephemeral znode) =>
        KazooId().Match(znode.Name) is { Success: true } id && znode.Name[id.Length..] is var rest
        && (rest == "__party__" || rest == $"-{znode.Text}");

    /// <summary>Extracts the address from the JSON of Curator's and our service discovery.</summary>
    private static string AddressIn(string text)
    {
        if (text is not ['{', ..]) return text.Length <= 60 ? text : "";
        // A parsed document takes many times the length of its text.
        if (text.Length > DataText.MaxBytes) return "";
        try
        {
            using var json = JsonDocument.Parse(text);
            string? value(string name) => json.RootElement.TryGetProperty(name, out var found)
                && found.ValueKind is JsonValueKind.String or JsonValueKind.Number ? found.ToString() : null;
            return value("address") is not { } address ? "" : value("port") is { } port ? $"{address}:{port}" : address;
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return "";
        }
    }

    [GeneratedRegex("^[0-9a-f]{32}")]
    private static partial Regex KazooId();
}
