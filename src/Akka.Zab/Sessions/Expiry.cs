using Akka.Zab.Client;
using Akka.Zab.Protocol;
using Akka.Zab.Tree;
using static System.FormattableString;

namespace Akka.Zab.Sessions;

/// <summary>An expired session, and the first of the ephemeral znodes that it held.</summary>
internal sealed record Expiry(ExpiredSession Session, IReadOnlyList<HeldZnode> Held)
{
    public const int MaxPaths = 5;

    /// <summary>Says why the session ended, as the predicate of a sentence.</summary>
    public string Cause => Session.Cause switch
    {
        ExpiryCause.Operator => "was closed by an operator",
        ExpiryCause.Timeout => $"has expired after its timeout of {Seconds(Session.TimeoutMs)}",
        _ => $"has expired after its timeout of {Seconds(Session.TimeoutMs)}, or was closed by an operator",
    };

    /// <summary>Describes the last connection. It needs a known <see cref="ExpiredSession.Server"/>.</summary>
    public string LastContact => $"Server {Session.Server} last heard from it {Seconds(Session.SilentMs)} earlier; "
        + (Session.DisconnectedMs < 0
            ? "its connection was still open."
            : $"its connection ended {Seconds(Session.DisconnectedMs)} earlier.")
        + (Session is { Cause: ExpiryCause.Timeout, IsLocal: false } && Session.SilentMs < Session.TimeoutMs
            ? " The leader did not learn of that contact in time."
            : "");

    public string ToLogLine()
    {
        var address = Session.Address.Length == 0 ? "address unknown" : Session.Address;
        var client = Session.Server == 0
            ? $"{address}; only the server that it last used knows its login and last contact."
            : $"{address} ({(Session.Logins.Length == 0 ? "no login" : Session.Logins)}). {LastContact}";
        var paths = Held.Count == 0 ? "none" : AuditLog.OneLine(string.Join(", ", Held.Select(static one => one.Path)));
        var more = Session.Ephemerals > Held.Count ? $" and {Session.Ephemerals - Held.Count} more" : "";
        return $"{(Session.IsLocal ? "Local session" : "Session")} 0x{Session.Id:x} {Cause}. Client: {client} "
            + $"Ephemeral znodes: {paths}{more}.";
    }

    private static string Seconds(long milliseconds) => Invariant($"{milliseconds / 1e3:0.#} s");
}

/// <summary>A deleted ephemeral znode.</summary>
/// <param name="Path">Its path, cut if it is longer than <see cref="ClientText.MaxLength"/>.</param>
/// <param name="Ancestors">
/// The ACLs of that path's ancestors, from the root down. They keep the name hidden after an ancestor is deleted.
/// </param>
internal sealed record HeldZnode(string Path, IReadOnlyList<IReadOnlyList<Acl>?> Ancestors)
{
    public static HeldZnode Of(ZnodeTree tree, string path)
    {
        path = ClientText.Cut(path);
        var acls = new List<IReadOnlyList<Acl>?>();
        for (var slash = 0; slash >= 0; slash = path.IndexOf('/', slash + 1))
            if (tree.TryGet(path[..Math.Max(1, slash)], out var ancestor)) acls.Add(ancestor.Acl);
        return new HeldZnode(path, acls);
    }
}
