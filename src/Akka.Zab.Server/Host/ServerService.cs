using Microsoft.Extensions.Hosting;

namespace Akka.Zab.Server.Host;

/// <summary>Runs the server as a hosted service, and stops the host when the server ends.</summary>
/// <param name="serve">Runs the server until it is asked to stop or fails; returns the program's exit code.</param>
/// <param name="host">The host.</param>
internal sealed class ServerService(Func<CancellationToken, Task<int>> serve, IHostApplicationLifetime host) : IHostedService, IDisposable
{
    readonly CancellationTokenSource _stop = new();

    /// <summary>The program's exit code, or why the server has failed.</summary>
    public Task<int> Ended { get; private set; } = Task.FromResult(ExitCode.Ok);

    public Task StartAsync(CancellationToken cancellationToken)
    {
        Ended = Task.Run(() => serve(_stop.Token), CancellationToken.None);
        // Stopping the host during its startup would be reported as a failed start.
        host.ApplicationStarted.Register(() => Ended.ContinueWith(_ => host.StopApplication(), TaskScheduler.Default));
        return Task.CompletedTask;
    }

    public async Task StopAsync(CancellationToken cancellationToken)
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        // The caller of the host reads the result from Ended.
        await Task.WhenAny(Ended, Task.Delay(Timeout.Infinite, cancellationToken)).ConfigureAwait(false);
    }

    public void Dispose() => _stop.Dispose();
}

/// <summary>Stops the host when <see cref="StopSignal"/> fires.</summary>
internal sealed class SignalLifetime(StopSignal signal, IHostApplicationLifetime host) : IHostLifetime
{
    public Task WaitForStartAsync(CancellationToken cancellationToken)
    {
        host.ApplicationStarted.Register(() => signal.Token.Register(host.StopApplication));
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
