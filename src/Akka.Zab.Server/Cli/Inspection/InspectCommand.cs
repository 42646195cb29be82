using System.Buffers;
using System.CommandLine;
using System.Text;
using System.Text.Json;
using Akka.Configuration;
using Akka.Zab.Admin.Znodes;
using Akka.Zab.Archive;
using Akka.Zab.Client;
using Akka.Zab.Hosting;
using Akka.Zab.Server.Cli.Backups;
using Akka.Zab.Server.Cli.History;
using Akka.Zab.Server.Cli.Output;
using Akka.Zab.Server.Cli.Znodes;
using Akka.Zab.Tree;

namespace Akka.Zab.Server.Cli.Inspection;

/// <summary><c>zab inspect</c>: reads a stopped server's data folder or a backup without changing it.</summary>
internal static class InspectCommand
{
    sealed record Request(string Source, bool Transactions, string? List, string? Get, HistoryPoint? At, bool Json);

    public static Command Create()
    {
        var source = new Argument<string>("SOURCE") { Description = "The data folder of a stopped server, a backup file, a folder of scheduled backups, or a history folder." };
        var transactions = new Option<bool>("--transactions") { Description = "Print the transactions, one per line." };
        var list = new Option<string?>("--ls") { Description = "List the children of a znode.", HelpName = "path" };
        var get = new Option<string?>("--get") { Description = "Print the data of a znode.", HelpName = "path" };
        var at = PointOptions.Option("--at", "With --ls or --get, read this point from the history or the scheduled backups.");
        var json = JsonOutput.Option();
        var command = new Command(
            "inspect", "Reads a stopped server's data folder or a backup without changing it. Example: zab inspect /var/lib/zab --ls /config")
        {
            source, transactions, list, get, at, json,
        };
        command.SetAction(parsed => Run(new Request(
            parsed.GetRequiredValue(source), parsed.GetValue(transactions), parsed.GetValue(list), parsed.GetValue(get), parsed.GetValue(at),
            parsed.GetValue(json))));
        return command;
    }

    static int Run(Request request)
    {
        if (new[] { request.Transactions, request.List is not null, request.Get is not null }.Count(static given => given) > 1)
            throw new RefusedException("Give only one of --transactions, --ls and --get.", ExitCode.Usage);
        if ((request.List ?? request.Get) is { } path && !PathRules.IsValid(path))
            throw new RefusedException($"'{TerminalText.Escape(path)}' is not an absolute znode path, such as /config.", ExitCode.Usage);
        if (request is { At: not null, List: null, Get: null }) throw new RefusedException("--at needs --ls or --get.", ExitCode.Usage);
        try
        {
            if (!Directory.Exists(request.Source)) InspectBackup(request);
            else if (request.At is not null || InspectedArchive.IsAt(request.Source)) InspectArchive(request);
            else InspectFolder(request);
            return ExitCode.Ok;
        }
        catch (OperationCanceledException)
        {
            throw new RefusedException("Interrupted.");
        }
        catch (OutOfMemoryException)
        {
            throw new RefusedException("The tree does not fit in the memory of this process. Raise its memory limit or DOTNET_GCHeapHardLimit.");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException or UnverifiableException
            or BackupException or NotArchivedException or ConfigurationException or InvariantViolatedException)
        {
            throw new RefusedException($"{request.Source}: {e.Message}");
        }
    }

    static void InspectBackup(Request request)
    {
        if (!File.Exists(request.Source)) throw new RefusedException($"\"{request.Source}\" does not exist.");
        if (Path.GetFileName(request.Source) is "journal.db" or "snapshots.db")
            throw new RefusedException($"{request.Source} is only a part of a server's data. Give the folder that contains it.");
        if (request.Transactions) throw new RefusedException("A backup has a tree, but no transactions. --transactions needs a folder.");
        var backup = BackupLoader.Load(request.Source, request.At);
        if ((request.List ?? request.Get) is { } path) PrintZnode(request, backup.Tree, path);
        else Print(request, InspectionSummary.OfBackup(backup));
    }

    static void InspectArchive(Request request)
    {
        if ((request.List ?? request.Get) is { } path)
        {
            PrintZnode(request, BackupLoader.Load(request.Source, request.At).Tree, path);
        }
        else if (request.Transactions)
        {
            var batches = InspectedArchive.Batches(request.Source, static note => Console.Error.WriteLine($"note: {note}"));
            PrintTransactions(batches, committed: long.MaxValue, request.Json, CancellationToken.None);
        }
        else
        {
            var archive = InspectedArchive.Check(request.Source, CancellationToken.None);
            Print(request, InspectionSummary.OfArchive(archive));
            if (archive.Damage.Count > 0) throw new RefusedException($"{request.Source} is damaged. The ranges above are intact.");
        }
    }

    static void InspectFolder(Request request)
    {
        // A signal cancels the work instead of ending the process, so that the copy is deleted.
        using var signal = new StopSignals();
        using var progress = new ProgressLine();
        using var copy = FolderCopy.Of(request.Source, Report);
        var folder = new InspectedFolder(copy, Report);
        var tree = request.Transactions ? null : folder.ReadTree();
        progress.Dispose();
        var damage = folder.Damage is null ? null : $"The data in {request.Source} is damaged: {folder.Damage}.";
        if (request.Transactions)
        {
            PrintTransactions(folder.Batches(), folder.Committed, request.Json, signal.Token);
        }
        else if ((request.List ?? request.Get) is not { } path)
        {
            var history = InspectedArchive.CheckHistory(request.Source, signal.Token);
            Print(request, InspectionSummary.OfFolder(copy.ServerId, folder, tree, history));
            if (InspectionSummary.DamageOf(history) is { } fault) damage ??= $"The history is damaged, but the server's current data is intact. {fault}";
        }
        else if (tree is not null)
        {
            var exists = tree.TryGet(path, out var znode);
            if (!exists && damage is not null)
                throw new RefusedException($"{damage} The readable tree, as of {Zxid.Text(tree.LastZxid)}, has no {path}.");
            if (exists && Math.Max(znode.Stat.ModifiedZxid, znode.Stat.ChildrenZxid) > folder.Committed && damage is null)
                Console.Error.WriteLine($"note: the last change of {path} or its children is not recorded as committed.");
            PrintZnode(request, tree, path);
        }

        if (damage is not null) throw new RefusedException(damage);

        void Report(string text)
        {
            signal.Token.ThrowIfCancellationRequested();
            progress.Report(text);
        }
    }

    static void Print(Request request, InspectionSummary summary)
    {
        if (request.Json) JsonOutput.Print(summary.Json);
        else Console.WriteLine(string.Join(Environment.NewLine, summary.Lines));
    }

    static void PrintZnode(Request request, ZnodeTree tree, string path)
    {
        if (!tree.TryGet(path, out var znode)) throw new RefusedException($"{path}: The znode does not exist as of {Zxid.Text(tree.LastZxid)}.");
        if (request.List is not null)
        {
            var names = ZnodeTree.NamesOfChildren(znode).Order(StringComparer.Ordinal);
            if (request.Json) ZnodePrint.Print(writer => ZnodeJson.Write(writer, names));
            else foreach (var name in names) Console.WriteLine(name);
            return;
        }

        // A read computes the usage that a quota's znode shows. ACLs do not bind someone who can read the files.
        var (data, stat) = tree.Read(new GetData(path)) is DataReply reply ? (reply.Data, reply.Stat) : (znode.Data, znode.Stat);
        if (request.Json) ZnodePrint.Print(writer => ZnodeJson.Write(writer, path, data, stat));
        else ReadCommands.Print(data ?? []);
    }

    static void PrintTransactions(IEnumerable<TxnBatch> batches, long committed, bool json, CancellationToken stop)
    {
        var closed = OutputReader.WatchForClose();
        using var output = new BufferedStream(Console.OpenStandardOutput(), 1 << 16);
        var line = new ArrayBufferWriter<byte>();
        using var writer = new Utf8JsonWriter(line, new JsonWriterOptions { Encoder = ZnodeJson.Encoder });
        foreach (var (txn, author) in batches.SelectMany(static batch => TxnCodec.Decode(batch).Zip(AuthorCodec.Decode(batch))).TakeWhile(_ => !closed.IsCancellationRequested))
        {
            stop.ThrowIfCancellationRequested();
            var isCommitted = txn.Header.Zxid <= committed;
            if (json)
            {
                TransactionPrint.Write(writer, txn, author, isCommitted);
                writer.Flush();
                writer.Reset();
            }
            else
            {
                Encoding.UTF8.GetBytes(TransactionPrint.Text(txn, author, isCommitted), line);
            }
            output.Write(line.WrittenSpan);
            output.WriteByte((byte)'\n');
            line.ResetWrittenCount();
        }
    }
}
