using System.Text.RegularExpressions;
using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;
using Akka.Zab.Pages.Frame;
using Akka.Zab.Pages.Znodes;

namespace Akka.Zab.Pages.Locks;

/// <summary>An ephemeral znode, from which a recipe is recognized.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Stat">Its stat.</param>
/// <param name="Text">Its data; empty if that is not text.</param>
internal sealed partial record Ephemeral(string Name, Stat Stat, string Text)
{
    const string ReleaseRequested = "__REVOKE__";

    public long Session => Stat.EphemeralOwner;

    public DateTimeOffset Since => DateTimeOffset.FromUnixTimeMilliseconds(Stat.CreatedTime);

    /// <summary>True if the application chose the data, rather than our lock recipes.</summary>
    public bool HasCustomData => Text is not ("" or ReleaseRequested) && !Signature().IsMatch(Text);

    /// <summary>The client's name from the data; null if it has none.</summary>
    public string? ClientName
    {
        get
        {
            if (Signature().Match(Text) is { Success: true } process) return process.Groups["label"] is { Length: > 0 } label ? label.Value : Text;
            return HasCustomData && Text.Length <= 80 && !Text.Contains('\n', StringComparison.Ordinal) ? Text : null;
        }
    }

    public string Client => Contender.NameOf(ClientName, Session);

    public Contender As(WaitNode node) => new(node, Session, ClientName, Since, Stat.CreatedZxid);

    /// <summary>Returns the ephemeral znodes that the user may read, by parent path, and whether the ACLs hide any.</summary>
    public static (Dictionary<string, List<Ephemeral>> ByParent, bool IsPartial) Read(VisibleTree tree)
    {
        var byParent = new Dictionary<string, List<Ephemeral>>(StringComparer.Ordinal);
        var incomplete = new HashSet<string>(StringComparer.Ordinal);
        var hidden = 0;
        foreach (var (session, _, owns) in tree.Sessions)
        {
            hidden += tree.EphemeralCount(session) - owns.Count;
            foreach (var path in owns)
            {
                var (parent, name) = (path[..path.LastIndexOf('/')], path[(path.LastIndexOf('/') + 1)..]);
                if (tree.DataOf(path) is not { } found)
                {
                    hidden++;
                    if (LockNode.Parse(name) is not null) incomplete.Add(parent);
                    continue;
                }
                if (!byParent.TryGetValue(parent, out var children)) byParent.Add(parent, children = []);
                children.Add(new Ephemeral(name, found.Stat, DataText.TryText(found.Data ?? []) ?? ""));
            }
        }
        // In a queue with an unreadable node, a waiter could be mistaken for the holder.
        foreach (var parent in incomplete) byParent.Remove(parent);
        return (byParent, hidden > 0);
    }

    [GeneratedRegex(@"^[^\s/]+/[0-9]+( (?<label>.+))?$")]
    private static partial Regex Signature();
}
