using System.Collections.Immutable;
using System.Globalization;
using Akka.Zab.History;
using Akka.Zab.Protocol;

namespace Akka.Zab.Health;

/// <summary>
/// The text of server states, for health probes and the word <c>diag</c>: a key, a tab and a value on each line, and an
/// empty line after each server. Readers skip keys and names that they do not know.
/// </summary>
internal static class ServerStateText
{
    public static string Of(ServerState state)
    {
        (string Key, object? Value)[] lines =
        [
            ("server", state.Id), ("phase", state.Phase), ("leader", state.Leader), ("epoch", state.Epoch),
            ("vote", state.Vote), ("leaderless_ms", Ms(state.LeaderlessFor)), ("storage", state.Storage),
            ("storage_ms", Ms(state.StorageDelay)), ("database", state.HasDatabase ? 1 : 0),
            ("pause_ms", Ms(state.Pause)), ("paused_ago_ms", Ms(state.PausedAgo)),
            ("readmitted_ago_ms", Ms(state.ReadmittedAgo)), ("tree_percent", state.TreePercent),
            ("tree_refuses", state.TreeRefuses ? 1 : 0),
            .. Each("copying", state.Copying.ToBytes()),
            .. Each("diverged", state.Diverged.ToBytes()),
            .. Each("learner", state.Learners.ToBytes()),
            .. Each("voter", state.Ensemble.Quorum.Voters.ToBytes()),
            .. Each("config", EnsembleText.Of(state.Ensemble.Members, state.Ensemble.Version).Split('\n')),
            .. Each("contact", state.Contacts.Select(static contact => $"{contact.Key} {contact.Value}")),
            .. Each("warning", state.Warnings),
        ];
        return string.Concat(lines.Where(static line => line.Value is not null)
            .Select(static line => FormattableString.Invariant($"{line.Key}\t{line.Value}\n"))) + '\n';

        static long? Ms(TimeSpan? time) => (long?)time?.TotalMilliseconds;

        static IEnumerable<(string, object?)> Each<T>(string key, IEnumerable<T> values) =>
            values.Select(value => (key, (object?)value));
    }

    /// <summary>Reads the complete states in a text; any other text has none.</summary>
    public static ServerState[] Parse(string? text) =>
        [.. (text ?? "").Split("\n\n").SkipLast(1).Select(ParseOne).OfType<ServerState>()];

    private static ServerState? ParseOne(string text)
    {
        var values = text.Split('\n').Select(static line => line.Split('\t'))
            .Where(static line => line is [_, var value] && !value.Any(char.IsControl))
            .ToLookup(static line => line[0], static line => line[1]);
        if (Ids(values["server"]) is not [var id]) return null;
        // Servers without addresses have no configuration text.
        if (!EnsembleText.TryParse(string.Join('\n', values["config"]), out var ensemble))
        {
            Member[] voters = [.. Ids(values["voter"]).Select(static one => new Member(one, MemberRole.Participant))];
            ensemble = voters.Length == 0 ? Ensemble.Unknown : new Ensemble(voters);
        }
        var contacts =
            from line in values["contact"]
            let words = line.Split(' ')
            from server in Ids(words.Take(1))
            select KeyValuePair.Create(server, Name<Contact>(words.Skip(1)));
        return new ServerState(id, ensemble)
        {
            Phase = Name<ServerPhase>(values["phase"]),
            Leader = Ids(values["leader"]).FirstOrDefault(),
            Epoch = (int)(Number("epoch") ?? 0),
            Vote = Name<VoteState>(values["vote"]),
            LeaderlessFor = Time("leaderless_ms") ?? default,
            Learners = new ServerSet(Ids(values["learner"])),
            Copying = new ServerSet(Ids(values["copying"])),
            Diverged = new ServerSet(Ids(values["diverged"])),
            TreePercent = (int)(Number("tree_percent") ?? 0),
            TreeRefuses = Number("tree_refuses") == 1,
            Contacts = ImmutableDictionary<int, Contact>.Empty.SetItems(contacts),
            Storage = Name<StorageFault>(values["storage"]),
            StorageDelay = Time("storage_ms") ?? default,
            HasDatabase = Number("database") == 1,
            Warnings = [.. values["warning"]],
            Pause = Time("pause_ms") ?? default,
            PausedAgo = Time("paused_ago_ms"),
            ReadmittedAgo = Time("readmitted_ago_ms"),
        };

        long? Number(string key) =>
            long.TryParse(values[key].FirstOrDefault(), CultureInfo.InvariantCulture, out var number) ? number : null;

        TimeSpan? Time(string key) =>
            Number(key) is { } ms ? TimeSpan.FromMilliseconds(Math.Clamp(ms, 0, 1L << 40)) : null;
    }

    private static int[] Ids(IEnumerable<string> texts) =>
    [
        .. texts.Select(static text => EnsembleText.TryParseNumber(text, 1, ServerSet.Greatest, out var id) ? id : 0)
            .Except([0]),
    ];

    private static T Name<T>(IEnumerable<string> texts) where T : struct, Enum =>
        Enum.TryParse(texts.FirstOrDefault(), out T value) && Enum.IsDefined(value) ? value : default;
}
