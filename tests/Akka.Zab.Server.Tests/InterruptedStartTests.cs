namespace Akka.Zab.Server.Tests;

[Trait("Tier", "System")]
public sealed class InterruptedStartTests
{
    [Theory]
    [InlineData("on Akka.NET")]
    [InlineData("This server waits")]
    public async Task SIGTERM_ends_a_start_without_the_forced_exit(string afterLine)
    {
        using var files = new FolderOfFiles();
        var store = $$"""
            { provider-name = "PostgreSQL.15", connection-string = "Host=127.0.0.1;Port={{FreePorts.InARow(1)}}" }
            """;
        var config = files.Write("zab.conf", $"akka.zab {{ journal {store}, snapshots {store} }}");
        await using var zab = ZabProcess.Start("server", "--config", config, "--data", files.PathOf("data"));
        await zab.LineAsync(afterLine);

        zab.Terminate();

        Assert.Equal(ExitCode.Ok, await zab.ExitAsync());
        Assert.DoesNotContain("The shutdown timed out", zab.Output);
    }
}
