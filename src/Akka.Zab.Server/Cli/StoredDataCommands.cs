using System.CommandLine;
using Akka.Configuration;
using Akka.Zab.History;
using Akka.Zab.Hosting;
using Akka.Zab.Protocol;
using Akka.Zab.Server.Configuration;
using Akka.Zab.Tree;

namespace Akka.Zab.Server.Cli;

/// <summary>
/// <c>zab begin</c>, <c>zab rejoin</c> and <c>zab restore</c>: recovery decisions that only an operator can make. They change the
/// data of a stopped server.
/// </summary>
internal static class StoredDataCommands
{
    const string Consequences = """
        As soon as a majority of the servers is up, the ensemble continues with the latest history among them.
        Servers without a history count towards that majority. Writes that only missing or emptied servers hold are lost,
        even if they were acknowledged. All sessions end, with their ephemeral znodes and locks.
        A missing server that comes back does not start until its data folder is moved away.
        This happens even if the other servers are serving: when this one starts, it forces an election and ends every session.
        A server that only has to catch up with a running ensemble needs 'zab rejoin', or no command.
        """;

    const string BeginName = "begin";

    const string Effects = "All sessions end, fencing tokens skip ahead, and the members are taken from this server's settings.";

    /// <summary>The memory that the actor system and the database need in addition to the data.</summary>
    const long WorkingBytes = 24 << 20;

    static long HeapLimit => GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;

    public static Command Begin()
    {
        var yes = new Option<bool>("--yes") { Description = "Do not ask for confirmation." };
        var jump = new JumpOptions();
        return Create(
            BeginName,
            "Forces recovery: lets an ensemble start although servers are missing or have lost their data. Do not use it on a healthy ensemble. "
            + "Writes may be lost. " + Effects,
            (_, folder) =>
            {
                if (folder is { IsMissing: true })
                {
                    Console.WriteLine(
                        $"warning: the folder {folder.Path} did not exist. That is right for a new server; otherwise check --data and akka.zab.data-dir.");
                }
            },
            async (stored, settings, parsed, stop) =>
            {
                Console.WriteLine(Consequences);
                if (MemberChange(stored.History.Members, Wiring.Ensemble(settings)) is { } change) Console.WriteLine(change);
                if (!parsed.GetValue(yes) && !Confirms()) throw new RefusedException("Nothing was changed.");
                jump.Report(parsed, await stored.BeginAsync(jump.Read(parsed), stop));
                Console.WriteLine("Start this server now. If a majority is permanently lost, replace the lost servers with new ones that have empty data folders.");
            },
            [yes, .. jump.Options]);
    }

    public static Command Rejoin() => Create(
        "rejoin",
        "Prepares a server whose data folder was restored from an older copy. It cannot vote until it has caught up with the others.",
        (_, folder) =>
        {
            if (folder is { IsMissing: true })
            {
                throw new RefusedException(
                    $"The folder {folder.Path} does not exist. Check --data and akka.zab.data-dir. If the data is in another database, "
                    + "create the folder first; a server that has lost its data needs no command.");
            }
        },
        async (stored, _, _, stop) =>
        {
            if (stored.History.IsAlone)
                throw new RefusedException("The ensemble has no other voter for this server to catch up from. Nothing was changed.");
            await stored.RejoinAsync(stop);
            Console.WriteLine("Start this server now. It can vote again once it has caught up.");
        });

    public static Command Restore()
    {
        var file = new Argument<string>("SNAPSHOT") { Description = "File from 'zab backup', or from /commands/snapshot." };
        var jump = new JumpOptions();
        var tree = ZnodeTree.Empty;
        var command = Create(
            "restore",
            "Restores an ensemble from a snapshot, into the empty data folder of one of its servers. " + Effects,
            (parsed, _) => tree = Read(parsed.GetRequiredValue(file)),
            async (stored, _, parsed, stop) =>
            {
                var epoch = await stored.RestoreAsync(tree, jump.Read(parsed), stop);
                Console.WriteLine(
                    $"Restored {tree.Count} znodes, as of transaction 0x{tree.LastZxid:x}. The snapshot's {tree.SessionCount} sessions "
                    + $"end when the ensemble starts, and its {tree.EphemeralCount} ephemeral znodes are deleted.");
                jump.Report(parsed, epoch);
                Console.WriteLine("Now start all servers, the others with empty data folders.");
            },
            jump.Options);
        command.Arguments.Add(file);
        return command;
    }

    /// <summary>Lists both sets of members if the settings replace the stored ones; otherwise null.</summary>
    static string? MemberChange(Protocol.Ensemble stored, Protocol.Ensemble configured) =>
        configured == Protocol.Ensemble.Unknown || Addresses(stored) == Addresses(configured)
            ? null
            : $"The members in the data ({Addresses(stored)}) are replaced by those in the settings ({Addresses(configured)}).";

    static string Addresses(Protocol.Ensemble ensemble) =>
        string.Join(", ", ensemble.Members.OrderBy(member => member.Id).Select(member => $"{member.Id} at {member.Host}:{member.Port}"));

    static RefusedException TooLarge() => new(
        $"The data does not fit in the memory of this process, whose heap is limited to {HeapLimit >> 20} MB. "
        + "Raise the container's memory limit or DOTNET_GCHeapHardLimit, for the servers too, and run the command again.");

    static ZnodeTree Read(string path)
    {
        if (Directory.Exists(path))
            throw new RefusedException($"{path} is a folder, not a snapshot file. To use a copy of a data folder, put it in place and run 'zab begin'.");
        try
        {
            using var file = File.OpenRead(path);
            var tree = SnapshotFile.Read(file);
            // The tree is encoded again for the database. If memory ran out inside the actor system, the command would hang.
            var needed = SnapshotFile.LengthOf(tree) + GC.GetTotalMemory(forceFullCollection: true) + WorkingBytes;
            return needed <= HeapLimit ? tree : throw TooLarge();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            throw new RefusedException($"{path}: {e.Message}");
        }
    }

    /// <summary>Creates a command that runs <paramref name="prepare"/> before it touches the data folder, and then the change.</summary>
    static Command Create(
        string name, string description, Action<ParseResult, UnusedFolder?> prepare,
        Func<StoredData, ZabSettings, ParseResult, CancellationToken, Task> change, params Option[] options)
    {
        var config = ServerCommand.ConfigOption();
        var data = ServerCommand.DataOption();
        var sets = ServerCommand.SetOption();
        var command = new Command(name, description + " The server must be stopped.") { config, data, sets };
        foreach (var option in options) command.Options.Add(option);
        command.SetAction(async (parsed, stop) =>
        {
            var plan = ServerPlan.Read(new ServerOptions(
                parsed.GetRequiredValue(config), parsed.GetValue(data), parsed.GetValue(sets) ?? [], Log: null,
                UntilInputEnds: false));
            var unused = UnusedFolder.Find(plan.Settings.DataFolder);
            StoredData? opened = null;
            try
            {
                prepare(parsed, unused);
                await using var stored = opened = await StoredData.OpenAsync(plan.Config, salvages: name == BeginName, stop);
                Console.WriteLine(
                    $"{ServerSummary.Name(plan.Settings)}, data in {plan.Settings.DataFolder}: " + (stored.History.LastZxid == 0
                        ? "no history"
                        : $"the history ends with transaction 0x{stored.History.LastZxid:x}"
                            + (stored.History.Vote.HasVote() ? "" : ", and the server cannot vote")));
                if (stored.Damage is { } damage) Console.WriteLine(damage);
                await change(stored, plan.Settings, parsed, stop);
                return ExitCode.Ok;
            }
            catch (ConfigurationException e)
            {
                throw new RefusedException(plan.Given.WithLocation(Refusals.Sentence(e)));
            }
            catch (OutOfMemoryException)
            {
                throw TooLarge();
            }
            finally
            {
                if (opened is { IsChanged: false }) unused?.Reset();
            }
        });
        return command;
    }

    static bool Confirms()
    {
        Console.Write("Continue? Type yes: ");
        return Console.ReadLine()?.Trim().Equals("yes", StringComparison.OrdinalIgnoreCase) == true;
    }
}
