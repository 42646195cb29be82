using System.CommandLine;
using Akka.Configuration;
using Akka.Zab.History;
using Akka.Zab.Hosting;
using Akka.Zab.Offline;
using Akka.Zab.Server.Configuration;

namespace Akka.Zab.Server.Cli;

/// <summary>The settings options of a command that changes a stopped server's data, and the access to that data.</summary>
internal sealed class StoppedServer
{
    public const string Precondition = "The server must be stopped.";

    public const string Effects = "All sessions end, fencing tokens skip ahead, and the members are taken from this server's settings.";

    /// <summary>The memory that the actor system and the database need in addition to the tree.</summary>
    private const long WorkingBytes = 24 << 20;

    private readonly Option<string> _config = ServerCommand.ConfigOption();
    private readonly Option<string?> _data = ServerCommand.DataOption();
    private readonly Option<string[]> _sets = ServerCommand.SetOption();

    public static long HeapLimit => GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;

    /// <summary>
    /// Refuses to go on if the loaded tree leaves too little memory: running out of it inside the actor system would hang the command.
    /// </summary>
    public static void RequireWorkingMemory()
    {
        // The GC runs only if the garbage matters.
        if (!Fits(collects: false) && !Fits(collects: true)) throw TooLarge();

        static bool Fits(bool collects) => GC.GetTotalMemory(collects) + WorkingBytes <= HeapLimit;
    }

    public static RefusedException TooLarge() => new(
        $"The data does not fit in the memory of this process, whose heap is limited to {HeapLimit >> 20} MB. "
        + "Raise the container's memory limit or DOTNET_GCHeapHardLimit, for the servers too, and run the command again.");

    /// <summary>Prints which server this is, and what its journal has.</summary>
    public static void Describe(StoredData stored, ZabSettings settings)
    {
        Console.WriteLine(
            $"{ServerSummary.Name(settings)}, data in {settings.DataFolder}: " + (stored.History.LastZxid == 0
                ? "no transactions"
                : $"the last transaction is 0x{stored.History.LastZxid:x}"
                    + (stored.History.Vote.HasVote() ? "" : ", and the server cannot vote")));
        if (stored.Damage is { } damage) Console.WriteLine(damage);
    }

    /// <summary>Creates a command with its own options, followed by the settings options.</summary>
    public Command Command(string name, string description, string details, params Option[] options)
    {
        var command = new DetailedCommand(name, description, details);
        foreach (var option in (Option[])[.. options, _config, _data, _sets]) command.Options.Add(option);
        return command;
    }

    public string ConfigFile(ParseResult parsed) => parsed.GetRequiredValue(_config);

    /// <summary>Reads the settings that the command line names.</summary>
    public ServerPlan Plan(ParseResult parsed) => ServerPlan.Read(new ServerOptions(
        ConfigFile(parsed), parsed.GetValue(_data), parsed.GetValue(_sets) ?? [], Log: null, UntilInputEnds: false));

    /// <summary>Changes the data of the server that the command line names.</summary>
    public Task ChangeAsync(
        ParseResult parsed, Action<UnusedFolder?> prepare, Func<StoredData, ZabSettings, Task> change,
        bool salvages, bool adopts) =>
        ChangeAsync(Plan(parsed), prepare, change, salvages, adopts: adopts);

    /// <summary>Changes a server's data. After a failure, a folder that was empty or missing is so again.</summary>
    /// <param name="plan">The server's settings.</param>
    /// <param name="prepare">Runs before the data folder is touched.</param>
    /// <param name="change">The change.</param>
    /// <param name="salvages">As in <see cref="StoredData.OpenAsync"/>.</param>
    /// <param name="installs">As in <see cref="StoredData.OpenAsync"/>.</param>
    /// <param name="adopts">As in <see cref="StoredData.OpenAsync"/>.</param>
    public static async Task ChangeAsync(
        ServerPlan plan, Action<UnusedFolder?> prepare, Func<StoredData, ZabSettings, Task> change,
        bool salvages = false, bool installs = false, bool adopts = false)
    {
        var unused = UnusedFolder.Find(plan.Settings.DataFolder);
        var isIncomplete = false;
        try
        {
            prepare(unused);
            await using var stored = await StoredData.OpenAsync(plan.Config, salvages, installs, adopts);
            // A server may have used the folder while the command prepared, and its files must stay.
            isIncomplete = stored.History.LastZxid == 0 || !DataFolder.HasJournal(plan.Settings.DataFolder);
            await change(stored, plan.Settings);
            isIncomplete = false;
        }
        catch (ConfigurationException e)
        {
            throw new RefusedException(plan.Given.WithLocation(Refusals.Problem(e)));
        }
        catch (OutOfMemoryException)
        {
            throw TooLarge();
        }
        finally
        {
            // The marker of a failed restore stays if it guards a database outside the folder.
            if (RestoreMarker.IsIn(plan.Settings.DataFolder))
                isIncomplete = plan.Settings is { Journal.ConnectionString: "", Snapshots.ConnectionString: "" };
            if (isIncomplete) unused?.Reset();
        }
    }
}
