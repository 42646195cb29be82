using System.Text.RegularExpressions;
using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;
using Akka.Zab.Pages.Frame;
using Akka.Zab.Pages.Znodes;

namespace Akka.Zab.Pages.Locks;

/// <summary>An ephemeral znode, from which a recipe is recognized.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Stat">Its stat.</param>
/// <param name="Data">Its data, which it shares with the tree.</param>
internal sealed partial record Ephemeral(string Name, Stat Stat, byte[] Data)
{
    private const string ReleaseRequested = "__REVOKE__";
    private const int MaxName = 200;

    /// <summary>Its data; empty if that is not text. Keeping all texts would take twice the tree's memory.</summary>
    public string Text => DataText.TryText(Data) ?? "";

    public long Session => Stat.EphemeralOwner;

    public DateTimeOffset Since => DateTimeOffset.FromUnixTimeMilliseconds(Stat.CreatedTime);

    /// <summary>True if the application chose the data, rather than our lock recipes.</summary>
    public bool HasCustomData => Text is not ("" or ReleaseRequested) && !Signature().IsMatch(Text);

    /// <summary>The machine and process id that our lock recipes store; null for other data.</summary>
    public string? Process => Signature().Match(Text) is { Success: true } found ? found.Groups["process"].Value : null;

    /// <summary>The client's name from the data; null if it has none.</summary>
    public string? ClientName
    {
        get
        {
            // Replicas share their label, so only the process tells them apart.
            if (Process is { } where)
                return where == Text ? Text : $"{Display.Shorten(Text[(where.Length + 1)..], MaxName)} on {where}";
            return HasCustomData ? Display.Shorten(Text.TrimEnd().ReplaceLineEndings(" "), MaxName) : null;
        }
    }

    public string Client => Contender.NameOf(ClientName, Session);

    public Contender As(WaitNode node, string parent) =>
        new(node, Session, ClientName, Since, Stat.CreatedZxid) { Znode = $"{parent}/{Name}", Process = Process };

    /// <summary>Returns the ephemeral znodes that the user may read, by parent path, and whether the ACLs hide any.</summary>
    public static (Dictionary<string, List<Ephemeral>> ByParent, bool IsPartial) Read(VisibleTree tree)
    {
        var sessions = tree.Sessions.ToList();
        var (byParent, isPartial) = Read(sessions.SelectMany(static session => session.Owns), tree.DataOf);
        return (byParent, isPartial || sessions.Exists(one => tree.EphemeralCount(one.Id) > one.Owns.Count));
    }

    /// <summary>Groups ephemeral znodes by parent path, and says whether any is unreadable.</summary>
    /// <param name="paths">Their paths.</param>
    /// <param name="dataOf">Reads a znode; returns null if the ACL denies that.</param>
    public static (Dictionary<string, List<Ephemeral>> ByParent, bool IsPartial) Read(
        IEnumerable<string> paths, Func<string, DataReply?> dataOf)
    {
        var byParent = new Dictionary<string, List<Ephemeral>>(StringComparer.Ordinal);
        var incomplete = new HashSet<string>(StringComparer.Ordinal);
        var hidden = 0;
        foreach (var path in paths)
        {
            var (parent, name) = (path[..path.LastIndexOf('/')], path[(path.LastIndexOf('/') + 1)..]);
            if (dataOf(path) is not { } found)
            {
                hidden++;
                if (LockNode.Parse(name) is not null) incomplete.Add(parent);
                continue;
            }
            if (!byParent.TryGetValue(parent, out var children)) byParent.Add(parent, children = []);
            children.Add(new Ephemeral(name, found.Stat, found.Data ?? []));
        }
        // In a queue with an unreadable node, a waiter could be mistaken for the holder.
        foreach (var parent in incomplete) byParent.Remove(parent);
        return (byParent, hidden > 0);
    }

    [GeneratedRegex(@"^(?<process>[^\s/]+/[0-9]+)( .+)?\z")]
    private static partial Regex Signature();
}
