namespace Akka.Zab.TestKit;

/// <summary>The body of <see cref="TestEnsemble.RunWithFaultsAsync"/> failed. The inner exception is its failure.</summary>
public sealed class FaultRunException : Exception
{
    internal FaultRunException(int seed, IReadOnlyList<string> schedule, Exception failure)
        : base(
            $"The test failed with seed {seed}: {failure.Message}{Environment.NewLine}Schedule:"
            + (schedule.Count == 0 ? " no faults" : string.Concat(schedule.Select(fault => $"{Environment.NewLine}  {fault}"))),
            failure) => (Seed, Schedule) = (seed, schedule);

    /// <summary>The seed that repeats the run.</summary>
    public int Seed { get; }

    /// <summary>The faults that were injected before the failure, one line each.</summary>
    public IReadOnlyList<string> Schedule { get; }
}
