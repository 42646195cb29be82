using System.CommandLine;
using Akka.Zab.Admin.Znodes;
using Akka.Zab.Client;

namespace Akka.Zab.Server.Cli.Znodes;

/// <summary><c>zab create</c>, <c>set</c> and <c>delete</c>.</summary>
internal static class WriteCommands
{
    public static Command Create()
    {
        var sequential = new Option<bool>("--sequential", "-s") { Description = "Append a unique, increasing number to the name." };
        var parents = new Option<bool>("--parents", "-p") { Description = "Create missing parents, too." };
        var command = new ZnodeCommand("create", "Creates a znode and prints its path.", "zab create -p /config/port 8080");
        command.Command.Options.Add(sequential);
        command.Command.Options.Add(parents);
        return command.Writes(new ValueArgument(isRequired: false), async (client, request, data, stop) =>
        {
            var created = await client.CreateAsync(
                request.Path,
                data,
                new CreateOptions
                {
                    Mode = request.Line.GetValue(sequential) ? CreateMode.PersistentSequential : CreateMode.Persistent,
                    Parents = request.Line.GetValue(parents) ? MissingParents.Create : default,
                },
                stop);
            if (request.Json) ZnodePrint.Print(writer => ZnodeJson.Write(writer, created.Path, created.Stat));
            else Console.WriteLine(created.Path);
        });
    }

    public static Command Set()
    {
        var version = VersionOption();
        var command = new ZnodeCommand("set", "Sets the data of a znode.", "zab set /config/port 8081");
        command.Command.Options.Add(version);
        return command.Writes(new ValueArgument(isRequired: true), async (client, request, data, stop) =>
        {
            var stat = await client.SetDataAsync(request.Path, data, request.Line.GetValue(version), stop);
            if (request.Json) ZnodePrint.Print(writer => ZnodeJson.Write(writer, request.Path, stat));
        });
    }

    public static Command Delete()
    {
        var version = VersionOption();
        var recursive = new Option<bool>("--recursive", "-R") { Description = "Delete all its descendants, too." };
        var command = new ZnodeCommand("delete", "Deletes a znode.", "zab delete -R /config");
        command.Command.Options.Add(version);
        command.Command.Options.Add(recursive);
        return command.Asks(async (client, request, stop) =>
        {
            var expected = request.Line.GetValue(version);
            if (!request.Line.GetValue(recursive))
            {
                await client.DeleteAsync(request.Path, expected, stop);
                return;
            }
            // A subtree may take several transactions to delete, so the version is checked once, before the first.
            if (expected != -1 && await client.ExistsAsync(request.Path, ReadConsistency.Linearizable, cancellation: stop) is { } stat
                && stat.Version != expected) throw ZabException.For(ZabError.BadVersion, request.Path);
            await client.DeleteAsync(request.Path, recursive: true, stop);
        });
    }

    static Option<int> VersionOption() => new("--version-is")
    {
        Description = "Change nothing unless the data has this version.",
        HelpName = "N",
        DefaultValueFactory = _ => -1,
    };
}
