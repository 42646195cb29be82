using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using Akka.Zab.Admin.Security;
using Akka.Zab.Client;
using Akka.Zab.Protocol;
using Akka.Zab.ZooKeeper.Connections;
using Akka.Zab.ZooKeeper.Words;
using Microsoft.AspNetCore.Http;

namespace Akka.Zab.Admin.Commands;

/// <summary>The commands of ZooKeeper's AdminServer, with its names and its JSON: <c>command</c>, <c>error</c> and the results.</summary>
internal static class AdminCommands
{
    /// <summary>ZooKeeper's error text, which its clients compare.</summary>
    public const string NotServing = "This ZooKeeper instance is not currently serving requests";

    private static readonly AdminCommand[] _all =
    [
        new("configuration", ["conf", "config"], FourLetterWord.Conf, ServerAnswers.Configuration),
        new("connection_stat_reset", ["crst"], FourLetterWord.Crst, Nothing) { Resets = true },
        new("connections", ["cons"], FourLetterWord.Cons, ServerAnswers.Connections),
        new("dirs", [], FourLetterWord.Dirs, (server, json) => Lines(FourLetterWord.Dirs, server, ": ", json)),
        new("dump", [], FourLetterWord.Dump, SessionsAndWatches.Dump),
        new("environment", ["env", "envi"], FourLetterWord.Envi, AddEnvironment, false),
        new("get_trace_mask", ["gtmk"], FourLetterWord.Gtmk, Nothing, false),
        new("hash", [], FourLetterWord.Hash, ServerAnswers.Hash),
        new("initial_configuration", ["icfg"], FourLetterWord.Conf, ServerAnswers.InitialConfiguration),
        new("is_read_only", ["isro"], FourLetterWord.Isro, (server, json) => json["read_only"] = server.Peer.ReadOnly),
        new("last_snapshot", ["lsnp"], FourLetterWord.Dirs, ServerAnswers.LastSnapshot),
        new("leader", ["lead"], FourLetterWord.Isro, ServerAnswers.Leader),
        new("monitor", ["mntr"], FourLetterWord.Mntr, (server, json) => Lines(FourLetterWord.Mntr, server, "\t", json)),
        new("observer_connection_stat_reset", ["orst"], FourLetterWord.Isro, Nothing) { Resets = true },
        new("observers", ["obsr"], FourLetterWord.Isro, ServerAnswers.Observers),
        new("ruok", [], FourLetterWord.Isro, Nothing),
        new("server_stats", ["srvr"], FourLetterWord.Srvr, ServerAnswers.Stats),
        new("set_trace_mask", ["stmk"], FourLetterWord.Stmk, Nothing, false),
        new("stat_reset", ["srst"], FourLetterWord.Srst, Nothing) { Resets = true },
        new("stats", ["stat"], FourLetterWord.Stat, (server, json) =>
        {
            ServerAnswers.Stats(server, json);
            ServerAnswers.Connections(server, json);
        }),
        new("system_properties", ["sysp"], FourLetterWord.Isro, ServerAnswers.SystemProperties, false),
        new("voting_view", [], FourLetterWord.Isro, ServerAnswers.VotingView),
        new("watch_summary", ["wchs"], FourLetterWord.Wchs, SessionsAndWatches.Summary),
        new("watches", ["wchc"], FourLetterWord.Wchc, SessionsAndWatches.BySession),
        new("watches_by_path", ["wchp"], FourLetterWord.Wchp, SessionsAndWatches.ByPath),
        new("zabstate", [], FourLetterWord.Isro, ServerAnswers.State, false),
    ];

    /// <summary>The commands by name and by alias.</summary>
    public static IReadOnlyDictionary<string, AdminCommand> ByName { get; } =
        _all.SelectMany(static command => command.Aliases.Append(command.Name).Select(name => (name, command)))
            .ToDictionary(static pair => pair.name, static pair => pair.command, StringComparer.Ordinal);

    /// <summary>The names, without the aliases.</summary>
    public static IEnumerable<string> Names => _all.Select(static command => command.Name);

    /// <summary>Runs a command.</summary>
    /// <param name="command">The command.</param>
    /// <param name="argument">Returns a query parameter's value; null if it is absent.</param>
    /// <param name="context">Supplies the server's state and metrics.</param>
    /// <param name="caller">The caller, whose permissions decide which paths the answer lists.</param>
    public static async Task<CommandAnswer> RunAsync(
        AdminCommand command, Func<string, string?> argument, PortContext context, Caller caller)
    {
        var (port, metrics) = (context.Port.Clients, context.Metrics);
        if (command.Word is FourLetterWord.Gtmk or FourLetterWord.Stmk)
            return await TraceMaskAsync(command, argument, port).ConfigureAwait(false);
        var server = await port.DescribeAsync(command.Word).ConfigureAwait(false);
        if (server is null || (command.NeedsServing && !server.AnswersWords)) return WhileNotServing(command);
        if (ListingLimit.Refusal(command.Word, server) is { } refusal)
            return CommandAnswer.Of(StatusCodes.Status507InsufficientStorage, command.Name, refusal);
        var answer = CommandAnswer.Ok(command.Name);
        var json = answer.Json;
        command.Write(server with { Viewer = caller.AsViewer(context.Member.Settings) }, json);
        if (command.Word == FourLetterWord.Mntr)
        {
            var showsNamespaces = await NamespaceMetrics.AreVisibleAsync(context.Member, caller).ConfigureAwait(false);
            await metrics.ReportAsync((metric, value) =>
            {
                if (showsNamespaces || !NamespaceMetrics.Include(metric)) json.TryAdd(metric, ServerAnswers.Number(value));
            }).ConfigureAwait(false);
        }
        if (command.Word is FourLetterWord.Srvr or FourLetterWord.Stat)
            await ServerAnswers.AddMetricsAsync(metrics, json).ConfigureAwait(false);
        return answer;
    }

    /// <summary>
    /// Liveness probes and monitoring agents rely on ZooKeeper's 200: a failure status would restart servers in an
    /// election.
    /// </summary>
    public static CommandAnswer WhileNotServing(AdminCommand command) => CommandAnswer.Of(
        command.Policy == Policies.Operate ? StatusCodes.Status503ServiceUnavailable : StatusCodes.Status200OK,
        command.Name, NotServing);

    /// <summary>Runs <c>shed_connections</c>, which closes a share of the connections. Their clients keep their sessions.</summary>
    /// <param name="body">The request body, such as <c>{"percentage": 10}</c>.</param>
    /// <param name="port">The client port.</param>
    public static CommandAnswer Shed(string body, ClientPort port)
    {
        const string name = "shed_connections";
        // A parsed document takes many times the length of its text.
        const int maxLength = 16 << 10;
        int percentage;
        try
        {
            percentage = body.Length > maxLength ? -1 : (int?)JsonNode.Parse(body)?["percentage"] ?? -1;
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or FormatException
            or OverflowException or ArgumentException)
        {
            percentage = -1;
        }
        if (percentage is < 0 or > 100)
            return CommandAnswer.Of(StatusCodes.Status400BadRequest, name, "The body must be {\"percentage\": N} with N from 0 to 100.");
        var answer = CommandAnswer.Ok(name);
        answer.Json["percentage_requested"] = percentage;
        answer.Json["connections_shed"] = port.Shed(percentage);
        return answer;
    }

    /// <summary>
    /// ZooKeeper keeps the status 200 for an unknown command, for its existing clients. A misspelt <c>snapshot</c> gets 404,
    /// so that the error text is not saved as a backup.
    /// </summary>
    public static CommandAnswer Unknown(string name)
    {
        const string snapshot = "snapshot";
        var suggestion = name.StartsWith("snap", StringComparison.OrdinalIgnoreCase)
            ? snapshot
            : Suggestion.For(name, ByName.Keys.Append(snapshot));
        return CommandAnswer.Of(
            suggestion == snapshot ? StatusCodes.Status404NotFound : StatusCodes.Status200OK, name,
            $"Unknown command: {name}{(suggestion is null ? "" : $"; did you mean {suggestion}?")}");
    }

    private static async Task<CommandAnswer> TraceMaskAsync(
        AdminCommand command, Func<string, string?> argument, ClientPort port)
    {
        long? mask = null;
        if (command.Word == FourLetterWord.Stmk)
        {
            if (!long.TryParse(argument("traceMask"), CultureInfo.InvariantCulture, out var requested))
                return CommandAnswer.Of(StatusCodes.Status400BadRequest, command.Name, "setTraceMask requires long traceMask argument");
            mask = requested;
        }
        var answer = CommandAnswer.Ok(command.Name);
        answer.Json["tracemask"] = long.Parse(
            await port.AskAsync(new WordCommand(command.Word, mask)).ConfigureAwait(false), CultureInfo.InvariantCulture);
        return answer;
    }

    private static void Nothing(ServerSnapshot server, JsonObject json)
    {
    }

    private static void AddEnvironment(ServerSnapshot server, JsonObject json) =>
        AddTexts(EnvironmentAnswer.Text, json);

    /// <summary>Adds lines of <c>NAME=VALUE</c> as text, because a host's name can look like a number.</summary>
    internal static void AddTexts(string lines, JsonObject json)
    {
        foreach (var line in lines.Split('\n'))
            if (line.Split('=', 2) is [var name, { Length: > 0 } value]) json[name] = value;
    }

    /// <summary>Converts the lines of a four-letter word's reply to JSON properties, with numeric values as numbers.</summary>
    private static void Lines(FourLetterWord word, ServerSnapshot server, string between, JsonObject json)
    {
        foreach (var line in WordAnswers.Answer(word, server).Split('\n'))
        {
            if (line.Split(between, 2) is not [var name, var value] || value.Length == 0) continue;
            if (name.StartsWith("zk_", StringComparison.Ordinal)) name = name[3..];
            json[name] = long.TryParse(value, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var whole) ? whole
                : double.TryParse(value, NumberStyles.Float, CultureInfo.InvariantCulture, out var real) ? real
                : value;
        }
    }
}
