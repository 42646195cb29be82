using Akka.Zab.Client;
using Akka.Zab.Offline;
using Akka.Zab.Server.Cli.Output;
using Akka.Zab.Tree;

namespace Akka.Zab.Server.Cli.Backups;

/// <summary>The progress line, signals and messages of the commands that read a <see cref="StoredSource"/>.</summary>
internal static class SourceCommand
{
    /// <summary>Reads a source.</summary>
    /// <param name="path">The source.</param>
    /// <param name="read">Runs with a progress line.</param>
    /// <param name="print">Runs when that line is erased, while the source is still open.</param>
    /// <exception cref="RefusedException">The source cannot be read, or the command was interrupted.</exception>
    public static T Read<T>(string path, Func<StoredSource, T> read, Action<T>? print = null)
    {
        // A signal cancels the work instead of ending the process, so that the copy of the databases is deleted.
        using var signals = new StopSignals();
        using var line = new ProgressLine();
        try
        {
            using var source = StoredSource.Open(path, line.Report, signals.Token);
            var result = read(source);
            signals.Token.ThrowIfCancellationRequested();
            line.Dispose();
            print?.Invoke(result);
            return result;
        }
        catch (BackupException e)
        {
            throw new RefusedException(e.Message);
        }
        catch (OperationCanceledException)
        {
            throw new RefusedException("The command was interrupted. Nothing was changed.");
        }
        catch (OutOfMemoryException)
        {
            throw StoppedServer.TooLarge();
        }
    }

    /// <summary>Reads a source with a function that returns how to print the result.</summary>
    public static void Run(string path, Func<StoredSource, Action> read) => Read(path, read, static print => print());

    /// <summary>Reads a state, but not the end of a data folder's history, which may lack the last writes.</summary>
    /// <param name="path">The source.</param>
    /// <param name="at">The point; null for the latest.</param>
    /// <param name="hint">What to do with a data folder instead.</param>
    public static LoadedBackup TreeAt(string path, HistoryPoint? at, string hint) => Read(
        path,
        source => at is null && source.HasJournal
            ? throw new RefusedException($"{path} is a data folder. {hint}")
            : source.TreeAt(at));

    public static void Warn(IEnumerable<string> warnings)
    {
        foreach (var warning in warnings) Console.Error.WriteLine($"warning: {warning}");
    }

    /// <summary>Prints the warnings, and which state of a folder was read, on standard error.</summary>
    public static void Describe(LoadedBackup backup, HistoryPoint? at)
    {
        Warn(backup.Warnings);
        if (!Directory.Exists(backup.Source)) return;
        var asked = at?.Time is { } time ? $" for {BackupFolder.Text(time, time.Offset)}" : "";
        var zxid = Zxid.Text(backup.Tree.LastZxid);
        Console.Error.WriteLine($"note: read the tree as of {zxid}{asked} from {backup.Source}.");
    }
}
