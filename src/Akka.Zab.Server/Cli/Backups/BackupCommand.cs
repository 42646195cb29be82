using System.CommandLine;
using Akka.Zab.Client;
using Akka.Zab.Server.Cli.Output;
using Akka.Zab.Server.Host;
using Akka.Zab.Tree;

namespace Akka.Zab.Server.Cli.Backups;

/// <summary><c>zab backup</c>.</summary>
internal static class BackupCommand
{
    private const string Details = """
        A znode whose ACL has a password hash also needs ADMIN permission. The file gets mode 0600, and its folder
        needs room for both the old and the new one. An old file with a later zxid than the ensemble's is kept as
        FILE.ZXID, because the ensemble may have lost its data.

        The server keeps the saved state in memory meanwhile. It sends two backups at a time, except to the
        superuser, and can drop one that is not read for 30 s. The command fails without a leader, or if the server
        sends nothing for 15 s.

        JSON: as for 'zab verify'.
        """;

    public static Command Create()
    {
        var session = new EnsembleSession();
        var file = new Argument<string>("FILE")
        {
            Description = "File to write. An existing one must be empty or a backup, and is replaced only by a "
                + "complete, verified backup.",
        };
        var json = JsonOutput.Option();
        var command = new DetailedCommand(
            "backup",
            "Saves one consistent state of a running ensemble to a file. Needs permission to read every znode, which the superuser has.\n"
            + "Example: zab backup zab.backup --servers zab1:2181,zab2:2181",
            Details) { file, json };
        foreach (var option in session.Options) command.Options.Add(option);
        command.SetAction(async (parsed, _) =>
        {
            var path = parsed.GetRequiredValue(file);
            VerifyCommand.Print(path, "Saved and verified", await SaveAsync(session, parsed, path), parsed.GetValue(json));
        });
        return command;
    }

    private static async Task<BackupSummary> SaveAsync(EnsembleSession session, ParseResult parsed, string path)
    {
        using var stop = new StopSignals();
        try
        {
            using var target = new BackupTarget(path);
            OutputFile.VerifyBackup(path);
            await session.RunAsync(
                parsed, client => DownloadAsync(client, target.Temporary, stop.Token), stop.Token,
                Timeout.InfiniteTimeSpan);
            target.Temporary.Position = 0;
            using var line = new ProgressLine();
            var summary = SnapshotFile.Verify(target.Temporary, bytes =>
            {
                stop.Token.ThrowIfCancellationRequested();
                line.Report($"Verifying: {bytes >> 20} MiB");
            });
            if (target.KeepIfLater(summary.Zxid) is { } kept)
            {
                Console.Error.WriteLine(
                    $"warning: {path} had a later state than the ensemble, which has lost its data or is another one. "
                    + $"That backup is now {kept}.");
            }
            target.Commit();
            return summary;
        }
        catch (OperationCanceledException)
        {
            throw new RefusedException($"The backup was interrupted. {path} was not changed.");
        }
        catch (UnsyncedNameException e)
        {
            throw new RefusedException($"The backup failed: {e.Message}");
        }
        catch (Exception e)
            when (e is IOException or UnauthorizedAccessException or InvalidDataException
                or RefusedException { Code: ExitCode.Refused })
        {
            throw new RefusedException($"The backup failed, and {path} was not changed. {Refusals.Sentence(e)}");
        }
    }

    private static async Task DownloadAsync(ZabClient client, Stream file, CancellationToken stop)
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
            throw new RefusedException(
                $"{e.Message} Log in with --auth super:PASSWORD, or with --sasl, and check the password. "
                + "Or give the superuser's certificate with --cert.");
        }
    }

    /// <summary>Reports on the caller's thread; <see cref="Progress{T}"/> could report after the download has ended.</summary>
    private sealed class InlineProgress(Action<long> report) : IProgress<long>
    {
        public void Report(long value) => report(value);
    }
}
