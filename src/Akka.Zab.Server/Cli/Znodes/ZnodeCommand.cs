using System.CommandLine;
using Akka.Zab.Client;
using Akka.Zab.Server.Host;

namespace Akka.Zab.Server.Cli.Znodes;

/// <summary>What the commands about one znode have in common.</summary>
internal sealed class ZnodeCommand
{
    readonly EnsembleSession _session = new();
    readonly Argument<string> _path = new("path") { Description = "The znode's absolute path, such as /config." };
    readonly Option<bool> _json = new("--json") { Description = "Print JSON." };

    /// <summary>A command of this name.</summary>
    /// <param name="name">Its name.</param>
    /// <param name="description">What it does.</param>
    /// <param name="example">A line that one can type.</param>
    public ZnodeCommand(string name, string description, string example)
    {
        Command = new Command(name, $"{description} Example: {example}") { _path, _json };
        foreach (var option in _session.Options) Command.Options.Add(option);
    }

    public Command Command { get; }

    /// <summary>Has the command ask the ensemble once.</summary>
    public Command Asks(Func<ZabClient, ZnodeRequest, CancellationToken, Task> ask)
    {
        Command.SetAction((parsed, stop) => RunAsync(parsed, ask, stop));
        return Command;
    }

    /// <summary>Has the command write a value. It is read before connecting, so bad or slow input involves no session.</summary>
    public Command Writes(ValueArgument value, Func<ZabClient, ZnodeRequest, byte[], CancellationToken, Task> write)
    {
        Command.Arguments.Add(value.Argument);
        Command.SetAction((parsed, stop) =>
        {
            var data = value.Read(parsed);
            return RunAsync(parsed, (client, request, _) => write(client, request, data, stop), stop);
        });
        return Command;
    }

    /// <summary>Has the command read and print, and end early if nobody reads its output any more.</summary>
    public Command Reads(Func<ZabClient, ZnodeRequest, CancellationToken, Task> read)
    {
        Command.SetAction((parsed, stop) => ReadAsync(parsed, read, stop));
        return Command;
    }

    /// <summary>As <see cref="Reads"/>, for a command that goes on until it is stopped.</summary>
    public Command Follows(Func<ZabClient, ZnodeRequest, CancellationToken, Task> follow)
    {
        Command.SetAction(async (parsed, _) =>
        {
            using var signal = new StopSignal();
            return await ReadAsync(parsed, follow, signal.Token);
        });
        return Command;
    }

    async Task<int> ReadAsync(ParseResult parsed, Func<ZabClient, ZnodeRequest, CancellationToken, Task> read, CancellationToken stop)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(stop, OutputReader.WatchForClose());
        try
        {
            return await RunAsync(parsed, read, either.Token);
        }
        catch (OperationCanceledException) when (either.IsCancellationRequested)
        {
            return ExitCode.Ok;
        }
    }

    /// <summary>Runs without a time limit: a tree may be large and a reader slow, and an outage ends the session.</summary>
    Task<int> RunAsync(ParseResult parsed, Func<ZabClient, ZnodeRequest, CancellationToken, Task> ask, CancellationToken stop)
        => _session.RunAsync(parsed, client => ask(client, Request(parsed), stop), stop, Timeout.InfiniteTimeSpan);

    ZnodeRequest Request(ParseResult parsed) => new(parsed.GetRequiredValue(_path), parsed.GetValue(_json), parsed);
}

/// <summary>What was typed.</summary>
/// <param name="Path">The znode.</param>
/// <param name="Json">Whether JSON is wanted.</param>
/// <param name="Line">The whole line.</param>
internal sealed record ZnodeRequest(string Path, bool Json, ParseResult Line);
