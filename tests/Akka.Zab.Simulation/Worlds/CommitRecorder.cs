using System.Text;
using Akka.Zab.Protocol;
using Akka.Zab.Simulation.Checking;
using Akka.Zab.Simulation.Machines;
using Akka.Zab.Simulation.Runs;
using Akka.Zab.Tree;

namespace Akka.Zab.Simulation.Worlds;

/// <summary>Records what a world commits, for the client checks and the coverage goals.</summary>
internal sealed class CommitRecorder(World world)
{
    private readonly Dictionary<long, long> proposedAt = [];

    /// <summary>Raised with a session whose expiry is committed.</summary>
    public event Action<long>? OnExpired;

    /// <summary>Raised with each transaction when it is first delivered.</summary>
    public event Action<LoggedTxn>? OnCommitted;

    public void Appends(Server server, TxnBatch batch)
    {
        if (server.Peer?.Role is Leading)
            proposedAt.TryAdd(batch.FirstZxid, world.Now);
    }

    public void DeliversFirst(SimulatedServer server, TxnBatch batch, LoggedTxn[] txns)
    {
        if (txns[0].Body is ReconfigTxn change)
        {
            var config = Encoding.UTF8.GetString(change.Config);
            world.Trace.Add(TraceKind.Fault, 0, 0, "the ensemble is " + config.ReplaceLineEndings(" "));
            world.Coverage.Hit("the ensemble is changed");
            // The first configuration only records the settings.
            if (world.Ensembles.Count > 1)
                CombinationGoals.Hit(world, CombinationGoals.Reconfiguration);
            world.Ensembles.Add((batch.LastZxid, world.Ensemble));
        }

        if (world.Options.IsCombined)
            world.Coverage.Hit(CombinationGoals.Commit(world.Ensemble.Quorum.Voters.Count));
        if (world.Safety.OvertakenLeader(server, batch) is not null)
            world.Coverage.Hit($"early commit with {QuorumKind(world.Options)}");
        if (Zxid.Counter(batch.LastZxid) == world.Options.Peers.LastCounter)
            world.Coverage.Hit("epoch is full");
        var proposed = proposedAt.GetValueOrDefault(batch.FirstZxid);
        foreach (var txn in txns)
        {
            OnCommitted?.Invoke(txn);
            world.Committed.Add(new Committed(world.Now, txn) { ProposedAt = proposed });
            if (txn is { Body: CloseSessionTxn, Header.RequestId: 0 })
                OnExpired?.Invoke(txn.Header.SessionId);
        }
    }

    private string QuorumKind(WorldOptions options) => options.Weights.Length > 0 ? "weights"
        : options.Groups.Length > 0 ? "groups"
        : options.WithoutEarlyCommit != 0 ? "a server that has it off"
        : world.Ensembles.Count > 2 ? "a changed ensemble"
        : $"{world.Ensemble.Quorum.Voters.Count} voters";
}
