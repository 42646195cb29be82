using System.CommandLine;
using System.Text.Json.Nodes;
using Akka.Zab.Client;
using Akka.Zab.Offline;
using Akka.Zab.Server.Cli.History;
using Akka.Zab.Server.Cli.Output;
using Akka.Zab.Tree;

namespace Akka.Zab.Server.Cli.Backups;

/// <summary><c>zab restore</c>.</summary>
internal sealed class RestoreCommand
{
    private const string Details = """
        It needs memory for the tree. It uses the scheduled backups of any server that has the point; give the
        subfolder server-ID to choose one. It avoids a damaged file if others lead to the same zxid.

        A time after the last recorded write gives the latest point, with a warning. A restore of the latest point
        also warns if the server later ran outside the quorum, if another server's subfolder has later writes, or if
        only one server's backups are there and they end over five minutes ago. A server's record of being in the
        quorum lags by up to two minutes.

        If the data's epoch is up to 10 ahead of the clock's, 2 epochs are skipped. If it is further ahead, the
        command skips 10,000 and warns. The option --epoch-jump counts from the data's last epoch. A jump to more
        than about 8 million above the clock's epoch is refused.

        JSON: source, at, zxid, time, zone, znodes, ephemerals, sessions, firstEpoch, warnings.
        """;

    private const string SourceDescription =
        "File from 'zab backup' or /commands/snapshot, folder of scheduled backups, or a stopped server's history folder.";

    private readonly Argument<string> _source = new("SOURCE") { Description = SourceDescription };

    private readonly Option<string?> _at = new("--at")
    {
        Description = "The point to restore from a folder: a time such as 10m, 14:05 or 2026-12-27T14:05:00Z, or a zxid. "
            + "Times without an offset are local. Default: the latest point.",
        HelpName = "TIME|ZXID",
    };

    private readonly Option<bool> _json = JsonOutput.Option();
    private readonly JumpOptions _jump = new();
    private readonly StoppedServer _server = new();

    public static Command Create()
    {
        var restore = new RestoreCommand();
        var command = restore._server.Command(
            "restore",
            "Restores an ensemble from a backup, into the empty data folder of one of its servers. "
            + $"{StoppedServer.Effects} {StoppedServer.Precondition}\n"
            + "Example: zab restore --at 10m /var/backups/zab --config zab.conf",
            Details,
            [restore._at, .. restore._jump.Options, restore._json]);
        command.Arguments.Add(restore._source);
        command.SetAction((parsed, _) => restore.RunAsync(parsed));
        return command;
    }

    private async Task RunAsync(ParseResult parsed)
    {
        var (path, at, asJson) = (parsed.GetRequiredValue(_source), Point(parsed.GetValue(_at)), parsed.GetValue(_json));
        using var signals = new StopSignals();
        LoadedBackup backup = null!;
        var skipped = 0;
        try
        {
            await StoppedServer.ChangeAsync(
                _server.Plan(parsed),
                _ => backup = Load(path, at),
                async (stored, settings) =>
                {
                    if (!asJson) StoppedServer.Describe(stored, settings);
                    if (stored.History.LastZxid == 0 && SingleServerWarning(backup.Tree, settings) is { } warning)
                    {
                        SourceCommand.Warn([warning]);
                        backup = backup with { Warnings = [.. backup.Warnings, warning] };
                    }
                    using var line = new ProgressLine();
                    stored.Progress = bytes => line.Report($"Writing: {bytes >> 20} MiB");
                    skipped = await stored.RestoreAsync(backup.Tree, _jump.Read(parsed), signals.Token);
                },
                installs: true);
        }
        catch (OperationCanceledException)
        {
            throw new RefusedException("The restore was interrupted. Run it again, on an empty data folder.");
        }

        // Times are shown with the offset in which the point was given.
        var offset = at?.Time?.Offset ?? TimeZoneInfo.Local.GetUtcOffset(backup.Time ?? DateTimeOffset.UtcNow);
        if (asJson) PrintJson(backup, at, offset, skipped, _jump.Notes(parsed, skipped));
        else Print(backup, at, offset, _jump.Notes(parsed, skipped));
    }

    /// <summary>A backup from before a server was added cannot show that the server is a member.</summary>
    private static string? SingleServerWarning(ZnodeTree tree, ZabSettings settings) =>
        settings is { Reconfigurable: true, Members.Count: 1 }
        && Protocol.Membership.Recorded(tree) is { Members.Count: > 1 and var count }
            ? $"the backup is of {count} servers, but the settings name only this one, which becomes an ensemble of "
                + "its own. If it is a member of a running ensemble, empty its data folder and set akka.zab.join."
            : null;

    private static HistoryPoint? Point(string? text) =>
        text is null ? null
        : HistoryPoint.TryParse(text, DateTimeOffset.UtcNow, TimeZoneInfo.Local, out var point, out var error) ? point
        : throw new RefusedException($"--at: {error}", ExitCode.Usage);

    private static LoadedBackup Load(string path, HistoryPoint? at)
    {
        const string hint = "To continue with all its data, put it in place and run 'zab begin'. "
            + "To restore the latest point of its history, name its folder 'history'. For an earlier one, add --at.";
        var backup = SourceCommand.TreeAt(path, at, hint);
        StoppedServer.RequireWorkingMemory();
        SourceCommand.Warn(backup.Warnings);
        return backup;
    }

    private static void Print(LoadedBackup backup, HistoryPoint? at, TimeSpan offset, IEnumerable<JumpNote> notes)
    {
        var tree = backup.Tree;
        Console.WriteLine(
            $"Restored {tree.Count} znodes, as of transaction {Zxid.Text(tree.LastZxid)}. When the ensemble starts, "
            + $"it ends the snapshot's {HistoryPrint.Count(tree.SessionCount, "session")} "
            + $"and deletes its {HistoryPrint.Count(tree.EphemeralCount, "ephemeral znode")}.");
        Console.WriteLine($"source   {backup.Source}");
        if (at?.Time is { } asked) Console.WriteLine($"asked    {BackupFolder.Text(asked, offset)}");
        if (backup.Time is { } time) Console.WriteLine($"reached  {BackupFolder.Text(time, offset)}\nzone     {Zone(time, offset)}");
        foreach (var note in notes) Console.WriteLine(note);
        Console.WriteLine("Now start all servers, the others with empty data folders.");
    }

    private static void PrintJson(
        LoadedBackup backup, HistoryPoint? at, TimeSpan offset, int skipped, IEnumerable<JumpNote> notes)
    {
        var warnings = notes.Where(static note => note.IsWarning).Select(static note => note.Text);
        JsonOutput.Print(new JsonObject
        {
            ["source"] = backup.Source,
            ["at"] = at?.ToString(),
            ["zxid"] = Zxid.Text(backup.Tree.LastZxid),
            ["time"] = backup.Time is { } time ? BackupFolder.Text(time, offset) : null,
            ["zone"] = backup.Time is { } reached ? Zone(reached, offset) : null,
            ["znodes"] = backup.Tree.Count,
            ["ephemerals"] = backup.Tree.EphemeralCount,
            ["sessions"] = backup.Tree.SessionCount,
            ["firstEpoch"] = skipped + 1,
            ["warnings"] = new JsonArray([.. backup.Warnings.Concat(warnings).Select(warning => JsonValue.Create(warning))]),
        });
    }

    /// <summary>Names the local zone if it has this offset, and otherwise only the offset.</summary>
    private static string Zone(DateTimeOffset time, TimeSpan offset)
    {
        var utc = $"UTC{(offset < TimeSpan.Zero ? '-' : '+')}{offset:hh\\:mm}";
        return TimeZoneInfo.Local.GetUtcOffset(time) == offset ? $"{TimeZoneInfo.Local.Id} ({utc})" : utc;
    }
}
