using Akka.Zab.Protocol;
using Akka.Zab.Sessions;

namespace Akka.Zab.Hosting;

/// <summary>From the settings of a server to what each of its actors needs of them.</summary>
internal static class Wiring
{
    /// <summary>
    /// The longest message of an Akka client in bytes. Clients report half of it as the request limit. The minimum leaves room for
    /// the watches that a client sends when it reconnects.
    /// </summary>
    public static int LongestRequest(ZabSettings settings) => settings.Sessions.LimitsOnlyClientPort
        ? 2 * settings.Peer.MaxTransactionBytes
        : Math.Max(2 * settings.MaxRequestBytes, 512 << 10);

    /// <summary>Creates the budget of waiting output. A stored tree may exceed a limit that was lowered.</summary>
    public static OutputBudget Outputs(ZabSettings settings) =>
        new(settings.Memory.MaxWaitingOutput, Math.Max(settings.Peer.Rules.MaxBytes, settings.Memory.MaxTree));

    public static InFlightBudget AkkaRestores(ZabSettings settings) => new(settings.Peer.Rules.MaxWatchBytes);

    /// <summary>The members in the settings, with their addresses if they have any.</summary>
    public static Member[] Members(ZabSettings settings) => [.. settings.Members.Select(member =>
        new Member(member.Id, member.IsObserver ? MemberRole.Observer : MemberRole.Participant)
        {
            Host = member.Address?.Host?.Trim('[', ']') ?? "",
            Port = member.Address?.Port ?? 0,
            ElectionPort = member.Address?.Port is { } port ? port < 65535 ? port + 1 : port - 1 : 0,
            Client = member.Client,
            Weight = member.Weight,
            Group = member.Group,
        })];

    /// <summary>The ensemble as the settings have it.</summary>
    public static Ensemble Ensemble(ZabSettings settings) =>
        settings.Join.Count > 0 ? Protocol.Ensemble.Unknown : new Ensemble(Members(settings));
}
