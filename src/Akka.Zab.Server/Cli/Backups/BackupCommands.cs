using System.CommandLine;
using System.Globalization;
using System.Runtime.InteropServices;
using System.Text.Json.Nodes;
using Akka.Zab.Client;
using Akka.Zab.Server.Cli.Output;
using Akka.Zab.Tree;

namespace Akka.Zab.Server.Cli.Backups;

/// <summary><c>zab backup</c> and <c>zab verify</c>.</summary>
internal static class BackupCommands
{
    public static Command Backup()
    {
        var session = new EnsembleSession();
        var file = new Argument<string>("FILE") { Description = "File to write. An existing one is replaced only by a complete, verified backup." };
        var json = JsonOutput.Option();
        var command = new Command(
            "backup",
            "Saves one consistent state of a running ensemble to a file. Needs the superuser.\n"
            + "Example: zab backup zab.backup --auth super:PASSWORD") { file, json };
        foreach (var option in session.Options) command.Options.Add(option);
        command.SetAction(async (parsed, _) =>
        {
            var path = parsed.GetRequiredValue(file);
            Print(path, "Saved and verified", await SaveAsync(session, parsed, path), parsed.GetValue(json));
        });
        return command;
    }

    public static Command Verify()
    {
        var file = new Argument<string>("FILE") { Description = "File from 'zab backup', or from /commands/snapshot." };
        var json = JsonOutput.Option();
        var command = new Command(
            "verify",
            "Checks a backup, and prints its zxid, time, size and number of znodes. Needs no server.\n"
            + "Example: zab verify zab.backup") { file, json };
        command.SetAction(parsed =>
        {
            var path = parsed.GetRequiredValue(file);
            Print(path, "Verified", Verify(path), parsed.GetValue(json));
        });
        return command;
    }

    static BackupSummary Verify(string path)
    {
        if (Directory.Exists(path)) throw new RefusedException($"{path} is a folder, not a backup file.");
        if (!File.Exists(path)) throw new RefusedException($"The file {path} does not exist.");
        try
        {
            using var file = File.OpenRead(path);
            return Verify(file, CancellationToken.None);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            throw new RefusedException($"{path}: {e.Message}");
        }
    }

    static BackupSummary Verify(Stream file, CancellationToken stop)
    {
        using var line = new ProgressLine();
        return SnapshotFile.Verify(file, bytes =>
        {
            stop.ThrowIfCancellationRequested();
            line.Report($"Verifying: {bytes >> 20} MiB");
        });
    }

    static async Task<BackupSummary> SaveAsync(EnsembleSession session, ParseResult parsed, string path)
    {
        // Signals cancel the backup instead of ending the process, so that the temporary file is deleted.
        using var stop = new CancellationTokenSource();
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Cancel);
        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Cancel);
        using var hangUp = PosixSignalRegistration.Create(PosixSignal.SIGHUP, Cancel);
        try
        {
            using var target = new BackupTarget(path);
            await session.RunAsync(parsed, client => DownloadAsync(client, target.Temporary, stop.Token), stop.Token, Timeout.InfiniteTimeSpan);
            target.Temporary.Flush(flushToDisk: true);
            target.Temporary.Position = 0;
            var summary = Verify(target.Temporary, stop.Token);
            target.Commit();
            return summary;
        }
        catch (OperationCanceledException)
        {
            throw new RefusedException($"The backup was interrupted. {path} was not changed.");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            throw new RefusedException($"The backup failed, and {path} was not changed. {Refusals.Sentence(e)}");
        }

        void Cancel(PosixSignalContext signal)
        {
            signal.Cancel = true;
            stop.Cancel();
        }
    }

    static async Task DownloadAsync(ZabClient client, Stream file, CancellationToken stop)
    {
        using var line = new ProgressLine();
        // The timeout applies to each piece, because a large backup may take any time.
        using var stalled = CancellationTokenSource.CreateLinkedTokenSource(stop);
        stalled.CancelAfter(EnsembleSession.DefaultTimeout);
        var progress = new InlineProgress(bytes =>
        {
            stalled.CancelAfter(EnsembleSession.DefaultTimeout);
            line.Report($"Downloading: {bytes >> 20} MiB");
        });
        try
        {
            await client.BackupAsync(file, progress, stalled.Token);
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            throw new TimeoutException();
        }
        catch (NoAuthException e)
        {
            throw new RefusedException($"{e.Message} Log in with --auth super:PASSWORD, or with --sasl, and check the password.");
        }
    }

    static void Print(string path, string outcome, BackupSummary backup, bool asJson)
    {
        var zxid = $"0x{backup.Zxid:x}";
        var time = backup.Time?.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);
        if (asJson)
        {
            JsonOutput.Print(new JsonObject
            {
                ["file"] = path,
                ["format"] = backup.Version,
                ["zxid"] = zxid,
                ["time"] = time,
                ["bytes"] = backup.Bytes,
                ["znodes"] = backup.Znodes,
            });
            return;
        }
        Console.WriteLine($"""
            {outcome} {path}
            zxid    {zxid}
            time    {time ?? $"not recorded in format version {backup.Version}"}
            size    {backup.Bytes} bytes
            znodes  {backup.Znodes}
            """);
    }

    /// <summary>Reports on the caller's thread; <see cref="Progress{T}"/> could report after the download has ended.</summary>
    sealed class InlineProgress(Action<long> report) : IProgress<long>
    {
        public void Report(long value) => report(value);
    }
}
