using Akka.Actor;
using Akka.Zab.Client;
using Akka.Zab.Client.Actors;

namespace Akka.Zab.Actors.Tests.Messages;

/// <summary>What each of <see cref="ActorUses"/> costs in a process whose actors come and go.</summary>
[Collection(nameof(SteadyCost))]
[Trait("Tier", "System")]
public sealed class ActorCostContractTests(OneServer server) : MessageTest(server), IClassFixture<OneServer>
{
    [Theory, MemberData(nameof(ActorContractTests.Uses), MemberType = typeof(ActorContractTests))]
    public async Task A_use_costs_no_more_after_a_thousand_stopped_actors(string name)
    {
        await using var sessions = new ZabSessions(Servers);
        var (zab, front) = (await sessions.GetAsync(), ZabClientActor.Start(Sys, sessions));
        var created = await zab.CreateAsync("/a", []);
        var tools = new ActorTools(front, zab, sessions, created.Path, created.Stat.CreatedZxid) { Writes = 1 };
        var props = Props.Create(() => new ShortLived(ActorUses.All[name], tools));

        for (var cost = new SteadyCost(); cost.Next();)
        {
            var actor = Sys.ActorOf(props);
            await actor.WatchAsync().WaitAsync(Timeout);
            // A stopped actor gets the replies to its last requests.
            front.Tell(new Exists("/a"), actor);
            await front.Ask<StatReply>(new Exists("/a"));
        }
    }

    private sealed class ShortLived(ActorUse use, ActorTools tools) : UntypedActor
    {
        protected override void PreStart() => use.Begin(Context, tools);

        protected override void PostStop() => use.End?.Invoke(tools);

        protected override void OnReceive(object message)
        {
            if (use.Confirmation.IsInstanceOfType(message)) Context.Stop(Self);
        }
    }
}
