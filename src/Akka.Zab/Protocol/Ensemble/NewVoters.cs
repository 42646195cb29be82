using Akka.Actor;
using Akka.Zab.Client;
using Akka.Zab.Client.Remoting;

namespace Akka.Zab.Protocol;

/// <summary>
/// Keeps <c>zab members add</c> and the console from adding a voter that does not run. It would enlarge the quorum
/// without voting, so that one failure fewer stops all writes. ZooKeeper's own request has no such check.
/// </summary>
/// <remarks>
/// A request asks for the check by writing <c>running.ID=</c> for <c>server.ID=</c>. ZooKeeper ignores the text
/// before the dot, so it accepts the request without the check.
/// </remarks>
internal static class NewVoters
{
    private const string Key = "running.";

    /// <summary>Makes an entry <c>ID=SPEC</c> or <c>server.ID=SPEC</c> ask for the check.</summary>
    public static string Checked(string entry) =>
        Key + (entry.StartsWith("server.", StringComparison.Ordinal) ? entry["server.".Length..] : entry);

    /// <summary>True if the request asks for the check.</summary>
    public static bool MustRun(Reconfigure request) =>
        request.Joining?.Split(',').Any(static entry => entry.StartsWith(Key, StringComparison.Ordinal)) == true;

    /// <summary>Returns those that gain a vote. A voter that moves is none of them: it waits to be contacted.</summary>
    public static IEnumerable<Member> Among(IEnumerable<Member> members, Ensemble current) =>
        members.Where(member => member.Role == MemberRole.Participant && !current.Votes(member.Id));

    /// <summary>True if a learner's actor system has the member's address, or is the leader's own.</summary>
    public static bool IsAt(Member member, Address learner) => learner.Host is null
        || (learner.Port == member.Port
            && learner.Host.Equals(SocketTransport.HostOf(member.Host), StringComparison.OrdinalIgnoreCase));

    /// <summary>Explains <see cref="ZabError.NewConfigNoQuorum"/> for a request with these new voters.</summary>
    public static string Refusal(IReadOnlyCollection<Member> voters) =>
        "Nothing was changed: the leader has no up-to-date follower that is "
        + string.Join(", or none that is ", voters.Select(
            static voter => $"server {voter.Id} at {SocketTransport.HostOf(voter.Host)}:{voter.Port}"))
        + ". Check that the id and the address are exactly those in the new server's settings, and that zab status "
        + "shows it as a follower. A quorum of the new voters must be up too.";
}
