using Akka.Zab.Server.Cli.Locks;

namespace Akka.Zab.Repo.Tests.Platforms;

public sealed class WindowsCommandTests
{
    [Theory]
    [InlineData("job", @"job.EXE|job.CMD|C:\a b\job.EXE|C:\a b\job.CMD|D:\job.EXE|D:\job.CMD")]
    [InlineData(@"bin\job", @"bin\job.EXE|bin\job.CMD")]
    [InlineData("bin/job.cmd", "bin/job.cmd|bin/job.cmd.EXE|bin/job.cmd.CMD")]
    public void A_name_is_tried_in_each_folder_with_each_extension_that_can_run(string name, string expected)
    {
        Dictionary<string, string> variables = new() { ["PATH"] = @"""C:\a b"";;D:\", ["PATHEXT"] = ".EXE;.JS;.CMD" };

        Assert.Equal(expected.Split('|'), WindowsCommand.Candidates(name, variables.GetValueOrDefault));
    }

    [Theory]
    [InlineData(@"C:\größe\", @"C:\größe\")]
    [InlineData("", "\"\"")]
    [InlineData("a&b", "\"a&b\"")]
    [InlineData("a=b", "\"a=b\"")]
    [InlineData("a\"&b", "\"a\"\"&b\"")]
    [InlineData(@"a b\", @"""a b\\""")]
    [InlineData("50%", "\"50%\"")]
    public void An_argument_of_a_batch_file_stays_text(string argument, string word) => Assert.Equal(
        $"/d /v:off /s /c \"\"my job.cmd\" {word}\"", WindowsCommand.BatchArguments("my job.cmd", [argument]));

    [Theory]
    [InlineData("a\nb")]
    [InlineData("%OS%")]
    [InlineData("%OS:a=", "b%")]
    public void Arguments_that_cmd_would_change_are_refused(params string[] arguments) => Assert.Equal(
        ExitCode.NotExecutable,
        Assert.Throws<RefusedException>(() => WindowsCommand.BatchArguments("job.cmd", arguments)).Code);
}
