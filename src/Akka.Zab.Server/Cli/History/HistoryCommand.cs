using System.CommandLine;
using System.Text.Json;
using Akka.Zab.Client;
using Akka.Zab.Server.Cli.Output;
using Akka.Zab.Server.Cli.Znodes;

namespace Akka.Zab.Server.Cli.History;

/// <summary><c>zab history</c>. The table goes to standard output, and the remarks on it to standard error.</summary>
internal static class HistoryCommand
{
    private const string Details = """
        The znode need not exist any more. If the history starts after --since, it lists what it has and warns. The
        operation autoDelete means that the ensemble removed a container or TTL znode. For a time that a clock
        change made ambiguous, it lists the widest period that the time can mean.

        The leader records each change of its clock above half a second, but cannot notice one during its restart.
        For example, it restarts at 12:00 with a clock that shows 13:00, and the clock is then corrected. Other
        commands then refuse the times in that hour. A step back before its first write counts as a correction.
        A history from early releases does not record every such change, so prefer zxids there.

        ZooKeeper's clients delete a subtree in many transactions. The suggested undo covers all of a session's
        deletes there, unless another of its writes or a pause of 30 s separates them. Before a last transaction
        that deletes several znodes, 2 s do. A second suggestion includes the deletes of the 15 minutes before.

        JSON: changes, more, oldest, zone, any warning, and deletions with the point undoTo.
        """;

    private const int DefaultLimit = 100;

    public static Command Create()
    {
        var recursive = new Option<bool>("--recursive", "-R") { Description = "Include the changes of all descendants." };
        var since = PointOptions.Option("--since", "Only changes after this point.");
        var until = PointOptions.Option("--until", "Only changes up to this point.", isEnd: true);
        var limit = new Option<int>("--limit")
        {
            Description = "The most changes to list; 0 for all.",
            HelpName = "N",
            DefaultValueFactory = _ => DefaultLimit,
        };
        limit.Validators.Add(result =>
        {
            if (result.Tokens is [{ Value: ['-', ..] }]) result.AddError("--limit must be 0 or more.");
        });
        var command = new ZnodeCommand(
            "history", "Lists who changed or deleted a znode, newest first, and says how to bring back what was deleted.",
            "zab history -R /config --since 1h", Details, new EnsembleSession { ReadsHistory = true });
        foreach (var option in new Option[] { recursive, since, until, limit }) command.Command.Options.Add(option);
        return command.Reads((client, request, stop) => ListAsync(
            client,
            request,
            new HistoryOptions
            {
                Recursive = request.Line.GetValue(recursive),
                Since = request.Line.GetValue(since),
                Until = PointOptions.End(request.Line, until.Name),
            },
            request.Line.GetValue(limit) is > 0 and < int.MaxValue and var most ? most : null,
            stop));
    }

    private static async Task ListAsync(
        ZabClient client, ZnodeRequest request, HistoryOptions options, int? limit, CancellationToken stop)
    {
        if (options.Since?.Time > options.Until?.Time || options.Since?.Zxid > options.Until?.Zxid)
            throw new RefusedException("--since is later than --until. Swap them.", ExitCode.Usage);
        await client.SyncAsync(stop);
        var range = await client.GetHistoryRangeAsync(stop);
        var (since, warning) = Retained(options.Since, range);
        options = options with { Since = since };
        var roots = new DeletedRoots(request.Path);
        var changes = new List<HistoryChange>();
        var (count, hasMore) = (0, false);
        await foreach (var change in HistoryPrint.WithProgressAsync(
            client.ReadHistoryAsync(request.Path, options with { Limit = limit + 1 }, stop)))
        {
            if (hasMore = count == limit) break;
            if (count++ == 0 && !request.Json) Console.WriteLine(Row("TIME", "ZXID", "OPERATION", "SESSION", "CLIENT", "IDENTITY", "PATH"));
            if (request.Json) changes.Add(change);
            else Console.WriteLine(Row(change));
            roots.Add(change);
        }

        var deletions = new List<SubtreeDeletion>();
        foreach (var root in roots.Largest)
        {
            // An undo would overwrite a znode that exists again.
            if (await client.ExistsAsync(root.Path, cancellation: stop) is not null) continue;
            var search = SubtreeDeletion.FindAsync(client, root.Path, root.Zxid, stop);
            if (await HistoryPrint.WithProgressAsync(search) is { } deletion) deletions.Add(deletion);
        }

        if (request.Json)
        {
            ZnodePrint.Print(writer => Write(writer, changes, hasMore, range.Oldest, deletions, warning, request));
            return;
        }

        if (count == 0) Console.Error.WriteLine($"No changes were found.{(options.Recursive ? "" : " -R includes those of descendants.")}");
        Console.Error.WriteLine($"Times are in {HistoryPrint.Zone(range.Newest.Time)}.");
        if (hasMore) Console.Error.WriteLine($"These are the newest {count} changes; --limit 0 lists all.");
        else if (warning is not null) Console.Error.WriteLine(warning);
        else if (options.Since is null)
            Console.Error.WriteLine($"This server's history reaches back to {HistoryPrint.Point(null, range.Oldest)}.");
        foreach (var deletion in deletions)
        {
            Console.Error.WriteLine($"{deletion.Describe()} To bring it back:");
            Console.Error.WriteLine($"  {deletion.UndoLine(request.Line)}");
            if (deletion.Warning(request.Line) is { } omission) Console.Error.WriteLine($"warning: {omission}");
        }
    }

    /// <summary>Moves a start that the history lacks to the next point that it has, with a sentence about it.</summary>
    private static (HistoryPoint? Since, string? Warning) Retained(HistoryPoint? since, HistoryRange range)
    {
        // Nothing is missing before the first transaction of an ensemble.
        if (IsBefore(range.Oldest)) return (null, range.Oldest.Zxid == 0 ? null : Warning(range.Oldest));
        foreach (var gap in range.Gaps)
        {
            if (!IsBefore(gap.Before) && IsBefore(gap.After))
                return (HistoryPoint.FromZxid(gap.After.Zxid), Warning(gap.After));
        }
        return (since, null);

        bool IsBefore(HistoryPosition position) => since?.Time < position.Time || since?.Zxid < position.Zxid;

        static string Warning(HistoryPosition start) => "This server's history is shorter than --since asks for: "
            + $"changes up to {HistoryPrint.Point(null, start)} are not listed.";
    }

    /// <summary>Formats a change. The columns have fixed widths, so that each row can be printed as it arrives.</summary>
    public static string Row(HistoryChange change) => Row(
        HistoryPrint.Time(change.Time),
        HistoryPrint.Zxid(change.Zxid),
        Name(change.Operation),
        change.SessionId == 0 ? "-" : $"0x{change.SessionId:x}",
        change.IsAuthorHidden ? "(hidden)" : TerminalText.Escape(change.Address ?? "-"),
        HistoryPrint.Identities(change),
        TerminalText.Escape(change.Path));

    private static string Row(
        string time, string zxid, string operation, string session, string address, string identity, string path) =>
        $"{time,-23}  {zxid,-12}  {operation,-14}  {session,-18}  {address,-15}  {identity,-16}  {path}";

    private static string Name(HistoryOperation operation) => HistoryPrint.Names(operation).Single();

    private static void Write(
        Utf8JsonWriter writer, List<HistoryChange> changes, bool hasMore, HistoryPosition oldest,
        List<SubtreeDeletion> deletions, string? warning, ZnodeRequest request)
    {
        writer.WriteStartObject();
        writer.WriteString("zone", TimeZoneInfo.Local.Id);
        HistoryPrint.Write(writer, "oldest", oldest);
        HistoryPrint.Write(writer, "changes", changes, change => HistoryPrint.Json.Add(writer, change));
        writer.WriteBoolean("more", hasMore);
        if (warning is not null) writer.WriteString("warning", warning);
        HistoryPrint.Write(writer, "deletions", deletions, deletion =>
        {
            HistoryPrint.Json.Add(writer, deletion.Last);
            writer.WriteNumber("znodes", deletion.Count);
            writer.WriteString("undoTo", HistoryPrint.Zxid(deletion.UndoTo));
            writer.WriteBoolean("lastValues", deletion.HasWrites);
            if (deletion.Warning(request.Line) is { } omission) writer.WriteString("warning", omission);
        });
        writer.WriteEndObject();
    }
}
