using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Recipes.Tests.Simulation.Deployments;

/// <summary>A named instance of an application, whose process is restarted after a failure.</summary>
internal sealed class Pod : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _run;
    private Process? _process;

    public Pod(Stage stage, IApplication application, string name, int revision)
    {
        (Name, Revision) = (name, revision);
        _run = stage.AllAsync([RunAsync(stage, application)]);
    }

    public string Name { get; }

    /// <summary>The revision of the application's settings.</summary>
    public int Revision { get; }

    public void Crash()
    {
        if (_process is { IsGone: false, IsPaused: false }) _process.Die();
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _run;
    }

    private async Task RunAsync(Stage stage, IApplication application)
    {
        while (!_stop.IsCancellationRequested)
        {
            var process = _process = await stage.StartAsync();
            stage.World.Note($"{process.Name} is {Name}, revision {Revision}");
            try
            {
                await application.RunAsync(this, process, _stop.Token);
            }
            catch (Exception e) when (e is OperationCanceledException or SessionExpiredException
                || PartitionSettings.IsCountMismatch(e)
                || (e is ZabException && (process.IsGone || stage.HasExpired(process))))
            {
                stage.World.Note($"{Name} exits");
            }
            _process = null;
            if (!process.IsGone) await process.EndAsync();
            if (!_stop.IsCancellationRequested) await stage.PassSecondsAsync(2);
        }
    }
}
