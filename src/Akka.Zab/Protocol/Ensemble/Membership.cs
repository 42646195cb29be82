using System.Text;
using Akka.Zab.History;
using Akka.Zab.Tree;

namespace Akka.Zab.Protocol;

/// <summary>
/// Decides who votes: the participants of the last configuration in a server's history. Until that configuration is known to be
/// committed, those of the one before it vote too, and a quorum of each is needed. The next reconfiguration is
/// proposed only after that, so the second-to-last configuration is always committed.
/// </summary>
/// <remarks>
/// <para>
/// With reconfiguration off, the settings replace the configurations in the history. Whatever the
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
    private readonly bool reconfigurable;
    private readonly Action<Ensemble> learned;

    // Each configuration with the zxid of its transaction, which may differ from its version: see MembershipChanges.
    private readonly List<(Ensemble Ensemble, long Zxid)> known = [];
    private Ensemble configured;
    private bool isPinned;

    /// <param name="configured">The ensemble in the settings.</param>
    /// <param name="reconfigurable">True to use the configurations in the history; false to use the settings.</param>
    /// <param name="learned">Called with each configuration.</param>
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

    /// <summary>True if no reconfiguration awaits its commit.</summary>
    public bool IsSettled => isPinned || known.Count == 1;

    public ServerSet Voters { get; private set; }

    /// <summary>True if the settings name no other server, and the history cannot add one.</summary>
    public bool IsAlone => Latest.Members.Count == 1 && !(reconfigurable && Reconfiguration.HasAddresses(Latest));

    /// <summary>True if this server votes, and no other does.</summary>
    public bool IsSoleVoter(int server) => Voters.Count == 1 && Voters.Contains(server);

    public bool IsReachedBy(in ServerSet servers) => Latest.Quorum.IsReachedBy(servers)
        && (IsSettled || known[^2].Ensemble.Quorum.IsReachedBy(servers));

    /// <summary>During a reconfiguration either configuration may have committed writes, so both must be blocked.</summary>
    public bool IsBlockedBy(in ServerSet servers) => ((IQuorum)Latest.Quorum).IsBlockedBy(servers)
        && (IsSettled || ((IQuorum)known[^2].Ensemble.Quorum).IsBlockedBy(servers));

    public bool CanLead(int server) =>
        Latest.Quorum.CanLead(server) || (!IsSettled && known[^2].Ensemble.Quorum.CanLead(server));

    /// <summary>
    /// The latest members, and as observers the voters that an uncommitted change removes. One of those may have to
    /// lead, so a server without a history needs its address.
    /// </summary>
    public IReadOnlyList<Member> MembersForHint()
    {
        if (IsSettled)
            return Latest.Members;
        var leaving = known[^2].Ensemble.Members
            .Where(member => Voters.Contains(member.Id) && !Latest.Has(member.Id))
            .Select(static member => member with { Role = MemberRole.Observer });
        var members = Latest.Members;
        foreach (var member in leaving)
        {
            // A new member may have taken over the address of a leaving one.
            if (EnsembleText.TryMake([.. members, member], 0, out var hint))
                members = hint.Members;
        }

        return members;
    }

    /// <summary>
    /// The quorum of one configuration: its participants, counted by weight and group if they have any.
    /// </summary>
    /// <exception cref="ArgumentException">The weights or groups are invalid.</exception>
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
            throw new ArgumentException("If any server is in a group, every voter must be in one.");
        if (groups.Count <= 1 && !weighted)
            return new MajorityQuorum(voters);
        var quorums = groups.Values.Select(group => new WeightedQuorum(group)).ToArray();
        if (!Array.Exists(quorums, quorum => quorum.HasWeight))
            throw new ArgumentException("At least one voter must have a weight above 0.");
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

    /// <summary>Discards the members in the settings, so that a server without a history joins an ensemble.</summary>
    public void ForgetSettings() => Begin(configured = Ensemble.Unknown);

    /// <summary>Starts over with a tree that replaces the history.</summary>
    public void Reset(ZnodeTree tree)
    {
        if (reconfigurable)
            Begin(Recorded(tree) ?? configured);
    }

    /// <summary>Records a batch that was appended to the history.</summary>
    public void Append(TxnBatch batch)
    {
        if (!reconfigurable || !TxnCodec.IsReconfig(batch))
            return;
        var ensemble = Read(batch)
            ?? throw new InvariantViolatedException($"the configuration 0x{batch.LastZxid:x} cannot be parsed");
        Add(ensemble, batch.LastZxid);
    }

    /// <summary>Forgets the configurations after this zxid.</summary>
    public void TruncateTo(long zxid)
    {
        while (known.Count > 1 && known[^1].Zxid > zxid)
            known.RemoveAt(known.Count - 1);
        Recount();
    }

    /// <summary>Activates the last configuration up to this committed zxid.</summary>
    public void Commit(long zxid)
    {
        if (known.Count == 1 || known[1].Zxid > zxid)
            return;
        while (known.Count > 1 && known[1].Zxid <= zxid)
            known.RemoveAt(0);
        Recount();
    }

    /// <summary>
    /// Activates a configuration that another server knows to be committed, if this server's history has it. True if the active
    /// configuration changed.
    /// </summary>
    public bool Settle(long version)
    {
        var settled = known.FindIndex(one => one.Ensemble.Version == version);
        if (settled <= 0)
            return false;
        Commit(known[settled].Zxid);
        return true;
    }

    /// <summary>The configuration in a reconfiguration; null if it cannot be parsed.</summary>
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
