namespace Akka.Zab.Migration.Tests;

/// <summary>The faults of one live migration. Twenty-four consecutive seeds cover all combinations.</summary>
internal sealed record MovePlan(int Seed)
{
    /// <summary>True if the follow processes are suspended while ZooKeeper commits its last writes.</summary>
    public bool SuspendsFollowers => Seed % 2 == 0;

    /// <summary>True if the leader that is killed during the follow phase rejoins. Otherwise its log stays behind.</summary>
    public bool RestartsLeader => Seed / 2 % 4 != 1;

    /// <summary>True if the last two of three servers commit more writes after the first has stopped.</summary>
    public bool StopsSlowly => Seed / 2 % 4 == 2;

    /// <summary>How many followers stop before the leader, at most.</summary>
    public int StopsBeforeLeader => Seed % 3;

    public List<int> StopOrder(IEnumerable<int> running, int leader)
    {
        var order = running.Where(id => id != leader).ToList();
        if (Seed / 2 % 4 == 3) order.Reverse();
        order.Insert(Math.Min(StopsBeforeLeader, order.Count), leader);
        return order;
    }
}
