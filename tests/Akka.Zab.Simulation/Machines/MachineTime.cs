namespace Akka.Zab.Simulation.Machines;

/// <summary>The clocks of a machine, as sessions take them.</summary>
internal sealed class MachineTime(Machine machine) : TimeProvider
{
    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override DateTimeOffset GetUtcNow() => machine.WallClock;

    public override long GetTimestamp() => machine.Monotonic.Ticks;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new MachineTimer(machine, () => callback(state));
        timer.Change(dueTime, period);
        return timer;
    }

    private sealed class MachineTimer(Machine machine, Action callback) : ITimer
    {
        private long changes;

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            var change = ++changes;
            if (dueTime != Timeout.InfiniteTimeSpan)
                machine.Schedule(dueTime, Fire, null);
            return true;

            void Fire()
            {
                if (change != changes)
                    return;
                Change(period, period);
                callback();
            }
        }

        public void Dispose() => changes++;

        public ValueTask DisposeAsync()
        {
            Dispose();
            return default;
        }
    }
}
