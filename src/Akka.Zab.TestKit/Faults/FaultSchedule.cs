namespace Akka.Zab.TestKit;

internal enum FaultKind
{
    ExpireSession,
    Disconnect,
    LoseNextReply,
    KillLeader,
    Stop,
    Partition,
    Restart,
}

/// <summary>A fault at a numbered fault point. <paramref name="Server"/> is the target of the kinds that need one.</summary>
internal sealed record Fault(int Point, FaultKind Kind, int Server)
{
    public string Describe(int client) => $"point {Point}: " + Kind switch
    {
        FaultKind.ExpireSession => $"expire the session of client {client}",
        FaultKind.Disconnect => $"disconnect client {client}",
        FaultKind.LoseNextReply => $"lose the next reply to client {client}",
        FaultKind.KillLeader => "kill the leader",
        FaultKind.Stop => $"stop server {Server}",
        FaultKind.Partition => $"partition server {Server}",
        _ => $"restart server {Server}",
    };
}

/// <summary>The faults of a seed: a function of the seed, the number of servers and the number of the fault point.</summary>
internal sealed class FaultSchedule(int seed, int servers)
{
    private const int PointsPerFault = 3;

    private static readonly FaultKind[] Kinds = Enum.GetValues<FaultKind>();

    private readonly Random _random = new(seed);
    private int _point;

    /// <summary>Returns the fault of the next point; null if it has none.</summary>
    public Fault? Next()
    {
        var hasFault = _random.Next(PointsPerFault) == 0;
        var fault = new Fault(++_point, Kinds[_random.Next(Kinds.Length)], _random.Next(servers) + 1);
        // Fewer than three servers have no majority without one of them.
        if (servers < 3 && fault.Kind >= FaultKind.KillLeader) fault = fault with { Kind = FaultKind.Restart };
        return hasFault ? fault : null;
    }
}
