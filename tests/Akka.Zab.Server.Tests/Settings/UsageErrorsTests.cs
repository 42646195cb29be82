using System.CommandLine;
using Akka.Zab.Server.Cli.Dev;

namespace Akka.Zab.Server.Tests.Settings;

/// <summary>Errors in a command line come with a suggestion.</summary>
public class UsageErrorsTests
{
    [Theory]
    [InlineData("dev --port 1", "\"dev\" has no option --port; did you mean --client-port?")]
    [InlineData("dev --sever 3", "\"dev\" has no option --sever; did you mean --servers?")]
    [InlineData("dev --Servers 3", "\"dev\" has no option --Servers; did you mean --servers?")]
    [InlineData("status --server x", "\"status\" has no option --server; did you mean --servers?")]
    [InlineData(
        "server --config x --port 1", "\"server\" has no option --port; did you mean --set akka.zab.client-port.port=...?")]
    [InlineData("server --config x --tickTime=1s", "\"server\" has no option --tickTime; did you mean --set akka.zab.tick-time=...?")]
    [InlineData("check --config x", "\"check\" has no option --config; did you mean zab check FILE?")]
    [InlineData("serve --config x", "There is no command serve; did you mean server?")]
    [InlineData("dev --xyzzy", "\"dev\" has no option --xyzzy.")]
    [InlineData("dev more", "\"more\" is not expected here.")]
    [InlineData("server", "Option '--config' is required.")]
    public void A_mistake_is_explained(string line, string sentence)
    {
        var root = new RootCommand
        {
            ServerCommand.Create(), DevCommand.Create(), StatusCommand.Create(), CheckCommand.Create(),
        };
        Assert.Equal(sentence, UsageErrors.Of(root.Parse(line)).First());
    }
}
