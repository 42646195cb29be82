using System.CommandLine;
using Akka.Zab.Admin.Znodes;
using Akka.Zab.Client;
using Akka.Zab.Server.Cli.History;
using Akka.Zab.Server.Cli.Output;

namespace Akka.Zab.Server.Cli.Znodes;

/// <summary><c>zab set</c>.</summary>
internal sealed class SetCommand
{
    private const string Details = """
        Unless it follows --, a value is refused with exit code 2 if it is nearly an option of set or create, or
        looks like one for reading input, such as --stdin or --file. Other options are stored, with a warning.

        With -p, new znodes get the ACL that 'zab create -p' gives. With --version-is, the znode must exist.

        If empty standard input replaces data, a warning has the undo command. JSON has the new stat.
        """;

    private readonly Option<int> _version = WriteCommands.VersionOption();
    private readonly ValueArgument _value = new(isRequired: true);

    private readonly Option<bool> _parents = new("--parents", "-p")
    {
        Description = "Create the znode and its parents if they are missing.",
        // The option must not take a value of "true" or "false" for its own.
        Arity = ArgumentArity.Zero,
    };

    public static Command Create()
    {
        var set = new SetCommand();
        var command = new ZnodeCommand(
            "set", "Sets the data of a znode.", "zab set -p /config/port 8081", Details,
            new EnsembleSession { UsesDefaultAcl = true });
        command.Command.Options.Add(set._parents);
        command.Command.Options.Add(set._version);
        command.Command.Arguments.Add(set._value.Argument);
        return command.Writes(set.Read, set.RunAsync);
    }

    private static async Task<Stat> SetAsync(ZabClient client, string path, Input input, CancellationToken stop)
    {
        while (true)
        {
            try
            {
                return await client.SetDataAsync(path, input.Data, input.Version, stop);
            }
            catch (NoNodeException e) when (input is { Creates: false, Version: -1 })
            {
                throw e.Because("The znode does not exist. Add -p to create it and its parents.");
            }
            catch (NoNodeException) when (input is { Creates: true, Version: -1 })
            {
                try
                {
                    var options = new CreateOptions { Parents = MissingParents.Create };
                    return (await WriteCommands.CreateAsync(client, path, input.Data, options, stop)).Stat;
                }
                catch (ZabException e) when (e.Error == ZabError.NodeExists)
                {
                    // Another client has created it first.
                }
            }
        }
    }

    /// <summary>Sets empty input, which may come from a filter that has failed.</summary>
    private static async Task<Stat> EmptyAsync(
        ZabClient client, ZnodeRequest request, Input input, CancellationToken stop)
    {
        var path = request.Path;
        var before = (await client.CallAsync(new Exists(path), stop) as StatReply)?.Stat;
        var stat = await SetAsync(client, path, input, stop);
        if (stat.Version == 0 || (before is { DataLength: 0 } empty && empty.Version + 1 == stat.Version)) return stat;
        Console.Error.WriteLine(
            $"zab: warning: Standard input was empty, so {TerminalText.Escape(path)} has lost its data. "
            + "If the servers keep a history, this brings it back: "
            + UndoCommand.LineFor(request.Line, HistoryPrint.Zxid(stat.ModifiedZxid)));
        return stat;
    }

    private Input Read(ParseResult parsed) =>
        new(_value.Read(parsed), parsed.GetValue(_version), parsed.GetValue(_parents));

    private async Task RunAsync(ZabClient client, ZnodeRequest request, Input input, CancellationToken stop)
    {
        var stat = input.Data is [] && request.Line.GetValue(_value.Argument) == "-"
            ? await EmptyAsync(client, request, input, stop)
            : await SetAsync(client, request.Path, input, stop);
        if (request.Json) ZnodePrint.Print(writer => ZnodeJson.Write(writer, request.Path, stat));
    }

    private sealed record Input(byte[] Data, int Version, bool Creates);
}
