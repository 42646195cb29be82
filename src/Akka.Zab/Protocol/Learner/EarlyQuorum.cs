namespace Akka.Zab.Protocol;

/// <summary>
/// Decides how far a follower may commit before the leader's COMMIT, from what it knows of the journals in this epoch. The safety
/// argument is in <c>docs/internals/protocol.md</c>.
/// </summary>
/// <param name="self">The follower's id.</param>
/// <param name="leader">The leader's id.</param>
/// <param name="membership">The follower's configuration.</param>
internal sealed class EarlyQuorum(int self, int leader, Membership membership)
{
    private readonly QuorumCount journals = new(membership);
    private Held? held;
    private long durable;
    private long token;

    /// <summary>Records the token by which the other followers of this leader are recognised.</summary>
    public void OnProposal(Propose propose)
    {
        if (propose.Token != 0)
            token = propose.Token;
    }

    public void OnHeld(Held message)
    {
        held = message;
        journals.Reach(leader, message.Zxid);
    }

    /// <summary>Records what the follower's own journal holds.</summary>
    public void OnDurable(long zxid)
    {
        durable = zxid;
        journals.Reach(self, zxid);
    }

    /// <summary>Counts another follower's journal, unless it follows another leader or epoch.</summary>
    public void OnPeerAck(PeerAck ack)
    {
        if (token != 0 && ack.Token == token)
            journals.Reach(ack.Server, ack.Zxid);
    }

    /// <summary>The zxid up to which the follower may commit; at least <paramref name="committed"/>.</summary>
    public long Decided(long committed)
    {
        if (held is null || held.Zxid <= committed)
            return committed;
        // The leader omits its COMMIT in this case, so nothing but the journal may be waited for.
        if (held.Suffices)
            return Math.Clamp(durable, committed, held.Zxid);
        return membership.IsSettled && membership.Active.QuorumHash == held.QuorumHash
            ? Math.Min(held.Zxid, journals.ReachedByQuorum(committed))
            : committed;
    }
}
