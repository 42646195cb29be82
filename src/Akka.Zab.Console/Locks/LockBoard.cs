using System.Collections.Immutable;
using System.Text.Json;
using System.Text.RegularExpressions;
using Akka.Zab.Client.Recipes;
using Akka.Zab.Pages.Ensemble;
using Akka.Zab.Pages.Frame;
using Akka.Zab.Pages.Znodes;

namespace Akka.Zab.Pages.Locks;

/// <summary>A member of a group.</summary>
/// <param name="Name">The name of its ephemeral znode.</param>
/// <param name="Detail">Its address, or its data if that is short.</param>
/// <param name="Since">The time at which it joined.</param>
internal sealed record GroupMember(string Name, string Detail, DateTimeOffset Since);

/// <summary>A service or another group of ephemeral znodes.</summary>
/// <param name="Path">The parent znode.</param>
/// <param name="Members">The members, sorted by name.</param>
internal sealed record Group(string Path, ImmutableArray<GroupMember> Members)
{
    public string Name => Path.Length == 0 ? "/" : Path[(Path.LastIndexOf('/') + 1)..];
}

/// <summary>All locks, elections, semaphores and groups that a user may see, derived from their ephemeral znodes.</summary>
/// <param name="Queues">Locks, elections and semaphores, longest queue first.</param>
/// <param name="Groups">Services and other groups.</param>
/// <param name="Deadlocks">The cycles of waiting clients.</param>
internal sealed partial record LockBoard(ImmutableArray<WaitQueue> Queues, ImmutableArray<Group> Groups, IReadOnlyList<Deadlock> Deadlocks)
{
    /// <summary>The headline of the page.</summary>
    public Heading Heading
    {
        get
        {
            var locks = Queues.Count(static queue => queue.Kind != RecipeKind.Election);
            var elections = Queues.Length - locks;
            string[] parts =
            [
                .. locks > 0 ? [$"{Display.Count(locks, "lock")} {(locks == 1 ? "is" : "are")} held"] : Array.Empty<string>(),
                .. elections > 0 ? [$"{Display.Count(elections, "election")} {(elections == 1 ? "has" : "have")} a leader"] : Array.Empty<string>(),
                .. Groups.Length > 0 ? [$"{Display.Count(Groups.Length, "group")} {(Groups.Length == 1 ? "has" : "have")} members"] : Array.Empty<string>(),
            ];
            var rest = parts.Length > 0 ? $"{string.Join(", ", parts)}." : "There are no elections or groups.";
            var stuck = Deadlocks.Sum(static deadlock => deadlock.Edges.Length);
            return stuck > 0
                ? new Heading($"{stuck} clients wait for each other{(Deadlocks.Count > 1 ? $", in {Deadlocks.Count} cycles" : "")}", $"In total, {rest}")
                : new Heading(Queues.Length == 0 ? "No lock is held" : "No deadlock found", rest);
        }
    }

    public static LockBoard Of(VisibleTree tree)
    {
        var queues = new Dictionary<string, (RecipeKind Kind, List<Contender> All)>(StringComparer.Ordinal);
        var groups = new Dictionary<string, List<GroupMember>>(StringComparer.Ordinal);
        foreach (var (session, _, owns) in tree.Sessions)
        {
            foreach (var path in owns)
            {
                // Znodes that the user may not read are left out.
                if (tree.DataOf(path) is not { } found) continue;
                var (parent, name) = (path[..path.LastIndexOf('/')], path[(path.LastIndexOf('/') + 1)..]);
                var since = DateTimeOffset.FromUnixTimeMilliseconds(found.Stat.CreatedTime);
                var text = DataText.TryText(found.Data ?? []) ?? "";
                if (LockNode.Parse(name) is { } node)
                {
                    // Clients that wait for a semaphore permit are in a separate queue, which is not shown.
                    if (QueueOf(parent, node, text) is not var (queue, kind)) continue;
                    if (!queues.TryGetValue(queue, out var known)) queues.Add(queue, known = (kind, []));
                    known.All.Add(new Contender(node.WaitNode, session, NameOf(text, session), since));
                }
                else
                {
                    if (!groups.TryGetValue(parent, out var members)) groups.Add(parent, members = []);
                    members.Add(new GroupMember(name, AddressIn(text), since));
                }
            }
        }
        var board = queues.Select(static queue => WaitQueue.Of(queue.Key, queue.Value.Kind, queue.Value.All))
            .OrderByDescending(static queue => queue.Waiting.Length).ThenBy(static queue => queue.Path, StringComparer.Ordinal).ToImmutableArray();
        return new LockBoard(
            board,
            [.. groups.OrderBy(static group => group.Key, StringComparer.Ordinal).Select(static group =>
                new Group(group.Key, [.. group.Value.OrderBy(static member => member.Name, StringComparer.Ordinal)]))],
            Deadlock.Find(board));
    }

    static (string Path, RecipeKind Kind)? QueueOf(string parent, LockNode node, string text)
    {
        var (above, last) = (parent[..Math.Max(0, parent.LastIndexOf('/'))], parent[(parent.LastIndexOf('/') + 1)..]);
        if (last == "waiting") return null;
        // Our semaphore mirrors each permit as a Curator lease, which must not count twice.
        if (last == "leases" && NodeTags.PermitsOf(node.WaitNode) is not null) return null;
        if ((last == "given" && node.WaitNode.Kind == LockRules.Shared) || last == "leases") return (above, RecipeKind.Semaphore);
        if (node.Kind != RecipeKind.Lock) return (parent, node.Kind);
        // Our election candidates store a name, and our lock contenders a process id. Other clients' nodes look alike for both, so the
        // path decides.
        var isCandidate = node.WaitNode.Name.StartsWith($"{LockRules.Exclusive}-", StringComparison.Ordinal) && text.Length > 0 && !IsProcess().IsMatch(text);
        return (parent, isCandidate || IsElection().IsMatch(parent) ? RecipeKind.Election : RecipeKind.Lock);
    }

    /// <summary>Returns the client's name from its lock node's data, or else its session id.</summary>
    static string NameOf(string text, long session)
    {
        if (IsProcess().Match(text) is { Success: true } process) return process.Groups["label"] is { Length: > 0 } label ? label.Value : text;
        return text.Length is > 0 and <= 80 && !text.Contains('\n', StringComparison.Ordinal) && text != "__REVOKE__" ? text : $"session 0x{session:x}";
    }

    /// <summary>Extracts the address from the JSON of Curator's and our service discovery.</summary>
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
