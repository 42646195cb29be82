using System.CommandLine;
using System.Text.Json.Nodes;
using Akka.Zab.Hosting;
using Akka.Zab.Offline;
using Akka.Zab.Server.Cli.Output;
using Akka.Zab.Tree;

namespace Akka.Zab.Server.Cli.Backups;

/// <summary><c>zab verify</c>.</summary>
internal static class VerifyCommand
{
    public static Command Create()
    {
        var source = new Argument<string>("SOURCE") { Description = RestoreCommand.SourceDescription };
        var json = JsonOutput.Option();
        var command = new Command(
            "verify",
            "Checks a backup, and prints its zxid, time, size and number of znodes. For a folder, prints the ranges that can be restored. "
            + "Needs no server.\nExample: zab verify zab.backup") { source, json };
        command.SetAction(parsed =>
        {
            var path = parsed.GetRequiredValue(source);
            if (Directory.Exists(path))
                Print(path, Check(progress => BackupFolderCheck.Run(BackupFolder.Open(path), progress)), parsed.GetValue(json));
            else
                Print(path, "Verified", Check(progress => BackupSource.Verify(path, progress)), parsed.GetValue(json));
        });
        return command;
    }

    /// <summary>Runs a check with a progress line.</summary>
    /// <exception cref="RefusedException">The backup is missing or damaged.</exception>
    public static T Check<T>(Func<Action<long>, T> check, CancellationToken stop = default)
    {
        using var line = new ProgressLine();
        try
        {
            return check(bytes =>
            {
                stop.ThrowIfCancellationRequested();
                line.Report($"Verifying: {bytes >> 20} MiB");
            });
        }
        catch (BackupException e)
        {
            throw new RefusedException(e.Message);
        }
    }

    public static void Print(string path, string outcome, BackupSummary backup, bool asJson)
    {
        var time = backup.Time is { } taken ? Utc(taken) : null;
        if (asJson)
        {
            JsonOutput.Print(new JsonObject
            {
                ["file"] = path,
                ["format"] = backup.Version,
                ["zxid"] = Zxid.Text(backup.Zxid),
                ["time"] = time,
                ["bytes"] = backup.Bytes,
                ["znodes"] = backup.Znodes,
            });
            return;
        }
        Console.WriteLine($"""
            {outcome} {path}
            zxid    {Zxid.Text(backup.Zxid)}
            time    {time ?? $"not recorded in format version {backup.Version}"}
            size    {backup.Bytes} bytes
            znodes  {backup.Znodes}
            """);
    }

    public static JsonNode ToJson(RestorableRange range) => new JsonObject
    {
        ["folder"] = range.Folder,
        ["firstZxid"] = Zxid.Text(range.FirstZxid),
        ["firstTime"] = Utc(range.FirstTime),
        ["lastZxid"] = Zxid.Text(range.LastZxid),
        ["lastTime"] = Utc(range.LastTime),
    };

    static void Print(string path, BackupFolderInfo folder, bool asJson)
    {
        if (asJson)
        {
            JsonOutput.Print(new JsonObject
            {
                ["folder"] = path,
                ["ranges"] = new JsonArray([.. folder.Ranges.Select(ToJson)]),
                ["damage"] = new JsonArray([.. folder.Damage.Select(fault => JsonValue.Create(fault))]),
            });
        }
        else if (folder.Ranges.Count == 0)
        {
            Console.WriteLine($"Nothing in {path} can be restored.");
        }
        else
        {
            if (folder.Damage.Count == 0) Console.WriteLine($"Verified {path}");
            Console.WriteLine($"These ranges can be restored (times in UTC):{BackupFolder.Describe(folder.Ranges, TimeSpan.Zero)}");
        }
        if (folder.Damage.Count > 0) throw new RefusedException($"{path} is damaged:\n  {string.Join("\n  ", folder.Damage)}");
    }

    static string Utc(DateTimeOffset time) => BackupFolder.Text(time, TimeSpan.Zero);
}
