using Akka.Zab.Protocol;

namespace Akka.Zab.Server.Host.ClusterMembership;

/// <summary>What a server that hears no application node concludes from the other servers' answers.</summary>
internal enum Finding
{
    None,

    /// <summary>This server is cut off, or in another cluster than the others.</summary>
    Outside,

    /// <summary>A quorum has answered, and nobody hears the application's nodes.</summary>
    ApplicationFailed,
}

/// <summary>The other servers' answers about one member of this server's cluster.</summary>
/// <param name="Answered">The servers that have answered.</param>
/// <param name="Seeing">Those that have the member, and hear it if it is an application node.</param>
/// <param name="InCluster">Those that are in any cluster.</param>
internal sealed record SecondOpinion(ServerSet Answered, ServerSet Seeing, ServerSet InCluster)
{
    /// <param name="ensemble">The members of the ensemble.</param>
    /// <param name="self">This server.</param>
    /// <param name="leader">The ensemble's leader, whose cluster counts as much as a quorum's.</param>
    /// <param name="own">The answers about this server.</param>
    /// <param name="lost">Those about each application node, once all have been silent for <c>stable-after</c>.</param>
    public static Finding Conclude(Ensemble ensemble, int self, int leader, SecondOpinion own, SecondOpinion[] lost)
    {
        var elsewhere = own.InCluster.Except(own.Seeing);
        if (elsewhere.Contains(leader) || ensemble.Quorum.IsReachedBy(elsewhere)) return Finding.Outside;
        return lost.Length == 0 ? Finding.None : lost.All(HasFailed) ? Finding.ApplicationFailed : Finding.Outside;

        bool HasFailed(SecondOpinion node)
        {
            var witnesses = node.Answered;
            witnesses.Add(self);
            return node.Seeing.Count == 0 && ensemble.Quorum.IsReachedBy(witnesses);
        }
    }
}
