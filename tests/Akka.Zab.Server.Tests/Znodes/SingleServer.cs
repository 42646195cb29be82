using Akka.Zab.Client;

namespace Akka.Zab.Server.Tests.Znodes;

/// <summary>One server process and a client of it, which the tests of a class share.</summary>
public sealed class SingleServer : IAsyncLifetime
{
    DevFixture _dev = null!;

    public string Address => $"127.0.0.1:{_dev.Ports[0]}";

    public ZabClient Client { get; private set; } = null!;

    public async Task InitializeAsync()
    {
        _dev = await DevFixture.StartAsync("--servers", "1");
        Client = await ZabClient.ConnectAsync(Address);
    }

    public async Task DisposeAsync()
    {
        await Client.DisposeAsync();
        await _dev.DisposeAsync();
    }

    /// <summary>Runs a bash script, in which <c>$ZAB</c> is the program, and returns what it prints.</summary>
    public async Task<string> RunAsync(string script, int exitCode = 0)
    {
        await using var zab = ZabProcess.StartScript(Address, script);
        Assert.True(await zab.ExitAsync() == exitCode, $"Exit code {await zab.ExitAsync()}: {zab.Output}");
        return zab.Output.TrimEnd();
    }
}
