using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Recipes.Tests.Simulation.Deployments;

/// <summary>Work that one pod at a time should always run, under a hold.</summary>
internal sealed class HeldWork(Stage stage, string name)
{
    private (Pod Pod, Hold Hold)? _running;
    private long _stoppedAt;

    public Pod? Owner => _running is { Hold.IsHeld: true, Pod: var pod } ? pod : null;

    public long Pause => _running is null ? stage.World.Now - _stoppedAt : 0;

    public int Starts { get; private set; }

    public async Task RunAsync(Pod pod, Process process, Hold hold, CancellationToken stop)
    {
        stage.Took(process, hold, name);
        Starts++;
        if (hold.IsHeld) _running = (pod, hold);
        await Task.Delay(Timeout.Infinite, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        // One slow stop must not delay the hand-over of other work.
        await stage.Pass(process, 1_000, stage.Chance.Next(8) == 0 ? 5_000_000 : 300_000);
        stage.Use(hold, name);
        stage.Leaves(hold);
        if (_running?.Hold == hold) (_running, _stoppedAt) = (null, stage.World.Now);
    }
}
