using System.Text;

namespace Akka.Zab.Server.Tests.Znodes;

/// <summary>A command does no harm with an argument that cannot be meant as it reads.</summary>
public sealed class MistakenArgumentTests(ScriptServer server) : IClassFixture<ScriptServer>
{
    [Theory]
    [InlineData("set", "--stdin", "standard input")]
    [InlineData("set", "-stdin", "standard input")]
    [InlineData("set", "--sdtin", "standard input")]
    [InlineData("set", "--from-file=geheim", "standard input")]
    [InlineData("create", "--file", "standard input")]
    [InlineData("create", "--acls=digest:bob:geheim:r", "did you mean --acl?")]
    [InlineData("create", "--ACL:geheim", "did you mean --acl?")]
    [InlineData("create", "--acl geheim", "--acl is in one argument with other text")]
    [InlineData("create", "-acl=geheim", "did you mean --acl?")]
    [InlineData("create", "\u2013acl=geheim", "did you mean --acl?")]
    [InlineData("create", "--seq", "did you mean --sequential?")]
    [InlineData("create", "-P", "did you mean -p?")]
    [InlineData("set", "--version=3", "did you mean --version-is?")]
    [InlineData("set", "--acl=geheim", "\"create\" has --acl")]
    public async Task A_value_that_is_nearly_an_option_is_refused(string command, string value, string advice)
    {
        var (exitCode, _, errors) = await RunAsync(command, "/refused", value, "--");

        Assert.Equal(2, exitCode);
        Assert.Contains(advice, errors);
        Assert.DoesNotContain("geheim", errors);
        Assert.Null(await server.Client.ExistsAsync("/refused"));
    }

    [Theory]
    [InlineData(true, "--add-opens")]
    [InlineData(true, "--name=geheim")]
    [InlineData(true, "--filter")]
    [InlineData(true, "--string")]
    [InlineData(false, "-server")]
    [InlineData(false, "-pgeheim")]
    [InlineData(false, "-5")]
    [InlineData(false, "-----BEGIN KEY-----\nAAAA\n")]
    [InlineData(false, "--", "--stdin")]
    [InlineData(false, "--", "--add-opens")]
    [InlineData(false, "--", "--")]
    public async Task Other_values_with_dashes_are_stored(bool warns, params string[] words)
    {
        var path = $"/{Guid.NewGuid():N}";
        foreach (var command in (string[])["create", "set"])
        {
            var (exitCode, _, errors) = await RunAsync(command, [path, .. words]);

            Assert.Equal((0, warns), (exitCode, errors.StartsWith("warning:", StringComparison.Ordinal)));
            Assert.DoesNotContain("geheim", errors);
            Assert.Equal(words[^1], Encoding.UTF8.GetString((await server.Client.GetDataAsync(path)).Data!));
        }
    }

    [Theory]
    [InlineData("-p true", "true")]
    [InlineData("-p False", "False")]
    [InlineData("-s true", "true")]
    [InlineData("-sp false --tls false", "false")]
    [InlineData("-p=true", "")]
    [InlineData("-p true value", "value")]
    [InlineData("-s false value", "value")]
    [InlineData("--tls false", "")]
    public async Task A_lone_boolean_after_a_flag_is_the_value(string words, string stored)
    {
        var (exitCode, output, _) = await RunAsync("create", [$"/{Guid.NewGuid():N}", .. words.Split(' ')]);

        Assert.Equal(0, exitCode);
        Assert.Equal(stored, Encoding.UTF8.GetString((await server.Client.GetDataAsync(output.Trim())).Data ?? []));
    }

    [Fact]
    public void A_lone_false_after_the_sequential_flag_is_a_usage_error() => Assert.Contains(
        "ambiguous",
        Assert.Single(CommandLineParser.Parse(ZabCommand.Create(), ["create", "/a", "-s", "false"]).Errors).Message);

    [Theory, InlineData("-h"), InlineData("-?"), InlineData("--help")]
    public async Task A_help_option_after_the_program_of_a_lock_is_refused(string option)
    {
        var (exitCode, output, errors) = await RunAsync("lock", "/backup", "./dump", option, "db1");

        Assert.Equal((2, ""), (exitCode, output));
        Assert.Contains("\"--\"", errors);
        Assert.Equal(0, (await RunAsync("lock", "/backup", option)).ExitCode);
    }

    [ToolFact("/usr/bin/mkfifo")]
    [Trait("Tier", "System")]
    public async Task A_pipe_is_not_replaced_by_a_file()
    {
        var (pipe, link) = (Path.Combine(server.Folder, "pipe"), Path.Combine(server.Folder, "link"));
        await new Command("/usr/bin/mkfifo", pipe).OutputAsync();
        File.CreateSymbolicLink(link, pipe);

        foreach (var line in (string[][])[["backup", pipe], ["backup", link], ["export", "/", "-o", pipe]])
        {
            var (exitCode, _, errors) = await RunAsync(line[0], line[1..]);

            Assert.Equal((1, 0L), (exitCode, new FileInfo(pipe).Length));
            Assert.Contains("is a pipe", errors);
        }
    }

    private Task<(int ExitCode, string Output, string Errors)> RunAsync(string command, params string[] words) =>
        InProcessCommand.RunAsync([command, "--servers", server.Address, .. words]);
}
