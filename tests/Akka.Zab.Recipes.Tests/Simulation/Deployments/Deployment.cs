namespace Akka.Zab.Recipes.Tests.Simulation.Deployments;

/// <summary>
/// Replaces pods as a Kubernetes Deployment does. Random rollouts run during the faults. Afterwards each kind runs
/// once, with a limit on how long work may pause.
/// </summary>
internal sealed class Deployment(Stage stage, IApplication application)
{
    private static readonly TimeSpan HandOver = TimeSpan.FromSeconds(3);

    private readonly List<Pod> _pods = [];
    private int _started;
    private int _revision;
    private int _lastRevision;
    private TimeSpan? _maxPause;

    public async Task RunAsync()
    {
        stage.World.Invariants.Add(() => Assert.False(
            TimeSpan.FromMicroseconds(application.Pause) > _maxPause, "Work has paused for too long."));
        (Func<Task> Run, TimeSpan? MaxPause)[] rollouts =
        [
            (SurgeAsync, HandOver), (ReplaceAsync, HandOver), (RollBackAsync, HandOver),
            (CrashLoopAsync, Stage.SessionTimeout * 2), (ChangeSettingsAsync, null),
        ];
        for (var replicas = stage.Chance.Next(2, 4); replicas > 0; replicas--) _pods.Add(Start(_revision));
        while (stage.World.IsFaulty) await rollouts[stage.Chance.Next(rollouts.Length)].Run();

        // The last fault can outlast the faulty period by three session timeouts, and a session by one more.
        foreach (var server in stage.Ensemble.Servers) server.Lag = 0;
        await stage.PassSecondsAsync(30);
        await SettleAsync();
        stage.Chance.Shuffle(rollouts);
        foreach (var (run, maxPause) in rollouts)
        {
            stage.World.Note(run.Method.Name);
            _maxPause = maxPause;
            await run();
            await SettleAsync();
        }
        _maxPause = null;
        await application.CheckAsync(_pods);
        foreach (var pod in _pods) await pod.DisposeAsync();
        await stage.NothingIsLeftAsync(application.Parents);
    }

    private async Task SurgeAsync()
    {
        for (var i = 0; i < _pods.Count; i++)
        {
            await using var old = _pods[i];
            _pods[i] = Start(_revision);
            await WaitAsync();
        }
    }

    private async Task ReplaceAsync()
    {
        for (var i = 0; i < _pods.Count; i++)
        {
            await _pods[i].DisposeAsync();
            await WaitAsync();
            _pods[i] = Start(_revision);
            await stage.PassSecondsAsync(1);
        }
    }

    private async Task RollBackAsync()
    {
        await using var withdrawn = Start(stage.Chance.Next(2) == 0 ? _revision : ++_lastRevision);
        await WaitAsync();
    }

    private async Task CrashLoopAsync()
    {
        await using var broken = Start(_revision);
        for (var crashes = 0; crashes < 2; crashes++)
        {
            await WaitAsync();
            broken.Crash();
            await stage.PassSecondsAsync(9);
        }
    }

    private Task ChangeSettingsAsync()
    {
        _revision = ++_lastRevision;
        return SurgeAsync();
    }

    private Pod Start(int revision) => new(stage, application, $"app-5d9c7f4b-x{++_started:d4}", revision);

    private Task WaitAsync() => stage.PassSecondsAsync(stage.Chance.Next(1, 5));

    private Task SettleAsync() => stage.SettleAsync(() => application.IsSettled(_pods));
}
