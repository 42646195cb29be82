namespace Akka.Zab.Pages.Ensemble;

/// <summary>The effects of a change to the ensemble, for its confirmation dialog.</summary>
internal static class ChangePreview
{
    public static IReadOnlyList<string> ToRemove(ServerView server, EnsembleState state)
    {
        var voters = state.Servers.Count(static one => one.Votes) - (server.Votes ? 1 : 0);
        return
        [
            server.Id == state.Leader ? "It is the leader, so it transfers leadership first."
                : server.IsUp ? "It keeps serving its clients until you stop it."
                : "It is already down, and the ensemble stops waiting for it.",
            server.Votes ? Needed(voters) : "It does not vote, so the quorum is unchanged.",
            "Its files stay on its machine.",
        ];
    }

    public static IReadOnlyList<string> ToAdd(bool votes, EnsembleState state) =>
    [
        "Start it first, with this ensemble's name and secret, and one of these servers in akka.zab.join.",
        votes ? "It is added only if it has copied the tree and follows the leader."
            : "It does not vote, so it is added even if it does not run yet.",
        votes ? Needed(state.Servers.Count(static one => one.Votes) + 1) : "The quorum is unchanged.",
    ];

    public static IReadOnlyList<string> ToTransfer(int to, EnsembleState state) =>
    [
        $"Server {to} becomes the leader as soon as it has every write. Until then, new writes wait.",
        "By default, clients stay connected and notice only a short delay. No session and no lock is lost.",
        $"The epoch becomes {state.Epoch + 1}.",
    ];

    private static string Needed(int voters)
    {
        var needed = (voters / 2) + 1;
        return $"The ensemble then has {Display.Count(voters, "voter")}, and {needed} must be up for writes: "
            + $"{(voters - needed is 0 ? "none" : voters - needed)} may fail.";
    }
}
