namespace Akka.Zab.Server.Tests.Operation;

[Trait("Tier", "System")]
public sealed class CanStopLoopTests
{
    [Theory]
    [InlineData("Do not stop server 1: none of the listed servers is the leader.", 1, 0)]
    [InlineData("No server answers at a:1. a:1: no answer within 5 s.", 1, 0)]
    [InlineData("No server answers at a:1. a:1: the TLS handshake failed.", 1, 1)]
    [InlineData("Unhandled exception. Do not stop server 1", 134, 134)]
    public async Task Only_a_refusal_or_a_timeout_is_repeated(string error, int exitCode, int expected)
    {
        using var files = new FolderOfFiles();
        var failsOnce = $"test -e failed || {{ touch failed; echo '{error}' >&2; exit {exitCode}; }}";
        files.Write("status", failsOnce);

        var run = await new Command("/bin/bash", "-c", CanStopLoop.Around("bash status")) { Folder = files.Folder }
            .RunAsync();

        Assert.Equal((expected, error), (run.ExitCode, run.Output.Trim()));
    }
}
