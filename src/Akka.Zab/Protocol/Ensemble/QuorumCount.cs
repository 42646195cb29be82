using System.Runtime.InteropServices;

namespace Akka.Zab.Protocol;

/// <summary>
/// Tracks the position that a quorum of servers has reached. Discovery, commits and confirmed reads all use it.
/// </summary>
/// <param name="quorum">The quorum, which may change while servers are counted.</param>
internal sealed class QuorumCount(IQuorum quorum)
{
    private readonly Dictionary<int, long> reached = [];
    private ServerSet servers;

    /// <summary>The servers that are counted.</summary>
    public ref readonly ServerSet Servers => ref servers;

    /// <summary>True if these servers are a quorum, whatever their positions.</summary>
    public bool HasQuorum => quorum.IsReachedBy(servers);

    /// <summary>Records a server's position, which implies all earlier ones.</summary>
    public void Reach(int server, long point)
    {
        ref var known = ref CollectionsMarshal.GetValueRefOrAddDefault(reached, server, out var isCounted);
        known = isCounted ? Math.Max(known, point) : point;
        servers.Add(server);
    }

    /// <summary>Stops counting a server.</summary>
    public void Forget(int server)
    {
        reached.Remove(server);
        servers.Remove(server);
    }

    /// <summary>The highest position that a quorum has reached.</summary>
    /// <param name="known">A position that a quorum reached earlier; the result is never lower.</param>
    public long ReachedByQuorum(long known)
    {
        foreach (var (_, candidate) in reached)
        {
            if (candidate <= known)
                continue;
            var holders = default(ServerSet);
            foreach (var (server, point) in reached)
            {
                if (point >= candidate)
                    holders.Add(server);
            }

            if (quorum.IsReachedBy(holders))
                known = candidate;
        }

        return known;
    }
}
