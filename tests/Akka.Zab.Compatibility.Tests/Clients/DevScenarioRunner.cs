namespace Akka.Zab.Compatibility.Tests.Clients;

/// <summary>Runs client programs against <c>zab dev</c>.</summary>
public sealed class DevScenarioRunner : ScenarioRunner
{
    private readonly ServerProcesses _ensemble = new();

    public override ValueTask DisposeAsync() => _ensemble.DisposeAsync();

    protected override async Task<string> StartAsync() => (await _ensemble.SharedAsync()).Hosts;

    protected override Task KillAsync(int port)
    {
        // zab dev would restart the server at once.
        ZabProcess.Signal(_ensemble.Dev.Id, "STOP");
        _ensemble.Kill(_ensemble.ServerAt(port));
        return Task.CompletedTask;
    }

    protected override Task RestartAsync(int port)
    {
        ZabProcess.Signal(_ensemble.Dev.Id, "CONT");
        return _ensemble.ServeAgainAsync(_ensemble.ServerAt(port));
    }
}
