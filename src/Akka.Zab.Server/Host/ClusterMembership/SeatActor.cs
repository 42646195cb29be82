using System.Collections.Immutable;
using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using Akka.Zab.Hosting;
using Akka.Zab.Protocol;

namespace Akka.Zab.Server.Seats;

/// <summary><c>/user/seat</c>: keeps this server in the Akka cluster, as <see cref="Seat"/> has it.</summary>
internal sealed class SeatActor : ReceiveActor, IWithTimers
{
    /// <summary>So often in a row the others must say that their cluster is without this server, which may be joining.</summary>
    const int MissingForGood = 4;

    static readonly TimeSpan _soon = TimeSpan.FromSeconds(1);
    static readonly TimeSpan _doubtful = TimeSpan.FromSeconds(3);
    static readonly TimeSpan _nowAndThen = TimeSpan.FromSeconds(10);

    readonly Cluster.Cluster _cluster = Cluster.Cluster.Get(Context.System);
    readonly ILoggingAdapter _log = Context.GetLogger();
    readonly ClusterPlan _plan;
    readonly MemberActors _server;
    readonly Acquaintances _acquaintances;
    readonly TaskCompletionSource _anew;

    (bool Serves, bool Leads) _standing;
    TimeSpan _since = Now;
    TimeSpan _nextTurn;
    int _missing;
    bool _wasRemoved;
    ImmutableArray<Address> _asked = [];

    public SeatActor(ClusterPlan plan, MemberActors server, Acquaintances acquaintances, TaskCompletionSource anew)
    {
        (_plan, _server, _acquaintances, _anew) = (plan, server, acquaintances, anew);
        Receive<Look>(_ => _server.Peer.Tell(new GetPeerStatus()));
        Receive<PeerStatus>(OnStatus);
        Receive<ClusterEvent.IMemberEvent>(OnMember);
        Receive<Seen>(seen => _missing = seen.IsMissing ? _missing + 1 : 0);
        Receive<Turn>(turn =>
        {
            if (turn.HasCome) BeginAnew();
            else _server.Standing.Tell(new StandingActor.Stay());
        });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart()
    {
        var self = Self;
        _cluster.Subscribe(self, ClusterEvent.SubscriptionInitialStateMode.InitialStateAsEvents, typeof(ClusterEvent.IMemberEvent));
        _cluster.RegisterOnMemberRemoved(() => self.Tell(new Look()));
        self.Tell(new Look());
    }

    protected override void PostStop() => _cluster.Unsubscribe(Self);

    static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    Place Place => _cluster.IsTerminated ? Place.Removed
        : _cluster.SelfMember.Status == MemberStatus.Removed ? Place.Outside : Place.Inside;

    void OnStatus(PeerStatus status)
    {
        var place = Place;
        Timers.StartSingleTimer(nameof(Look), new Look(), place != Place.Inside ? _soon : _missing > 0 ? _doubtful : _nowAndThen);
        var standing = (status.Serving, status.Serving && status.Role == ServerRole.Leading);
        if (standing != _standing) (_standing, _since) = (standing, Now);
        var everyone = status.SyncedFollowers + status.SyncedObservers + 1 >= status.Ensemble.Members.Count;
        var seat = new Seat(place, _missing >= MissingForGood, _standing.Serves, _standing.Leads, everyone, Now - _since);
        switch (seat.Next)
        {
            case Step.Stay when place == Place.Inside:
                if (status.Serving) IsSeenAsync(Context.System, status, _cluster.SelfUniqueAddress.Uid).PipeTo(Self);
                break;
            case Step.Join:
                Ask(status, founds: false);
                break;
            case Step.Found:
                Ask(status, _plan.Founds);
                break;
            case Step.GiveUp:
                _log.Info("This server is in another Akka cluster than the other servers; it leaves its own to join theirs");
                _cluster.Down(_cluster.SelfAddress);
                break;
            case Step.BeginAnew:
                BeginAnew();
                break;
            case Step.BeginAnewInTurn when Now >= _nextTurn:
                // Two that try at the same moment find each other gone, and try again at different ones.
                _nextTurn = Now + (3 * _soon) + (status.ServerId * TimeSpan.FromMilliseconds(370));
                _server.Standing.Tell(new StandingActor.Withdraw());
                CanGoAsync(Context.System, status).PipeTo(Self);
                break;
        }
    }

    /// <summary>Remembers who is in the cluster with this server; from its removal on, who was.</summary>
    void OnMember(ClusterEvent.IMemberEvent told)
    {
        var isGone = told is ClusterEvent.MemberDowned or ClusterEvent.MemberRemoved;
        _wasRemoved |= isGone && told.Member.UniqueAddress.Equals(_cluster.SelfUniqueAddress);
        if (_wasRemoved) return;
        var known = _acquaintances.Known;
        _acquaintances.Known = isGone ? known.Remove(told.Member.Address) : known.Add(told.Member.Address);
    }

    /// <summary>Asks for a cluster until one lets this server in, with itself first if it may found one.</summary>
    void Ask(PeerStatus status, bool founds)
    {
        var self = _cluster.SelfAddress;
        var others = _plan.Seeds
            .Concat(Others(status).Select(member => StandingActor.AddressOf(member, Context.System)))
            .Concat(_acquaintances.Known).Where(address => !address.Equals(self)).Distinct();
        ImmutableArray<Address> asked = founds ? [self, .. others] : [.. others];
        if (_plan.Seeds.IsEmpty || asked.IsEmpty || asked.SequenceEqual(_asked)) return;
        _asked = asked;
        _cluster.JoinSeedNodes(asked);
    }

    static Protocol.Member[] Others(PeerStatus status) =>
        [.. status.Ensemble.Members.Where(member => member.Id != status.ServerId && member.Host.Length > 0)];

    /// <summary>Whether the cluster in which the others are has this server's node. The leader decides, or a quorum.</summary>
    static async Task<Seen> IsSeenAsync(ActorSystem system, PeerStatus status, int node)
    {
        var others = await StandingActor.AskAsync(system, Others(status), node, _soon);
        var without = Those(others, other => other.InCluster && !other.SeesNode);
        return new Seen(IsMissing: without.Contains(status.Leader) || status.Ensemble.Quorum.IsReachedBy(without));
    }

    /// <summary>Whether the others can do without this server for a moment.</summary>
    static async Task<Turn> CanGoAsync(ActorSystem system, PeerStatus status)
    {
        var (quorum, others) = (status.Ensemble.Quorum, Others(status));
        // Where the quorum needs every server, there is no better time.
        if (!quorum.IsReachedBy(new ServerSet([.. others.Select(other => other.Id)]))) return new Turn(HasCome: true);
        var serving = Those(await StandingActor.AskAsync(system, others, node: 0, _soon), other => other.Serves);
        return new Turn(quorum.IsReachedBy(serving));
    }

    static ServerSet Those(Dictionary<int, Standing> servers, Func<Standing, bool> are) =>
        new([.. servers.Where(server => are(server.Value)).Select(server => server.Key)]);

    void BeginAnew()
    {
        _log.Info("The Akka cluster has removed this server; it restarts its actor system to join again");
        _anew.TrySetResult();
        Context.Stop(Self);
    }

    /// <summary>Time to see how things stand.</summary>
    sealed record Look;

    /// <summary>Whether the others' cluster is without this server.</summary>
    sealed record Seen(bool IsMissing);

    /// <summary>Whether it is this server's turn to begin anew.</summary>
    sealed record Turn(bool HasCome);
}

/// <summary>Whom a server knows from the Akka cluster, from one of its actor systems to the next.</summary>
internal sealed class Acquaintances
{
    public ImmutableHashSet<Address> Known { get; set; } = [];
}
