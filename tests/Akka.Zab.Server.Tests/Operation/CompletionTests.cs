namespace Akka.Zab.Server.Tests.Operation;

[Trait("Tier", "System")]
public class CompletionTests
{
    [Theory]
    [InlineData("members", "mem")]
    [InlineData("list add remove set unpublish", "members", "")]
    [InlineData("remove", "help", "members", "r")]
    [InlineData("--parents", "create", "/a", "get", "--p")]
    [InlineData("zsh", "completion", "z")]
    [InlineData("", "delete", "--js")]
    [InlineData("", "server", "--config", "")]
    [InlineData("", "lock", "/a", "--", "ls", "--")]
    [InlineData("", "*")]
    [InlineData("", "a[$(echo run >&2)]", "`echo run >&2`")]
    public async Task Bash_completes_a_line_without_evaluating_it(string expected, params string[] words)
    {
        var script = (await InProcessCommand.RunAsync("completion", "bash")).Output + """
            COMP_WORDS=(zab "$@") COMP_CWORD=$#
            _zab
            echo "${COMPREPLY[*]}"
            """;

        var (exitCode, output) = await new Command(["/bin/bash", "-euc", script, "bash", .. words]).RunAsync();

        Assert.Equal((0, expected), (exitCode, output.Trim()));
    }
}
