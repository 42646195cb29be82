using System.Text;
using Akka.Zab.History;
using Akka.Zab.Tree;

namespace Akka.Zab.Protocol;

/// <summary>
/// Who may vote: the participants of the last configuration in a server's history. Until that configuration is known to be
/// committed, those of the one before it vote too, and a quorum of each is needed. The next change of the ensemble is
/// proposed only after that, so the configuration before the last is committed for certain.
/// </summary>
/// <remarks>
/// <para>
/// Where the ensemble cannot be changed while it runs, the settings take the place of the history. Whatever the
/// configuration says, a server that has lost its history does not vote: see <see cref="VoteState"/>.
/// </para>
/// <para>
/// A leader that lacks a committed change needs the promises of a quorum of the old configuration. One of these servers
/// holds the change, since a quorum of the old configuration had to acknowledge it. Its history is better by that change, so
/// no such leader is ever established.
/// </para>
/// </remarks>
internal sealed class Membership : IQuorum
{
    private readonly Ensemble configured;
    private readonly bool reconfigurable;
    private readonly Action<Ensemble> learned;

    // Each configuration with the transaction that it came with. Its version may be another number: see Leading.Membership.
    private readonly List<(Ensemble Ensemble, long Zxid)> known = [];
    private bool isPinned;

    /// <param name="configured">The ensemble as the settings have it.</param>
    /// <param name="reconfigurable">Whether what the history says counts; otherwise the settings do.</param>
    /// <param name="learned">Told of each configuration.</param>
    public Membership(Ensemble configured, bool reconfigurable = false, Action<Ensemble>? learned = null)
    {
        this.configured = configured;
        this.reconfigurable = reconfigurable;
        this.learned = learned ?? (static _ => { });
        Begin(configured);
    }

    /// <summary>The last configuration that is known to be committed.</summary>
    public Ensemble Active => isPinned ? configured : known[0].Ensemble;

    /// <summary>The last configuration in the history.</summary>
    public Ensemble Latest => isPinned ? configured : known[^1].Ensemble;

    /// <summary>Whether there is no change whose commit is yet to come.</summary>
    public bool IsSettled => isPinned || known.Count == 1;

    public ServerSet Voters { get; private set; }

    public bool IsReachedBy(in ServerSet servers) => Latest.Quorum.IsReachedBy(servers)
        && (IsSettled || known[^2].Ensemble.Quorum.IsReachedBy(servers));

    /// <summary>Before a change is committed the configuration before it may have decided, after it the new one alone.</summary>
    public bool IsBlockedBy(in ServerSet servers) => ((IQuorum)Latest.Quorum).IsBlockedBy(servers)
        && (IsSettled || ((IQuorum)known[^2].Ensemble.Quorum).IsBlockedBy(servers));

    public bool CanLead(int server) =>
        Latest.Quorum.CanLead(server) || (!IsSettled && known[^2].Ensemble.Quorum.CanLead(server));

    /// <summary>
    /// Who votes in one configuration: its participants, and no observer. Their votes count by weight and group, if they
    /// have any.
    /// </summary>
    /// <exception cref="ArgumentException">No ensemble can be like that; the message says why.</exception>
    public static IQuorum QuorumOf(IReadOnlyList<Member> members)
    {
        var voters = default(ServerSet);
        var groups = new SortedDictionary<int, List<(int, int)>>();
        var weighted = false;
        foreach (var member in members)
        {
            if (member.Role != MemberRole.Participant)
                continue;
            voters.Add(member.Id);
            weighted |= member.Weight != 1;
            if (!groups.TryGetValue(member.Group, out var group))
                groups.Add(member.Group, group = []);
            group.Add((member.Id, member.Weight));
        }

        if (groups.Count > 1 && groups.ContainsKey(0))
            throw new ArgumentException("Where there are groups, every server that votes is in one.");
        if (groups.Count <= 1 && !weighted)
            return new MajorityQuorum(voters);
        var quorums = groups.Values.Select(group => new WeightedQuorum(group)).ToArray();
        if (!Array.Exists(quorums, quorum => quorum.HasWeight))
            throw new ArgumentException("No vote has a weight.");
        return quorums.Length == 1 ? quorums[0] : new HierarchicalQuorum(quorums);
    }

    /// <summary>
    /// Uses the members in the settings, if they name any, instead of those in the history. A restored history names the
    /// servers of the original ensemble, which must not be contacted.
    /// </summary>
    public void Pin() => isPinned = configured != Ensemble.Unknown;

    /// <summary>Uses the members in the history again.</summary>
    public void Unpin()
    {
        if (!isPinned)
            return;
        isPinned = false;
        Recount();
        foreach (var (ensemble, _) in known)
            learned(ensemble);
    }

    /// <summary>All history is in this tree.</summary>
    public void Reset(ZnodeTree tree)
    {
        if (reconfigurable)
            Begin(Recorded(tree) ?? configured);
    }

    /// <summary>The history has one more batch.</summary>
    public void Append(TxnBatch batch)
    {
        if (!reconfigurable || !TxnCodec.IsReconfig(batch))
            return;
        var ensemble = Read(batch)
            ?? throw new InvariantViolatedException($"the configuration 0x{batch.LastZxid:x} makes no sense");
        Add(ensemble, batch.LastZxid);
    }

    /// <summary>What comes after this is no part of history any more.</summary>
    public void TruncateTo(long zxid)
    {
        while (known.Count > 1 && known[^1].Zxid > zxid)
            known.RemoveAt(known.Count - 1);
        Recount();
    }

    /// <summary>Everything up to here is known to be committed.</summary>
    public void Commit(long zxid)
    {
        if (known.Count == 1 || known[1].Zxid > zxid)
            return;
        while (known.Count > 1 && known[1].Zxid <= zxid)
            known.RemoveAt(0);
        Recount();
    }

    /// <summary>
    /// Another server knows that a configuration is committed. If this server's history has that configuration, those before
    /// it count no longer. True if that is news.
    /// </summary>
    public bool Settle(long version)
    {
        var settled = known.FindIndex(one => one.Ensemble.Version == version);
        if (settled <= 0)
            return false;
        Commit(known[settled].Zxid);
        return true;
    }

    /// <summary>The configuration in a change of the ensemble; null if it makes no sense.</summary>
    public static Ensemble? Read(TxnBatch batch)
    {
        var config = Encoding.UTF8.GetString(((ReconfigTxn)TxnCodec.Decode(batch)[0].Body).Config);
        return EnsembleText.TryParse(config, out var ensemble) ? ensemble : null;
    }

    /// <summary>The last configuration in a history; null if none was recorded yet.</summary>
    public static Ensemble? Recorded(ZnodeTree tree, IReadOnlyList<TxnBatch> batches)
    {
        for (var i = batches.Count - 1; i >= 0; i--)
        {
            if (TxnCodec.IsReconfig(batches[i]) && Read(batches[i]) is { } ensemble)
                return ensemble;
        }

        return Recorded(tree);
    }

    /// <summary>The configuration in a tree; null if none was recorded yet.</summary>
    public static Ensemble? Recorded(ZnodeTree tree)
    {
        if (!tree.TryGet(PathRules.Config, out var znode) || znode.Data is not { Length: > 0 } data)
            return null;
        return EnsembleText.TryParse(Encoding.UTF8.GetString(data), out var ensemble) ? ensemble : null;
    }

    private void Begin(Ensemble ensemble)
    {
        known.Clear();
        Add(ensemble, ensemble.Version);
    }

    private void Add(Ensemble ensemble, long zxid)
    {
        known.Add((ensemble, zxid));
        Recount();
        if (!isPinned)
            learned(ensemble);
    }

    private void Recount() => Voters = IsSettled
        ? Latest.Quorum.Voters
        : Latest.Quorum.Voters.Or(known[^2].Ensemble.Quorum.Voters);
}
