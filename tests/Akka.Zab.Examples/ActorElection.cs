using System.Threading.Channels;
using Akka.Actor;
using Akka.Zab.Client.Leadership;

namespace Akka.Zab.Examples;

/// <summary>Leader election for actors: a new actor for each term.</summary>
public class ActorElection(Ensembles ensembles) : Example(ensembles)
{
    private sealed class Scheduler(ChannelWriter<long> store, long fencingToken) : UntypedActor
    {
        protected override void PreStart() => store.TryWrite(fencingToken);

        protected override void OnReceive(object message) => Context.Stop(Self);
    }

    private sealed class Exporter : ReceiveActor
    {
        private readonly Hold _hold;

        public Exporter(Hold hold) => _hold = hold;

        protected override void PostStop() => _hold.DisposeAsync().AsTask().Wait(TimeSpan.FromSeconds(3));
    }

    [Theory, MemberData(nameof(Everywhere))]
    public async Task Release_a_lock_when_an_actor_stops(Via via)
    {
        await using var zab = await ConnectAsync(via);
        var hold = await new ZabMutex(zab, "/locks/export").AcquireAsync(ct);
        var system = ActorSystem.Create("app");
        await system.ActorOf(Props.Create(() => new Exporter(hold))).Ask<ActorIdentity>(new Identify(null), ct);

        await system.Terminate();

        Assert.Null(await zab.ExistsAsync(hold.Path, cancellation: ct));
    }

    [Theory, MemberData(nameof(Everywhere))]
    public async Task Run_an_actor_for_each_term(Via via)
    {
        await using var sessions = Sessions(via);
        var (system, tokens) = (ActorSystem.Create("app"), Channel.CreateUnbounded<long>());
        var (store, rival) = (tokens.Writer, new ZabElection(sessions, "/leaders/scheduler", "rival"));

        var manager = system.ActorOf(ZabLeadership.Props(
            sessions, "/leaders/scheduler",
            term => Props.Create(() => new Scheduler(store, term.FencingToken)),
            id: Environment.MachineName));

        var first = await tokens.Reader.ReadAsync(ct);
        Assert.Equal(new Candidate(Environment.MachineName, first), await rival.GetLeaderAsync(ct));
        manager.Tell("resign");
        Assert.True(await tokens.Reader.ReadAsync(ct) > first);
        await system.Terminate();
        await using var successor = await rival.LeadAsync(ct);
    }
}
