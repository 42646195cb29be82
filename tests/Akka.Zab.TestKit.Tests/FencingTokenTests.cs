using Akka.Actor;
using Akka.Zab.Client.Coordination;

namespace Akka.Zab.TestKit.Tests;

/// <summary>A test gives an actor a fencing token, without an ensemble or a cluster.</summary>
public sealed class FencingTokenTests : ActorTest
{
    private static readonly Props Plain = Props.Create<Entity>();

    [Fact]
    public async Task Each_actor_has_its_own_token_which_its_descendants_and_restarts_share()
    {
        var old = Sys.ActorOf(Plain.WithFencingToken(1));
        var successor = Sys.ActorOf(Plain.WithFencingToken(1).WithFencingToken(long.MaxValue));

        var grandchild = await (await successor.Ask<IActorRef>(Plain)).Ask<IActorRef>(Plain);
        old.Tell(new InvalidOperationException("The actor restarts."));

        Assert.Equal(1, await old.Ask<long>("token"));
        Assert.Equal(long.MaxValue, await successor.Ask<long>("token"));
        Assert.Equal(long.MaxValue, await grandchild.Ask<long>("token"));
    }

    [Fact]
    public void The_token_and_the_other_settings_of_the_props_keep_each_other()
    {
        var props = Plain.WithDeploy(Deploy.Local).WithDispatcher("a").WithMailbox("b").WithFencingToken(7);

        Assert.Equal(("a", "b", Scope.Local), (props.Dispatcher, props.Mailbox, props.Deploy.Scope));
        Assert.Equal(7, ActorOfAsTestActorRef<Entity>(Plain.WithFencingToken(7)).UnderlyingActor.Token);
    }

    [Fact]
    public async Task An_actor_without_a_token_still_fails()
    {
        Sys.ActorOf(Plain.WithFencingToken(1));
        Sys.EventStream.Subscribe(TestActor, typeof(Event.Error));

        Sys.ActorOf(Plain);

        var error = await ExpectMsgAsync<Event.Error>();
        var cause = Assert.IsType<InvalidOperationException>(error.Cause.GetBaseException());
        Assert.Contains("WithFencingToken", cause.Message, StringComparison.Ordinal);
    }

    [Theory, InlineData(0), InlineData(-1)]
    public void A_token_is_positive(long token) =>
        Assert.Throws<ArgumentOutOfRangeException>(() => Plain.WithFencingToken(token));

    private sealed class Entity : ReceiveActor
    {
        public Entity()
        {
            Receive<string>(_ => Sender.Tell(Token));
            Receive<Props>(child => Sender.Tell(Context.ActorOf(child)));
            Receive<Exception>(Fail);

            static void Fail(Exception failure) => throw failure;
        }

        public long Token { get; } = ZabLease.FencingTokenOf(Context);
    }
}
