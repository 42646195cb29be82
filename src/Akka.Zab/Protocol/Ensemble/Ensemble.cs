using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace Akka.Zab.Protocol;

/// <summary>The servers that make up the ensemble, and who of them decides: one configuration.</summary>
internal sealed class Ensemble
{
    private long quorumHash;

    /// <param name="members">The servers; at least one votes.</param>
    /// <param name="quorum">Who decides; null for what follows from the members' groups and weights.</param>
    /// <param name="version">The transaction that made it; 0 if it comes from settings.</param>
    /// <exception cref="ArgumentException">No ensemble can be like that; the message says why.</exception>
    public Ensemble(IReadOnlyList<Member> members, IQuorum? quorum = null, long version = 0)
    {
        var all = default(ServerSet);
        foreach (var member in members)
        {
            if (member.Id is < 1 or > 255)
                throw new ArgumentException($"Server id {member.Id} is not between 1 and 255.");
            if (all.Contains(member.Id))
                throw new ArgumentException($"Server id {member.Id} is used twice.");
            all.Add(member.Id);
        }

        Members = members;
        All = all;
        Version = version;
        Quorum = quorum ?? Membership.QuorumOf(members);
        if (Quorum.Voters.Count == 0)
            throw new ArgumentException("An ensemble needs at least one server that votes.");
    }

    private Ensemble()
    {
        Members = [];
        Quorum = new MajorityQuorum(default);
    }

    /// <summary>What a server knows that has yet to be told who the others are: nobody decides.</summary>
    public static Ensemble Unknown { get; } = new();

    public IReadOnlyList<Member> Members { get; }

    public IQuorum Quorum { get; }

    /// <summary>The ids of the members.</summary>
    public ServerSet All { get; }

    /// <summary>The zxid of the transaction that made it; 0 if it comes from settings.</summary>
    public long Version { get; }

    /// <summary>A hash of the voters with their weights and groups. Servers with the same hash have the same quorums.</summary>
    public long QuorumHash => quorumHash != 0 ? quorumHash : quorumHash = HashVoters();

    /// <summary>Whether votes differ in their weight, or are counted by group.</summary>
    public bool IsWeighted
    {
        get
        {
            foreach (var member in Members)
            {
                if (member.Role == MemberRole.Participant && (member.Group != 0 || member.Weight != 1))
                    return true;
            }

            return false;
        }
    }

    public bool Votes(int server) => Quorum.Voters.Contains(server);

    public bool Has(int server) => All.Contains(server);

    /// <summary>True if a member has this id and, unless that server has none, this address.</summary>
    public bool Lists(Member server) => Find(server.Id) is { } member && (server.Host.Length == 0
        || (member.Port == server.Port && member.Host.Equals(server.Host, StringComparison.OrdinalIgnoreCase)));

    /// <summary>The member of that id, or null.</summary>
    public Member? Find(int server)
    {
        foreach (var member in Members)
        {
            if (member.Id == server)
                return member;
        }

        return null;
    }

    private long HashVoters()
    {
        var voters = Members.Where(member => Votes(member.Id)).OrderBy(static member => member.Id)
            .Select(static member => FormattableString.Invariant($"{member.Id}:{member.Weight}:{member.Group}"));
        return BinaryPrimitives.ReadInt64LittleEndian(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join(' ', voters))));
    }
}
