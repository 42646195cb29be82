using System.CommandLine;
using System.Text.Json.Nodes;
using Akka.Zab.Client.Subtrees;
using Akka.Zab.Server.Cli.Output;

namespace Akka.Zab.Server.Cli.Subtrees;

/// <summary><c>zab export</c>.</summary>
internal static class ExportCommand
{
    public static Command Create()
    {
        var session = new EnsembleSession();
        var path = new Argument<string>("path") { Description = "The root of the subtree, such as /config." };
        var output = new Option<string?>("--output", "-o") { Description = "Write to this file instead of standard output.", HelpName = "file" };
        var from = new Option<string?>("--from") { Description = "Read a backup file instead of a running ensemble.", HelpName = "backup" };
        var masked = new Option<bool>("--allow-masked-acls")
        {
            Description = "Accept digest ids that are masked for lack of ADMIN permission. The result cannot be imported.",
        };
        var json = JsonOutput.Option();
        var command = new Command(
            "export",
            "Writes a subtree as JSON, with its data and ACLs. From a running ensemble, this is not one consistent state. "
            + "Example: zab export /config -o config.json") { path, output, from, masked, json };
        foreach (var option in session.Options) command.Options.Add(option);

        command.SetAction(async (parsed, stop) =>
        {
            var (root, file, backup) = (parsed.GetRequiredValue(path), parsed.GetValue(output), parsed.GetValue(from));
            if (file is not null && (file.Length == 0 || Directory.Exists(file)))
                throw new RefusedException($"--output needs a file name, and \"{file}\" is not one.");
            if (file is not null && backup is { Length: > 0 } && Path.GetFullPath(file) == Path.GetFullPath(backup))
                throw new RefusedException("--output would replace the backup. Choose another file.", ExitCode.Usage);

            SubtreeExport export = null!;
            using (var line = new ProgressLine())
            {
                var progress = new CountProgress(line, "Znodes read");
                if (backup is not null) export = BackupSubtree.Read(backup, root, progress);
                else await session.RunAsync(
                    parsed, async client => export = await SubtreeExport.ReadAsync(client, root, parsed.GetValue(masked), progress, stop),
                    stop, Timeout.InfiniteTimeSpan);
            }
            if (file is null)
            {
                await using var standardOutput = Console.OpenStandardOutput();
                await export.SaveAsync(standardOutput, stop);
                return ExitCode.Ok;
            }

            await SaveAsync(export, file, stop);
            var count = export.Znodes.Count;
            if (parsed.GetValue(json))
            {
                JsonOutput.Print(new JsonObject { ["file"] = file, ["root"] = root, ["znodes"] = count, ["consistent"] = backup is not null });
                return ExitCode.Ok;
            }
            Console.WriteLine($"Exported {count} {(count == 1 ? "znode" : "znodes")} to {file}.");
            if (backup is null)
                Console.WriteLine("Writes during the export may be partly included, and container and TTL types are unknown. Use --from BACKUP for an exact copy.");
            return ExitCode.Ok;
        });
        return command;
    }

    /// <summary>Replaces the file only by a complete one. Only its owner may read it, because it bypasses the ACLs.</summary>
    static async Task SaveAsync(SubtreeExport export, string file, CancellationToken stop)
    {
        // A rename would replace a device, such as /dev/stdout, instead of writing to it.
        if (Path.GetFullPath(file).StartsWith("/dev/", StringComparison.Ordinal) && !Path.GetFullPath(file).StartsWith("/dev/shm/", StringComparison.Ordinal))
            throw new RefusedException($"--output needs a regular file, not {file}. Omit it to write to standard output.");
        var partial = $"{file}.{Guid.NewGuid():N}.part";
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows()) options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        try
        {
            await using (var stream = new FileStream(partial, options))
            {
                await export.SaveAsync(stream, stop);
                stream.Flush(flushToDisk: true);
            }
            File.Move(partial, file, overwrite: true);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            var cause = e is DirectoryNotFoundException ? "Its folder does not exist." : e.Message;
            throw new RefusedException($"{file} cannot be written: {cause}");
        }
        finally
        {
            if (File.Exists(partial)) File.Delete(partial);
        }
    }
}
