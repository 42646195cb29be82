namespace Akka.Zab.Server.Tests;

/// <summary>An ensemble shared by the tests of a class, which use separate znodes. It starts on first use.</summary>
public sealed class SharedEnsemble : IAsyncLifetime
{
    DevFixture? _ensemble;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        if (_ensemble is not null) await _ensemble.DisposeAsync();
    }

    /// <summary>Returns the ensemble once it has recovered from earlier tests.</summary>
    internal async Task<DevFixture> SettledAsync()
    {
        if (_ensemble is null) _ensemble = await DevFixture.StartAsync();
        else await _ensemble.SettledAsync();
        return _ensemble;
    }
}
