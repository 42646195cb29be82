using Akka.Zab.Client;

namespace Akka.Zab.Server.Tests.Znodes;

/// <summary>One server in this process and a client of it, which the tests of a class share.</summary>
public class ScriptServer : IAsyncLifetime
{
    private AdminServer _server = null!;

    public string Address => _server.Clients;

    private readonly TestFolder _folder = new();

    public string Folder => _folder;

    public ZabClient Client { get; private set; } = null!;

    protected virtual string Settings => "";

    public async Task InitializeAsync()
    {
        _server = await AdminServer.StartAsync(
            $"akka.zab {{ data-dir = \"{Folder.Escaped()}\", extended-types = on, session-timeout.min = 4s }}\n"
            + Settings);
        Client = await ZabClient.ConnectAsync(Address, new() { SessionTimeout = TimeSpan.FromHours(1) });
    }

    public async Task DisposeAsync()
    {
        await Client.DisposeAsync();
        await _server.DisposeAsync();
        _folder.Dispose();
    }

    /// <summary>Runs a bash script, in which <c>$ZAB</c> is the program, and returns what it prints.</summary>
    public Task<string> RunAsync(string script, int exitCode = 0) =>
        ZabProcess.RunScriptAsync(Address, exitCode, script);
}
