using System.CommandLine;
using System.Text.Json.Nodes;
using Akka.Zab.Client.Subtrees;
using Akka.Zab.Server.Cli.Backups;
using Akka.Zab.Server.Cli.History;
using Akka.Zab.Server.Cli.Output;
using Akka.Zab.Server.Host;

namespace Akka.Zab.Server.Cli.Subtrees;

/// <summary><c>zab export</c>.</summary>
internal static class ExportCommand
{
    private const string Details = """
        It needs READ permission on every znode, and ADMIN on those with a digest ACL. An existing file must be
        empty or an export, and is replaced only by a complete export. With --output, --json applies to the summary.

        A large subtree is kept in TMPDIR. With --from, the whole backup is loaded into memory. A container that
        stays because of its written data is exported as persistent.
        """;

    public static Command Create()
    {
        var session = new EnsembleSession();
        var path = new Argument<string>("path") { Description = "The root of the subtree, such as /config." };
        var output = new Option<string?>("--output", "-o")
        {
            Description = "Write to this file instead of standard output.",
            HelpName = "file",
        };
        var from = new Option<string?>("--from")
        {
            Description = "Read a backup file, a folder of scheduled backups or a history folder instead of a running "
                + "ensemble. The path is then the full one, whatever chroot --servers has.",
            HelpName = "backup",
        };
        var at = PointOptions.Option("--at", "With --from FOLDER, the point to export instead of the latest.");
        var masked = new Option<bool>("--allow-masked-acls")
        {
            Description = "Accept digest ids that are masked for lack of ADMIN permission. The result cannot be imported.",
        };
        var json = JsonOutput.Option();
        var command = new DetailedCommand(
            "export",
            "Writes a subtree as JSON, with its data, ACLs and znode types. Example: zab export /config -o config.json",
            Details) { path, output, from, at, masked, json };
        foreach (var option in session.Options) command.Options.Add(option);

        command.SetAction(async (parsed, stop) =>
        {
            var (root, file, backup) = (parsed.GetRequiredValue(path), parsed.GetValue(output), parsed.GetValue(from));
            if (backup is null && parsed.GetValue(at) is not null)
            {
                throw new RefusedException(
                    "--at needs --from, with a folder of scheduled backups or a server's history folder.",
                    ExitCode.Usage);
            }
            if (backup is not null && IgnoredChroot.Warning(session.Servers(parsed), root) is { } warning)
                SourceCommand.Warn([warning]);
            // A wrong file name is reported before the long read.
            if (file is not null) await WriteAsync(file, static _ => Task.CompletedTask);

            SubtreeExport export = null!;
            using (var line = new ProgressLine())
            {
                var progress = new CountProgress(line, "Znodes read");
                if (backup is not null) export = await BackupSubtree.ReadAsync(backup, parsed.GetValue(at), root, line);
                else await session.RunAsync(
                    parsed, async client => export = await SubtreeExport.ReadAsync(client, root, parsed.GetValue(masked), progress, stop),
                    stop, Timeout.InfiniteTimeSpan);
            }
            using var _ = export;
            if (export.IsWalked)
            {
                await Console.Error.WriteLineAsync(
                    "The server has no history, so writes during the export may be partly included, and container and "
                    + "TTL types are unknown.");
            }
            if (file is null)
            {
                await using var standardOutput = StandardStreams.OpenOutput();
                await export.SaveAsync(standardOutput, stop);
                return ExitCode.Ok;
            }

            await WriteAsync(file, async target =>
            {
                // A signal cancels the write instead of ending the process, so that the temporary file is deleted.
                using var signal = new StopSignals();
                using var line = new ProgressLine();
                using var ticks = line.Keep("Writing the file");
                await export.SaveAsync(target.Temporary, signal.Token);
                DurableFiles.Sync(target.Temporary);
                target.Commit();
            });
            var count = export.Znodes.Count;
            if (parsed.GetValue(json))
            {
                JsonOutput.Print(
                    new JsonObject
                    {
                        ["file"] = file,
                        ["root"] = root,
                        ["znodes"] = count,
                        ["consistent"] = !export.IsWalked,
                    });
                return ExitCode.Ok;
            }
            Console.WriteLine($"Exported {count} {(count == 1 ? "znode" : "znodes")} to {file}.");
            return ExitCode.Ok;
        });
        return command;
    }

    private static async Task WriteAsync(string file, Func<BackupTarget, Task> write)
    {
        try
        {
            using var target = new BackupTarget(file, "export.json");
            OutputFile.VerifyExport(file);
            await write(target);
        }
        catch (OperationCanceledException)
        {
            throw new RefusedException($"The export was interrupted. {file} was not changed.");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new RefusedException($"{file} cannot be written: {e.Message}");
        }
    }
}
