using Akka.Zab.Client;
using Akka.Zab.Tree;

namespace Akka.Zab.Protocol;

/// <summary>From a request to change the ensemble to the members that it would have.</summary>
internal static class Reconfiguration
{
    /// <summary>The members after the change, or why there is no such change.</summary>
    /// <param name="request">What is asked.</param>
    /// <param name="current">The ensemble that it starts from.</param>
    /// <param name="members">The members after it.</param>
    public static ZabError Plan(Reconfigure request, Ensemble current, out IReadOnlyList<Member> members)
    {
        members = current.Members;
        if (request.FromVersion != -1 && request.FromVersion != current.Version)
            return ZabError.BadVersion;
        if (request.NewMembers is { } whole && !string.IsNullOrWhiteSpace(whole))
        {
            if (!EnsembleText.TryParse(whole, out var ensemble))
                return ZabError.BadArguments;
            members = ensemble.Members;
        }
        else if (current.IsWeighted || !TryChange(request, current, out members))
        {
            // Which group a server belongs to, only a whole configuration says.
            return ZabError.BadArguments;
        }

        foreach (var member in members)
        {
            if (member.Host.Length == 0)
                return ZabError.BadArguments;
        }

        return ZabError.Ok;
    }

    /// <summary>A server by itself, which no other could find, has no configuration.</summary>
    public static bool HasAddresses(Ensemble ensemble) =>
        ensemble.Members.Count > 0 && ensemble.Members[0].Host.Length > 0;

    /// <summary>The members that a new leader writes down, or null if the tree has them already.</summary>
    /// <remarks>
    /// Where the ensemble cannot be changed, clients are not told of addresses for them, as by a ZooKeeper that is
    /// configured by a file: Curator's before 5.5 take what they are told in the place of their own connect string, and
    /// lose the chroot in it.
    /// </remarks>
    /// <param name="configured">The ensemble as the settings have it.</param>
    /// <param name="recorded">As the tree has it; null if nothing is there yet.</param>
    /// <param name="reconfigurable">Whether the tree counts from when something is there; else the settings do.</param>
    public static IReadOnlyList<Member>? ToRecord(Ensemble configured, Ensemble? recorded, bool reconfigurable)
    {
        if (!HasAddresses(configured))
            return null;
        var silent = ClientAddresses.Remove(configured.Members);
        var members = reconfigurable ? configured.Members : silent;
        if (recorded is null)
            return members;
        if (reconfigurable && WasRequested(recorded))
            return null;
        // What was written while it could not be changed lacks the clients' addresses.
        return IsSame(recorded.Members, members) || (reconfigurable && !IsSame(recorded.Members, silent)) ? null : members;
    }

    /// <summary>
    /// True if a client's reconfiguration made the record. A record of the settings has an epoch's zxid 0 as its
    /// version, or a version in epoch 0 if it was imported.
    /// </summary>
    private static bool WasRequested(Ensemble recorded) =>
        Zxid.Epoch(recorded.Version) != 0 && Zxid.Counter(recorded.Version) != 0;

    private static bool IsSame(IReadOnlyList<Member> some, IReadOnlyList<Member> others) =>
        EnsembleText.Of(some, 0) == EnsembleText.Of(others, 0);

    /// <summary>
    /// As ZooKeeper does it: who leaves goes first, then who joins is added or replaces its namesake. Where nobody does,
    /// the ensemble stays as it is, under a new version.
    /// </summary>
    private static bool TryChange(Reconfigure request, Ensemble current, out IReadOnlyList<Member> members)
    {
        members = [];
        var next = new SortedDictionary<int, Member>();
        foreach (var member in current.Members)
            next.Add(member.Id, member);
        foreach (var id in Parts(request.Leaving))
        {
            if (!EnsembleText.TryParseNumber(id, 1, 255, out var server))
                return false;
            next.Remove(server);
        }

        foreach (var text in Parts(request.Joining))
        {
            if (!EnsembleText.TryParseServer(text, out var member))
                return false;
            next[member.Id] = member;
        }

        members = [.. next.Values];
        return EnsembleText.TryMake(members, 0, out _);
    }

    private static string[] Parts(string? list) =>
        list?.Split([',', '\n'], StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries) ?? [];
}
