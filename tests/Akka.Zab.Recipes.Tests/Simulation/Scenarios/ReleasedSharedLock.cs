using System.Text;
using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Recipes.Tests.Simulation.Scenarios;

/// <summary>
/// The readers and writers of release 0.11, which take their tokens from a write to the lock's znode. Upgrades have not
/// changed since.
/// </summary>
internal sealed class ReleasedSharedLock(ZabClient zab, string path)
{
    private readonly WaitingLine _line = new(zab, path);

    public async Task<Hold> AcquireAsync(string kind, CancellationToken cancellationToken)
    {
        var deadline = new Deadline(cancellationToken);
        var turn = (await _line.AcquireAsync(kind, NodeTags.MarkerOf(kind), [], deadline))!;
        try
        {
            for (; ; turn = (await _line.WaitAsync(turn, deadline))!)
            {
                var (token, upgrade) = await GrantAsync(turn, cancellationToken);
                if (token is not null) return new Hold(zab, _line.PathOf(turn.WaitNode), token.Value);
                if (upgrade is not null) await _line.WatchAsync(upgrade, deadline);
            }
        }
        catch
        {
            zab.Hub.CleanUp(_line.LeaveAsync(turn.WaitNode));
            throw;
        }
    }

    // The simulated queues are short, so every turn has a listing.
    private async Task<(long? Token, WaitNode? Upgrade)> GrantAsync(Turn turn, CancellationToken cancellationToken)
    {
        var (line, stat) = turn.Listing!;
        var hasUpgrade = line.Exists(static node => node.Kind == LockRules.Upgrading);
        if (stat.ChildrenZxid == turn.Zxid || (!hasUpgrade && stat.Version == 0)) return (turn.Zxid, null);
        if (hasUpgrade)
        {
            var data = await zab.Unordered.GetDataAsync(path, false, cancellationToken);
            if (line.Find(node => node.Name == Encoding.UTF8.GetString(data.Data ?? [])) is { } named)
                return (null, named);
        }
        try
        {
            var results = await zab.MultiAsync(
                [new Check(_line.PathOf(turn.WaitNode)), new SetData(path, [], hasUpgrade ? stat.Version : -1)],
                cancellationToken);
            return (((StatReply)results[^1]).Stat.ModifiedZxid, null);
        }
        catch (ZabException e) when (e.Error is ZabError.BadVersion or ZabError.ConnectionLoss)
        {
            return (null, null);
        }
    }
}
