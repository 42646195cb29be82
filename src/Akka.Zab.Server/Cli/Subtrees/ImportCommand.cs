using System.CommandLine;
using Akka.Zab.Client;
using Akka.Zab.Client.Subtrees;
using Akka.Zab.Server.Cli.Output;
using Akka.Zab.Server.Cli.Znodes;
using Akka.Zab.Tree;

namespace Akka.Zab.Server.Cli.Subtrees;

/// <summary><c>zab import</c>.</summary>
internal static class ImportCommand
{
    public static Command Create()
    {
        var session = new EnsembleSession { UsesDefaultAcl = true };
        var file = new Argument<string>("file") { Description = "A file from \"zab export\", or - for standard input." };
        var to = new Option<string?>("--to") { Description = "The new path of the subtree's root. Default: its original path.", HelpName = "path" };
        var dryRun = new Option<bool>("--dry-run") { Description = "Show what would change, and change nothing." };
        var overwrite = new Option<bool>("--overwrite") { Description = "Overwrite znodes whose data or ACL differs." };
        var json = JsonOutput.Option();
        var command = new Command(
            "import",
            "Writes an exported subtree into the ensemble. It never deletes, skips ephemeral znodes, "
            + "and can be run again after an interruption. Example: zab import config.json --to /staging/config --dry-run")
        {
            file, to, dryRun, overwrite, json,
        };
        foreach (var option in session.Options) command.Options.Add(option);

        command.SetAction(async (parsed, stop) =>
        {
            using var export = await LoadAsync(parsed.GetRequiredValue(file), stop);
            return await session.RunAsync(parsed, async client =>
            {
                SubtreeImport import;
                using (var line = new ProgressLine())
                {
                    import = await SubtreeImport.PlanAsync(
                        client, export, parsed.GetValue(to), parsed.GetValue(overwrite), new CountProgress(line, "Znodes compared"), stop);
                }
                foreach (var warning in import.Warnings)
                    Console.Error.WriteLine($"zab: warning: {TerminalText.Escape(warning)}");
                var applies = !parsed.GetValue(dryRun) && import.CountOf(ImportAction.Conflict) == 0;
                if (applies) await ApplyAsync(import, stop);
                if (parsed.GetValue(json)) PrintJson(import, applies);
                else PrintText(import, applies);
                Conclude(import, parsed.GetValue(overwrite));
            }, stop, Timeout.InfiniteTimeSpan);
        });
        return command;
    }

    static async Task<SubtreeExport> LoadAsync(string file, CancellationToken stop)
    {
        if (file.Length == 0 || Directory.Exists(file)) throw new RefusedException($"\"{file}\" is not a file.");
        try
        {
            await using var stream = file == "-" ? StandardStreams.OpenInput() : File.OpenRead(file);
            using var line = new ProgressLine();
            using var ticks = line.Keep("Reading the file");
            var export = await SubtreeExport.LoadAsync(stream, stop);
            // The client library cannot check the syntax of addresses and principal names, but the server's rules can.
            if (export.Znodes.FirstOrDefault(znode => !AclRules.TryResolve(znode.Acl, Identities.None, out _)) is not { } invalid) return export;
            export.Dispose();
            throw new InvalidDataException($"{invalid.Path}: An ACL entry has an unknown scheme, or an id that is invalid in its scheme.");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            throw new RefusedException($"{(file == "-" ? "Standard input" : file)}: {e.Message}");
        }
    }

    static async Task ApplyAsync(SubtreeImport import, CancellationToken stop)
    {
        using var line = new ProgressLine();
        try
        {
            await import.ApplyAsync(new CountProgress(line, "Writes"), stop);
        }
        catch (ZabException e)
        {
            var hint = e.Error switch
            {
                ZabError.NoAuth => " Log in with --auth or --sasl.",
                ZabError.BadVersion or ZabError.NodeExists => " Another client wrote it during the import.",
                _ => "",
            };
            throw new RefusedException($"{e.Message}{hint} The import is incomplete; run it again to continue.");
        }
    }

    static void PrintText(SubtreeImport import, bool applied)
    {
        foreach (var step in Notable(import).Where(step => !applied || step.Action != ImportAction.Create))
            Console.WriteLine($"{Name(step.Action),-10} {step.Path}{(step.Reason is null ? "" : $" ({step.Reason})")}");
        var counts = Enum.GetValues<ImportAction>().Where(action => import.CountOf(action) > 0).Select(action => $"{Name(action)} {import.CountOf(action)}");
        Console.WriteLine($"{(applied ? "Done" : "Nothing was changed. Planned")}: {string.Join(", ", counts)}.");
    }

    static void PrintJson(SubtreeImport import, bool applied) => ZnodePrint.Print(json =>
    {
        json.WriteStartObject();
        json.WriteBoolean("applied", applied);
        json.WriteStartObject("counts");
        foreach (var action in Enum.GetValues<ImportAction>()) json.WriteNumber(Name(action), import.CountOf(action));
        json.WriteEndObject();
        json.WriteStartArray("znodes");
        foreach (var step in Notable(import))
        {
            json.WriteStartObject();
            json.WriteString("path", step.Path);
            json.WriteString("action", Name(step.Action));
            json.WriteString("reason", step.Reason);
            json.WriteEndObject();
            if (json.BytesPending > ushort.MaxValue) json.Flush();
        }
        json.WriteEndArray();
        json.WriteEndObject();
    });

    /// <summary>Fails unless the ensemble is known to match the file after the import.</summary>
    static void Conclude(SubtreeImport import, bool overwrite)
    {
        if (import.CountOf(ImportAction.Conflict) is > 0 and var conflicts)
        {
            var hint = overwrite ? "Ephemeral znodes are never overwritten." : "Pass --overwrite to replace data and ACLs, or choose another path with --to.";
            throw new RefusedException($"Nothing was imported, because of {conflicts} conflicting {(conflicts == 1 ? "znode" : "znodes")}. {hint}");
        }
        if (import.CountOf(ImportAction.Unreadable) > 0)
            throw new RefusedException("The unreadable znodes exist, but were neither compared nor changed. Log in with --auth or --sasl to check them.");
    }

    static IEnumerable<ImportStep> Notable(SubtreeImport import) => import.Steps.Where(step => step.Action != ImportAction.Unchanged);

    static string Name(ImportAction action) => action.ToString().ToLowerInvariant();
}
