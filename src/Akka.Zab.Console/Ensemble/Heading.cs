using Akka.Zab.Hosting;
using Akka.Zab.Protocol;

namespace Akka.Zab.Pages.Ensemble;

/// <summary>The headline of a page.</summary>
/// <param name="Title">The main statement.</param>
/// <param name="More">The explanation below it.</param>
internal sealed record Heading(string Title, string More)
{
    public static Heading Of(EnsembleState state)
    {
        if (state.Servers.IsEmpty)
            return new Heading($"Server {state.Self} is looking for its ensemble", "It contacts the servers in akka.zab.join until one responds.");
        if (state.HasNoQuorum) return WithoutQuorum(state);
        if (state.Leader == 0)
            return new Heading("Leader election in progress", "Writes wait for the new leader, usually for less than a second.");
        var since = state.LeadsSince is { } then ? $"Since {Display.Clock(then)} ({Display.Since(then, state.At)}), epoch {state.Epoch}. " : $"Epoch {state.Epoch}. ";
        return new Heading($"Server {state.Leader} leads", since + Outlook(state));
    }

    /// <summary>The warning about a server whose journal is stalled.</summary>
    public static Heading OfStalled(ServerView server) => new(
        $"Server {server.Id} cannot write",
        $"{Capital(JournalStall.Describe(TimeSpan.FromMilliseconds(server.Last!.JournalStalledForMs)))}, so it does "
        + $"not count towards the quorum. {JournalStall.Advice}");

    /// <summary>Says which servers are up, and how many more may fail.</summary>
    static string Outlook(EnsembleState state)
    {
        var down = state.Down.ToArray();
        var up = state.Servers.Length == 1 ? "This is the only server"
            : down.Length == 0 ? state.Servers.Length == 2 ? "Both servers are up" : $"All {state.Servers.Length} servers are up"
            : $"{state.Up} of {state.Servers.Length} servers are up, {Named(down)} {(down.Length == 1 ? "is" : "are")} down";
        return state.Spare switch
        {
            _ when state.Servers.Length == 1 => $"{up}: if it fails, writes stop.",
            <= 0 => $"{up}: if one more fails, writes stop.",
            1 => $"{up}: one may fail without stopping writes.",
            _ => $"{up}: {state.Spare} may fail without stopping writes.",
        };
    }

    static Heading WithoutQuorum(EnsembleState state)
    {
        var (down, up) = (state.Down.ToArray(), state.Servers.Where(static server => server.IsUp).Select(static server => server.Id).ToArray());
        var left = up.Length == 1 ? $"Only {Named(up)} is left" : $"{Capital(Named(up))} are left";
        return new Heading(
            $"Writes have stopped: {down.Length} of {state.Servers.Length} servers are down",
            $"{left}, and that is not a quorum.");
    }

    /// <summary>Says how many servers must return for writes to resume.</summary>
    public static string RecoveryHint(EnsembleState state)
    {
        var down = state.Servers.Count(static server => server is { Votes: true, IsUp: false });
        return down == state.Missing ? down == 1 ? "Bring it back" : $"Bring all {down} back"
            : $"Bring back {(state.Missing == 1 ? "one" : state.Missing)} of the {down}";
    }

    /// <summary><c>server 1</c>, <c>servers 1 and 3</c>.</summary>
    public static string Named(IReadOnlyCollection<int> servers) =>
        $"server{(servers.Count == 1 ? "" : "s")} {Display.List(servers.Select(static server => $"{server}"))}";

    static string Capital(string text) => char.ToUpperInvariant(text[0]) + text[1..];

    /// <summary>Returns the label of a server's role.</summary>
    public static string RoleOf(ServerView server, EnsembleState state) => server switch
    {
        { IsUp: false } => "Down",
        { Id: var id } when id == state.Leader => "Leader",
        { Last.Role: ServerRole.Looking } => "Looking",
        { Votes: false } => "Observer",
        _ => "Follower",
    };
}
