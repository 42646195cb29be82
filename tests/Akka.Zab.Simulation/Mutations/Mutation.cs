using Akka.Zab.Simulation.Worlds;

namespace Akka.Zab.Simulation.Mutations;

/// <summary>
/// A fault of the protocol, made from outside: what the real actors exchange with each other, the network and the disk
/// is changed on its way. The simulation has to find every one of them; a check that finds nothing checks nothing.
/// </summary>
internal abstract class Mutation
{
    public static IReadOnlyList<Mutation> All { get; } =
    [
        new AcknowledgeBeforeDurable(),
        new EpochBeforeHistory(),
        new CountOldLink(),
        new CommitWithoutQuorum(),
        new HeldBeforeDurable(),
        new CommitOnHeldAlone(),
        new HeldAlwaysSuffices(),
        new PeerAckBeforeDurable(),
        new HeldInReconfiguration(),
        new HeldOvertakesRefusal(),
        new SyncCoversOnlyLeadersCommit(),
        new SkipTrunc(),
        new EmptiedServerVotes(),
        new DiffWithHole(),
        new ReadAheadOfOwnWrite(),
        new EventAfterRead(),
        new ReplaySkipsTransaction(),
        .. HoldMutation.Kinds,
        .. RecoveryMutation.Kinds,
        .. FailoverMutation.Kinds,
    ];

    public abstract string Name { get; }

    /// <summary>The invariant that must find it; empty for any.</summary>
    public virtual string Invariant => "";

    /// <summary>
    /// True if it is looked for in the seeds with lasting faults instead of the others. A mutation that crashes or
    /// cuts off servers itself would fail their availability checks for the wrong reason.
    /// </summary>
    public virtual bool NeedsLastingFaults => false;

    public virtual WorldOptions Change(WorldOptions options) => options;

    public virtual void Apply(World world)
    {
    }

    public override string ToString() => Name;
}
