using Akka.Zab.Pages.Clients;
using Akka.Zab.Pages.Locks;
using Akka.Zab.Pages.Znodes;

namespace Akka.Zab.Pages.Frame;

/// <summary>A result in the "Go to" dialog.</summary>
/// <param name="Name">The label.</param>
/// <param name="Kind">The kind of result, such as "lock" or "znode".</param>
/// <param name="Link">The URL of its page.</param>
internal sealed record Destination(string Name, string Kind, string Link)
{
    private const int MaxPerKind = 5;

    private static readonly Destination[] _pages =
    [
        new("Ensemble", "page", "/"), new("Tree", "page", "/tree"), new("Sessions", "page", "/sessions"),
        new("Locks and leaders", "page", "/locks"), new("History", "page", "/history"),
    ];

    /// <summary>True if the text can be a part of a session id or of a client's address.</summary>
    public static bool MayNameSession(string text) => text is [not '/', _, _, ..] && text.Any(char.IsAsciiDigit);

    /// <summary>Finds the pages, locks, clients, sessions and znodes whose names contain the text.</summary>
    public static IReadOnlyList<Destination> Find(
        string text, VisibleTree tree, LockBoard? locks, IEnumerable<ClientView> sessions)
    {
        if (text.Length == 0) return _pages;
        bool fits(string name) => name.Contains(text, StringComparison.OrdinalIgnoreCase);
        var queues = locks?.Queues ?? [];
        var znodes = TreeRow.Find(tree, text, MaxPerKind)
            .Select(static row => new Destination(row.Path, "znode", Links.Tree(row.Path)));
        var isPath = text[0] == '/';
        return
        [
            .. isPath ? znodes : _pages.Where(page => fits(page.Name)),
            .. queues.Where(queue => fits(queue.Path) || fits(queue.Title)).Take(MaxPerKind)
                .Select(static queue => new Destination(queue.Title, queue.Noun, Links.Lock(queue.Path))),
            .. queues.SelectMany(static queue => queue.Holders.Concat(queue.Waiting)).Select(static one => one.Name)
                .OfType<string>().Distinct().Where(fits).Take(MaxPerKind)
                .Select(static client => new Destination(client, "client", $"/sessions?find={Uri.EscapeDataString(client)}")),
            .. sessions.Where(one => fits(one.Id) || fits(one.Address)).Take(MaxPerKind).Select(static one =>
                new Destination($"{one.Id} {one.Address}".TrimEnd(), "session", Links.Session(one.Session))),
            .. isPath ? [] : znodes,
        ];
    }
}
