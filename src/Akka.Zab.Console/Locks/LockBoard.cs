using System.Collections.Immutable;
using System.Text.Json;
using System.Text.RegularExpressions;
using Akka.Zab.Client.Recipes;
using Akka.Zab.Pages.Ensemble;
using Akka.Zab.Pages.Frame;
using Akka.Zab.Pages.Znodes;

namespace Akka.Zab.Pages.Locks;

/// <summary>Somebody who says that he is there.</summary>
/// <param name="Name">His name.</param>
/// <param name="Says">Where he is reached, or what else he says in short.</param>
/// <param name="Since">Since when.</param>
internal sealed record Present(string Name, string Says, DateTimeOffset Since);

/// <summary>A service or another group: who is there.</summary>
/// <param name="Path">Its znode.</param>
/// <param name="Members">By their names.</param>
internal sealed record Group(string Path, ImmutableArray<Present> Members)
{
    public string Name => Path.Length == 0 ? "/" : Path[(Path.LastIndexOf('/') + 1)..];
}

/// <summary>Every lock, election, semaphore and group that somebody may see, from the ephemeral znodes that they are made of.</summary>
/// <param name="Lines">Locks, elections and semaphores, the longest line first.</param>
/// <param name="Groups">Services and other groups.</param>
/// <param name="Circles">Who waits for each other.</param>
internal sealed partial record LockBoard(ImmutableArray<Line> Lines, ImmutableArray<Group> Groups, IReadOnlyList<Circle> Circles)
{
    /// <summary>What the page says first.</summary>
    public Heading Heading
    {
        get
        {
            var locks = Lines.Count(static line => line.Kind != LineKind.Election);
            var elections = Lines.Length - locks;
            string[] parts =
            [
                .. locks > 0 ? [$"{Words.Count(locks, "lock")} {(locks == 1 ? "is" : "are")} held"] : Array.Empty<string>(),
                .. elections > 0 ? [$"{Words.Count(elections, "election")} {(elections == 1 ? "has" : "have")} a leader"] : Array.Empty<string>(),
                .. Groups.Length > 0 ? [$"{Words.Count(Groups.Length, "group")} {(Groups.Length == 1 ? "has" : "have")} members"] : Array.Empty<string>(),
            ];
            var rest = parts.Length > 0 ? $"{string.Join(", ", parts)}." : "No client stands for the lead, or says that it is there.";
            var stuck = Circles.Sum(static circle => circle.Links.Length);
            return stuck > 0
                ? new Heading($"{stuck} clients wait for each other{(Circles.Count > 1 ? $", in {Circles.Count} circles" : "")}", $"In all, {rest}")
                : new Heading(Lines.Length == 0 ? "No lock is held" : "Nothing is stuck", rest);
        }
    }

    public static LockBoard Of(VisibleTree tree)
    {
        var lines = new Dictionary<string, (LineKind Kind, List<Standing> All)>(StringComparer.Ordinal);
        var groups = new Dictionary<string, List<Present>>(StringComparer.Ordinal);
        foreach (var (session, _, owns) in tree.Sessions)
        {
            foreach (var path in owns)
            {
                // Whoever may not read a znode does not see who stands there.
                if (tree.DataOf(path) is not { } found) continue;
                var (parent, name) = (path[..path.LastIndexOf('/')], path[(path.LastIndexOf('/') + 1)..]);
                var since = DateTimeOffset.FromUnixTimeMilliseconds(found.Stat.CreatedTime);
                var text = DataText.TryText(found.Data ?? []) ?? "";
                if (Place.Parse(name) is { } place)
                {
                    // Who waits for a permit is in a line of its own, and has none yet.
                    if (LineOf(parent, place, text) is not var (line, kind)) continue;
                    if (!lines.TryGetValue(line, out var known)) lines.Add(line, known = (kind, []));
                    known.All.Add(new Standing(place.Ticket, session, NameOf(text, session), since));
                }
                else
                {
                    if (!groups.TryGetValue(parent, out var members)) groups.Add(parent, members = []);
                    members.Add(new Present(name, AddressIn(text), since));
                }
            }
        }
        var board = lines.Select(static line => Line.Of(line.Key, line.Value.Kind, line.Value.All))
            .OrderByDescending(static line => line.Waiting.Length).ThenBy(static line => line.Path, StringComparer.Ordinal).ToImmutableArray();
        return new LockBoard(
            board,
            [.. groups.OrderBy(static group => group.Key, StringComparer.Ordinal).Select(static group =>
                new Group(group.Key, [.. group.Value.OrderBy(static member => member.Name, StringComparer.Ordinal)]))],
            Circle.Find(board));
    }

    static (string Path, LineKind Kind)? LineOf(string parent, Place place, string text)
    {
        var (above, last) = (parent[..Math.Max(0, parent.LastIndexOf('/'))], parent[(parent.LastIndexOf('/') + 1)..]);
        if (last == "waiting") return null;
        // Our semaphore mirrors each permit by a lease for Curator.
        if (last == "leases" && NodeTags.PermitsOf(place.Ticket) is not null) return null;
        if ((last == "given" && place.Ticket.Kind == LockRules.Shared) || last == "leases") return (above, LineKind.Semaphore);
        if (place.Kind != LineKind.Lock) return (parent, place.Kind);
        // A candidate of ours says its name, who wants a lock its process. Others use the same names for both.
        var isCandidate = place.Ticket.Name.StartsWith($"{LockRules.Exclusive}-", StringComparison.Ordinal) && text.Length > 0 && !IsProcess().IsMatch(text);
        return (parent, isCandidate || IsElection().IsMatch(parent) ? LineKind.Election : LineKind.Lock);
    }

    /// <summary>What a client says of itself where it stands; its session where it says nothing.</summary>
    static string NameOf(string text, long session)
    {
        if (IsProcess().Match(text) is { Success: true } process) return process.Groups["label"] is { Length: > 0 } label ? label.Value : text;
        return text.Length is > 0 and <= 80 && !text.Contains('\n', StringComparison.Ordinal) && text != "__REVOKE__" ? text : $"session 0x{session:x}";
    }

    /// <summary>As Curator's and our own services say it.</summary>
    static string AddressIn(string text)
    {
        if (text is not ['{', ..]) return text.Length <= 60 ? text : "";
        try
        {
            using var json = JsonDocument.Parse(text);
            string? value(string name) => json.RootElement.TryGetProperty(name, out var found)
                && found.ValueKind is JsonValueKind.String or JsonValueKind.Number ? found.ToString() : null;
            return value("address") is not { } address ? "" : value("port") is { } port ? $"{address}:{port}" : address;
        }
        catch (JsonException)
        {
            return "";
        }
    }

    [GeneratedRegex("(^|[/_-])(elections?|leaders?|latch)([/_-]|$)", RegexOptions.IgnoreCase)]
    private static partial Regex IsElection();

    [GeneratedRegex(@"^[^\s/]+/[0-9]+( (?<label>.+))?$")]
    private static partial Regex IsProcess();
}
