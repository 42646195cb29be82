using Akka.Zab.Simulation.Worlds;

namespace Akka.Zab.Simulation.RealClients;

/// <summary>The clock and timers of a client's process, in virtual time. The clock runs on during a pause.</summary>
internal sealed class ClientProcess(World world) : TimeProvider
{
    private readonly Queue<Action> missed = new();

    public bool IsPaused { get; private set; }

    public override long TimestampFrequency => TimeSpan.MicrosecondsPerSecond;

    public override long GetTimestamp() => world.Now;

    public override DateTimeOffset GetUtcNow() => DateTimeOffset.UnixEpoch.AddMicroseconds(world.Now);

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new VirtualTimer(this, () => callback(state));
        timer.Change(dueTime, period);
        return timer;
    }

    /// <summary>Runs an action in so many microseconds, or when the pause at that time is over.</summary>
    public void After(long microseconds, Action action) => world.After(microseconds, () => WhenAwake(action));

    /// <summary>Runs an action at once, or when the pause is over.</summary>
    public void WhenAwake(Action action)
    {
        if (IsPaused)
            missed.Enqueue(action);
        else
            action();
    }

    public void Pause() => IsPaused = true;

    public void Resume()
    {
        IsPaused = false;
        while (missed.TryDequeue(out var action))
            action();
    }

    private sealed class VirtualTimer(ClientProcess process, Action callback) : ITimer
    {
        private int generation;
        private bool isDisposed;

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            var armed = ++generation;
            if (isDisposed || dueTime < TimeSpan.Zero)
                return !isDisposed;
            process.After((long)dueTime.TotalMicroseconds, () =>
            {
                if (armed != generation || isDisposed)
                    return;
                if (period > TimeSpan.Zero)
                    Change(period, period);
                callback();
            });
            return true;
        }

        public void Dispose() => isDisposed = true;

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
