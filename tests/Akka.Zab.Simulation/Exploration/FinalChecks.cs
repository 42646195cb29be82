using Akka.Zab.Protocol;
using Akka.Zab.Replica;
using Akka.Zab.Simulation.Scripts;
using Akka.Zab.Simulation.Worlds;
using Akka.Zab.Tree;

namespace Akka.Zab.Simulation.Exploration;

/// <summary>The step <c>recover</c>: ends all faults, then checks that the ensemble works and lost nothing.</summary>
internal static class FinalChecks
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    public static void Run(Stage stage)
    {
        stage.Deviations.End();
        Heal(stage);
        var probe = stage.Client("probe");
        for (var waited = TimeSpan.Zero; ; waited += Interval)
        {
            stage.Settle();
            var servers = Survivors(stage);
            if (stage.Failures.Count > 0 && !HasQuorum(stage, servers))
                return;

            // Opening a session is a write, which a server that lacks a committed transaction cannot commit unnoticed.
            if (probe.SessionId == 0 && Array.TrueForAll(servers, server => server.Serves))
            {
                probe.Connect(stage.Leader ?? servers[0]);
                stage.Settle();
            }

            if (Unfinished(stage, servers, probe) is not { } reason)
            {
                CheckTrees(stage, servers);
                return;
            }

            if (waited >= Timeout)
                throw new SimulationFailedException($"Convergence does not hold: {reason}");
            stage.Run(Interval);
        }
    }

    private static void Heal(Stage stage)
    {
        stage.Heal();
        foreach (var server in stage.Servers)
            stage.Stall(server.Id, isStalled: false);

        // No ensemble contacts a server that a deviation has kept from being added.
        foreach (var server in stage.Servers.Where(server => server.LacksJoin && !stage.Safety.Ensemble.Has(server.Id)))
        {
            if (server.IsUp)
                stage.Crash(server.Id);
            server.LacksJoin = false;
        }

        // The others go on alone first, so that a restarted server cannot bring back what they have lost.
        var down = Array.FindAll(Survivors(stage), server => !server.IsUp);
        foreach (var gone in down)
        {
            foreach (var server in stage.Servers.Where(server => server.IsUp))
                stage.Unreachable(server.Id, gone.Id);
        }

        stage.Run(Interval);
        stage.Start([.. down.Select(server => server.Id)]);
    }

    /// <summary>The servers that must serve: all but unused spares, and those that stopped to keep lost data.</summary>
    private static StageServer[] Survivors(Stage stage)
    {
        foreach (var (server, reason) in stage.Failures)
        {
            if (!stage.Safety.Loss.Explains(reason))
                throw new SimulationFailedException($"server {server} has failed: {reason}");
        }

        return Array.FindAll(stage.Servers, server => (server.Life > 0 || stage.EnsembleAt(server).Has(server.Id))
            && !stage.Failures.Exists(failure => failure.Server == server.Id));
    }

    private static bool HasQuorum(Stage stage, StageServer[] servers)
    {
        var ids = default(ServerSet);
        foreach (var server in servers)
            ids.Add(server.Id);
        return stage.EnsembleAt(servers[0]).Quorum.IsReachedBy(ids);
    }

    private static string? Unfinished(Stage stage, StageServer[] servers, StageClient probe)
    {
        if (Array.Find(servers, server => !server.Serves) is { } idle)
            return $"server {idle.Id} does not serve";
        if (probe.SessionId == 0)
            return "no session can be opened";
        var last = stage.AllCommitted.Keys.Last(zxid => !stage.Safety.Loss.Includes(zxid));
        if (Array.Find(servers, server => server.Tree.LastZxid < last) is { } behind)
            return $"server {behind.Id} lacks {ScriptText.Of(last)}";
        return stage.Clients.Values.FirstOrDefault(client => client.IsWaiting) is { } waiting
            ? $"client {waiting.Name} gets no reply" : null;
    }

    private static void CheckTrees(Stage stage, StageServer[] servers)
    {
        if (Survivors(stage).Length != servers.Length)
            throw new SimulationFailedException("Convergence does not hold: a server stops after it has caught up");
        var trees = Array.ConvertAll(
            servers, server => stage.Ask<TreeSnapshot>(server.ReplicaRef, new GetTree())!.Tree);
        if (trees.DistinctBy(tree => tree.Digest()).Count() > 1)
            throw new SimulationFailedException("Agreement does not hold: the trees of the servers are not equal");

        // A snapshot replaces a tree without commits, so the znodes themselves are checked too.
        var paths = new HashSet<string>();
        foreach (var (zxid, txn) in stage.AllCommitted)
        {
            if (txn.Body is CreateTxn { EphemeralOwner: 0 } create && !stage.Safety.Loss.Includes(zxid))
                paths.Add(create.Path);
            else if (txn.Body is DeleteTxn delete)
                paths.Remove(delete.Path);
        }

        if (paths.FirstOrDefault(path => !trees[0].TryGet(path, out _)) is { } lost)
            throw new SimulationFailedException($"Durability does not hold: {lost} was committed, and is gone");
    }
}
