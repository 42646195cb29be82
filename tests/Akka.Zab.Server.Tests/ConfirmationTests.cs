using Akka.Zab.Server.Cli.Migration;
using Akka.Zab.Server.Tests.Znodes;

namespace Akka.Zab.Server.Tests;

/// <summary>Every command that asks for confirmation, on a terminal.</summary>
[Trait("Tier", "System")]
public sealed class ConfirmationTests(ScriptServer server) : IClassFixture<ScriptServer>
{
    private const string EndOfInput = "Ctrl-D";

    /// <summary>Each function answers the command's question, and returns true if the command took effect.</summary>
    private static readonly Dictionary<string, Func<ConfirmationTests, string, Task<bool>>> Commands = new()
    {
        ["begin"] = static (test, answer) => test.BeginAsync(answer),
        ["cut-over"] = static (test, answer) => test.CutOverAsync(answer),
        ["import"] = static (test, answer) => test.ImportAsync(answer),
        ["undo"] = static (test, answer) => test.UndoAsync(answer),
    };

    private readonly string _root = $"/{Guid.NewGuid():N}";

    public static IEnumerable<object[]> Answers =>
        from command in Commands.Keys
        from answer in (string[])[EndOfInput, "", "no", "yes"]
        select new object[] { command, answer };

    private string Data => server.Folder + _root;

    [Theory, MemberData(nameof(Answers))]
    public async Task Only_yes_confirms(string command, string answer) =>
        Assert.Equal(answer == "yes", await Commands[command](this, answer));

    [Fact]
    public void The_table_has_every_command_that_asks()
    {
        Assert.Equal(Commands.Keys.Order(), Asking(ZabCommand.Create()).Order());

        static IEnumerable<string> Asking(System.CommandLine.Command command) => command.Subcommands.SelectMany(Asking)
            .Concat(command.Options.Where(static option => option.Name == "--yes").Select(_ => command.Name));
    }

    private async Task<bool> BeginAsync(string answer)
    {
        // No server is started, so nothing connects to these addresses.
        await File.WriteAllTextAsync($"{Data}.conf", """
            akka.zab { server-id = 1, secret = "sixteen characters" }
            akka.zab.members = [
              { id = 1, address = "akka.tcp://zab@127.0.0.1:2551" },
              { id = 2, address = "akka.tcp://zab@127.0.0.1:2552" }]
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 2551 }
            """);
        await AnswerAsync($"begin --config '{Data}.conf' --data '{Data}'", answer);
        return Directory.Exists(Data);
    }

    private async Task<bool> CutOverAsync(string answer)
    {
        var isConfirmed = false;
        using var follower = new ControlPort(Directory.CreateDirectory(Data).FullName, channel =>
        {
            var request = channel.Receive<CutOverRequest>();
            channel.Send(new CutOverReply(ReplyKind.Question, "Writes may be lost."));
            isConfirmed = channel.Receive<bool>() || request.IsConfirmed;
            channel.Send(new CutOverReply(isConfirmed ? ReplyKind.Success : ReplyKind.Refusal, "Answered."));
        });
        await AnswerAsync($"migrate cut-over --data '{Data}'", answer);
        return isConfirmed;
    }

    private async Task<bool> ImportAsync(string answer)
    {
        await server.Client.Transaction().Create(_root, []).Create($"{_root}/old", []).CommitAsync();
        await File.WriteAllTextAsync(
            Data, """{"format": "zab-export", "version": 1, "root": "/", "znodes": [{"path": "/", "text": ""}]}""");
        await AnswerAsync($"import '{Data}' --to {_root} --data-only --prune", answer);
        return await server.Client.ExistsAsync($"{_root}/old") is null;
    }

    private async Task<bool> UndoAsync(string answer)
    {
        await server.Client.CreateAsync(_root, []);
        await AnswerAsync($"undo 0x{(await server.Client.ExistsAsync(_root))?.CreatedZxid:x}", answer);
        return await server.Client.ExistsAsync(_root) is null;
    }

    private async Task AnswerAsync(string arguments, string answer)
    {
        // .NET leaves canonical mode when it starts to read, which would discard a Ctrl-D that was typed earlier.
        await using var zab = ZabProcess.StartScript(
            server.Address, $"TERM=dumb script -qec \"stty -icanon; echo ready; $ZAB {arguments}\" /dev/null");
        await zab.LineAsync("ready");

        zab.Type(answer == EndOfInput ? "\u0004" : $"{answer}\n");

        Assert.True(await zab.ExitAsync() == (answer == "yes" ? ExitCode.Ok : ExitCode.Refused), zab.Transcript);
        Assert.Contains("Type yes:", zab.Output);
    }
}
