using Microsoft.Extensions.Hosting;

namespace Aspire.Hosting;

/// <summary>A temporary data folder for a server, deleted when the application stops.</summary>
internal sealed class TemporaryData(string name) : IHostedLifecycleService
{
    /// <summary>The folder, unique even among instances of the same application in parallel tests.</summary>
    public string Folder { get; } = Path.Combine(Path.GetTempPath(), $"zab-{name}-{Guid.NewGuid():n}");

    public Task StoppedAsync(CancellationToken cancellationToken)
    {
        try
        {
            if (Directory.Exists(Folder)) Directory.Delete(Folder, recursive: true);
        }
        catch (IOException)
        {
            // The server is still exiting. The operating system will clean up its temporary folder eventually.
        }
        return Task.CompletedTask;
    }

    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
