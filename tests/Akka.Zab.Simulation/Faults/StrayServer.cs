using Akka.Zab.History;
using Akka.Zab.Protocol;
using Akka.Zab.Simulation.Networks;
using Akka.Zab.Simulation.Runs;
using Akka.Zab.Simulation.Worlds;
using Akka.Zab.Tree;

namespace Akka.Zab.Simulation.Faults;

/// <summary>
/// A server is started with settings that name no other: a member on its data, a replacement on an empty folder, or an
/// added server without <c>join</c>. Then it gets its settings. All other faults continue.
/// </summary>
/// <param name="world">The world.</param>
/// <param name="restart">Starts a server with its own settings, after a while.</param>
internal sealed class StrayServer(World world, Action<Server> restart)
{
    /// <summary>Runs a server alone. The caller has checked that the others can do without its data.</summary>
    public void RunAlone(Server server, bool isReplacement)
    {
        world.Network.OnArrival = Check;
        Crash(server);
        if (isReplacement)
            server.Wipe();
        var isMember = !server.IsStray && server.Stored.History.EnsembleId != 0;
        server.Start(isAlone: true);
        var life = server.Life;
        // The short runs end while the epoch is written.
        world.After(world.Chance.Next(1, world.Chance.Next(2) == 0 ? 20_000 : 3_000_000), () =>
        {
            if (!server.IsAlone || server.Life != life)
                return;
            var hasLed = server.Peer?.Role is Leading;
            if (hasLed && isMember)
                world.Fail($"Stray does not hold: server {server.Id} is a member, and runs alone");
            server.Crash(noticed: false);
            if (hasLed && world.Chance.Next(2) == 0)
                StoreWrite(server);
            if (world.Chance.Next(3) == 0)
                RunAlone(server, isReplacement: false);
            else
                restart(server);
        });
    }

    /// <summary>Empties an added server, and starts it without <c>join</c>. The invariants apply to it.</summary>
    public void LoseJoin(Server server)
    {
        Crash(server);
        server.Wipe();
        server.LacksJoin = true;
        server.Start();
        world.After(world.Chance.Next(1, 8_000_000), () =>
        {
            if (server.LacksJoin && server.Serves)
                world.Coverage.Hit(CombinationGoals.AddedCatchesUp);
            RestoreJoin(server);
        });
    }

    /// <summary>True if a server is right to stop for this reason. It then gets what its error advises.</summary>
    public bool Explains(Server server, string reason)
    {
        if (server.IsAlone && reason.Contains("its settings name no other voter", StringComparison.Ordinal))
        {
            world.Coverage.Hit(CombinationGoals.MemberIsRefused);
            return true;
        }

        if (!server.IsStray || !reason.Contains("has run alone", StringComparison.Ordinal))
            return false;
        world.Coverage.Hit(CombinationGoals.StrayStops);
        // A supervisor may restart it before an operator reads the error.
        if (world.Chance.Next(2) == 0)
            world.After(0, () => Wipe(server));
        return true;
    }

    /// <summary>Corrects the servers that have not returned, because the others may need them for a quorum.</summary>
    public void End()
    {
        foreach (var server in world.Servers)
        {
            RestoreJoin(server);
            // A member that has not read its data yet keeps it.
            if (server.IsAlone)
                server.Crash();
            Wipe(server);
        }
    }

    private static void Wipe(Server server)
    {
        if (!server.IsStray || server.IsAlone)
            return;
        if (server.IsUp)
            server.Crash();
        server.Wipe();
    }

    /// <summary>Stores the write of a client that the checks do not know, such as a health probe.</summary>
    private static void StoreWrite(Server server)
    {
        var stored = server.Stored.History;
        if (!stored.HasVote || stored.CurrentEpoch != server.Stored.Marks.LoneEpoch
            || Zxid.Epoch(stored.Last) == stored.CurrentEpoch)
        {
            return;
        }

        var encoder = new BatchEncoder();
        encoder.Add(new LoggedTxn(new TxnHeader(Zxid.Of(stored.CurrentEpoch, 1), 0, 0, 0), CheckTxn.Instance));
        server.Stored.Put(BatchAppended.Of(encoder.Finish()));
    }

    private void Crash(Server server)
    {
        if (server.IsUp)
            server.Crash(noticed: world.Chance.Next(2) == 0);
    }

    private void RestoreJoin(Server server)
    {
        if (!server.LacksJoin)
            return;
        Crash(server);
        server.LacksJoin = false;
        restart(server);
    }

    /// <summary>The invariants skip a stray server, so this checks that its lone epoch never counts.</summary>
    private void Check(Wire wire)
    {
        if (wire.From.Peer?.History is not { } history || !wire.From.IsStray || wire.From.Life != wire.FromLife)
            return;
        if (wire.Message is FollowerInfo { Vote: VoteState.New })
            world.Coverage.Hit(CombinationGoals.StrayJoins);
        else if (wire.Message is FollowerInfo or LeaderInfo && history.RanAlone)
            world.Fail($"Stray does not hold: server {wire.From.Id} has run alone, and takes part in an epoch");
    }
}
