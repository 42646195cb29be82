using Akka.Zab.Protocol;

namespace Akka.Zab.Pages.Ensemble;

/// <summary>The headline of a page.</summary>
/// <param name="Title">The main statement.</param>
/// <param name="More">The explanation below it.</param>
internal sealed record Heading(string Title, string More)
{
    public static Heading Of(EnsembleState state)
    {
        var since = state.Leader == 0 || state.Diagnosis.CanWrite != true ? ""
            : state.LeadsSince is not { } then ? $"Epoch {state.Epoch}. "
            : $"Since {Display.Clock(then)} ({Display.Since(then, state.At)}), epoch {state.Epoch}. ";
        return new Heading(state.Diagnosis.Verdict, since + state.Diagnosis.Detail);
    }

    /// <summary>Says how many servers must return for writes to resume.</summary>
    public static string RecoveryHint(EnsembleState state)
    {
        var down = state.Servers.Count(static server => server is { Votes: true, IsUp: false });
        return down == state.Missing ? down == 1 ? "Bring it back" : $"Bring all {down} back"
            : $"Bring back {(state.Missing == 1 ? "one" : state.Missing)} of the {down}";
    }

    /// <summary>Returns the label of a server's role.</summary>
    public static string RoleOf(ServerView server, EnsembleState state) => server switch
    {
        { IsUp: false } => state.Diagnosis.CanWrite is null ? "Unreachable" : "Down",
        { Id: var id } when id == state.Diagnosis.Leader => "Leader",
        _ when !state.Diagnosis.Serving.Contains(server.Id) => state.Diagnosis.Leader == 0 ? "Looking" : "Not serving",
        { Last.Role: ServerRole.Looking } => "Looking",
        { Votes: false } => "Observer",
        _ => "Follower",
    };
}
