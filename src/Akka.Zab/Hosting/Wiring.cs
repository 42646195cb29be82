using Akka.Actor;
using Akka.Zab.Metrics;
using Akka.Zab.Protocol;

namespace Akka.Zab.Hosting;

/// <summary>From the settings of a server to what each of its actors needs of them.</summary>
internal static class Wiring
{
    /// <summary>
    /// The longest message of an Akka client in bytes. Clients report half of it as the request limit. The minimum leaves room for
    /// the watches that a client sends when it reconnects.
    /// </summary>
    public static int LongestRequest(ZabSettings settings) => settings.Sessions.LargeWrites is null
        ? Math.Max(2 * settings.MaxRequestBytes, 512 << 10)
        : 2 * settings.Peer.MaxTransactionBytes;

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

    public static PeerContext Peer(
        ZabSettings settings, IPeerDirectory directory, IActorRef history, IActorRef replica, IActorRef sessions,
        int frame, bool hasRemoting, MemberMetrics? metrics = null, Action<Address>? onVote = null)
    {
        return new PeerContext
        {
            Self = settings.ServerId,
            Ensemble = Ensemble(settings),
            Reconfigurable = settings.Reconfigurable,
            Directory = settings.InProcessPeers ?? directory,
            History = history,
            Replica = replica,
            Sessions = sessions,
            DataFolder = settings.DataFolder,
            IsOnlyWriter = settings.History.IsOnlyWriter,
            Frame = frame,
            FindMissingDatabase = MissingFiles.WatchDatabases(settings),
            Metrics = metrics ?? MemberMetrics.None,
            OnVote = onVote,
            Random = new SecureRandom(),
            RepeaterTime = TimeProvider.System,
            Secrets = settings.Secrets,
            Settings = settings.Peer with
            {
                SingleServerWait = hasRemoting ? settings.SingleServerWait : TimeSpan.Zero,
            },
        };
    }
}
