namespace Akka.Zab.Pages.Ensemble;

/// <summary>The effects of a change to the ensemble, for its confirmation dialog.</summary>
internal static class ChangePreview
{
    /// <summary>False if the other voters that are up are no quorum, so that the leader would refuse.</summary>
    public static bool CanRemove(ServerView server, EnsembleState state) =>
        !server.Votes || (VotersOf(state, without: server.Id) is var (voters, down) && Spare(voters, down) >= 0);

    public static IReadOnlyList<string> ToRemove(ServerView server, EnsembleState state)
    {
        var (voters, down) = VotersOf(state, without: server.Id);
        if (!CanRemove(server, state))
        {
            return
            [
                $"Server {server.Id} cannot be removed now.",
                voters == 0 ? "It is the only voter." : Needed(voters, down),
            ];
        }
        return
        [
            server.Id == state.Leader ? "It is the leader, so it transfers leadership first."
                : server.IsUp ? "It keeps serving its clients until you stop it."
                : "It is already down, and the ensemble stops waiting for it.",
            server.Votes ? Needed(voters, down) : "It does not vote, so the quorum is unchanged.",
            "Its files stay on its machine.",
        ];
    }

    public static IReadOnlyList<string> ToAdd(bool votes, EnsembleState state) =>
    [
        "Start it first, with this ensemble's name and secret, and one of these servers in akka.zab.join.",
        votes ? "It is added only if it has copied the tree and follows the leader."
            : "It does not vote, so it is added even if it does not run yet.",
        votes ? Needed(VotersOf(state).Count + 1, VotersOf(state).Down) : "The quorum is unchanged.",
    ];

    public static IReadOnlyList<string> ToTransfer(int to, EnsembleState state) =>
    [
        $"Server {to} becomes the leader as soon as it has every write. Until then, new writes wait.",
        "By default, clients stay connected and notice only a short delay. No session and no lock is lost.",
        $"The epoch becomes {state.Epoch + 1}.",
    ];

    private static (int Count, int[] Down) VotersOf(EnsembleState state, int without = 0)
    {
        var voters = state.Servers.Where(one => one.Votes && one.Id != without).ToList();
        return (voters.Count, [.. from voter in voters where !voter.IsUp select voter.Id]);
    }

    private static int Majority(int voters) => (voters / 2) + 1;

    private static int Spare(int voters, int[] down) => voters - down.Length - Majority(voters);

    private static string Needed(int voters, int[] down)
    {
        var spare = Spare(voters, down);
        var need = $"The ensemble {(spare < 0 ? "would have" : "then has")} {Display.Count(voters, "voter")}, and "
            + $"{Majority(voters)} must be up for writes";
        if (down is []) return $"{need}: {(spare == 0 ? "none" : spare)} may fail.";
        var names = down is [var one] ? $"Server {one} is"
            : $"Servers {Display.List([.. down.Select(static id => $"{id}")])} are";
        return $"{need}. {names} down, so " + spare switch
        {
            < 0 => "too few would be up.",
            0 => "no other may fail.",
            _ => $"{spare} more may fail.",
        };
    }
}
