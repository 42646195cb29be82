using Akka.Zab.Client;

namespace Akka.Zab.Server.Tests;

/// <summary><c>zab dev</c> runs on one folder with different numbers of servers.</summary>
[Trait("Tier", "System")]
public sealed class DevResizeTests : IDisposable
{
    private readonly TestFolder _folder = new();
    private readonly int _clientPort = FreePorts.InARow(3), _akkaPort = FreePorts.InARow(3);

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task The_znodes_stay_when_it_is_reduced_to_one_server_and_grows_again()
    {
        await CreateAsync(3, "first");
        await CreateAsync(1, "second");

        Assert.Equal(["first", "second", "third", "zookeeper"], await CreateAsync(3, "third"));
        var former = Assert.Single(Directory.GetDirectories(Path.Combine(_folder, "2"), "former-*"));
        Assert.True(File.Exists(Path.Combine(former, "journal.db")));
    }

    /// <summary>Creates a znode through the last server, and returns the children of the root.</summary>
    private async Task<string[]> CreateAsync(int servers, string name)
    {
        using var dev = ZabProcess.CommandFor(
        [
            "dev", "--data", _folder, "--servers", $"{servers}", "--client-port", $"{_clientPort}", "--http-port", "0",
            "--akka-port", $"{_akkaPort}", .. DevSmokeTests.Settings.SelectMany(set => (string[])["--set", set]),
        ]).Start();
        var errors = dev.StandardError.ReadToEndAsync();
        try
        {
            string? line;
            do line = await dev.StandardOutput.ReadLineAsync().WaitAsync(Hang.Limit);
            while (line?.StartsWith("ready: ", StringComparison.Ordinal) == false);
            Assert.StartsWith("ready: ", line ?? await errors);
            await using var client = await ZabClient.ConnectAsync($"127.0.0.1:{_clientPort + servers - 1}");
            await client.CreateAsync($"/{name}", []);
            return [.. (await client.GetChildrenAsync("/")).Names.Order(StringComparer.Ordinal)];
        }
        finally
        {
            dev.StandardInput.Close();
            await dev.WaitForExitAsync().WaitAsync(Hang.Limit);
        }
    }
}
