using Akka.Actor;
using Akka.Configuration;
using Akka.TestKit;
using Akka.Zab.Client;
using Akka.Zab.Client.Codecs;
using Akka.Zab.Protocol;

namespace Akka.Zab.Tests.Protocol;

/// <summary>Messages between servers, over Akka.Remote between two actor systems.</summary>
public sealed class WireTests : ActorTest
{
    private const int Frame = 64_000;
    private const long Link = 5;

    private static readonly Config Remoting = ConfigurationFactory.ParseString(
        $$"""
          akka.loglevel = WARNING
          akka.actor.provider = remote
          akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0, maximum-frame-size = {{Frame}}b }
          """).WithFallback(ZabSettings.Reference).WithFallback(ConfigurationFactory.FromResource(
              "Akka.Zab.Client.reference.conf", typeof(ZabMessageSerializer).Assembly));

    private readonly ActorSystem _other = ActorSystem.Create("other", Remoting);
    private readonly ICanTell _here;
    private readonly IActorRef _there;

    public WireTests()
        : base(Remoting)
    {
        var address = ((ExtendedActorSystem)Sys).Provider.DefaultAddress;
        _here = ((ExtendedActorSystem)_other).Provider.ResolveActorRef($"{address}{TestActor.Path.ToStringWithoutAddress()}");
        _there = _other.ActorOf(Props.Create(() => new Silent()), "sender");
    }

    [Fact]
    public void Every_message_between_servers_arrives_whole()
    {
        foreach (var message in ServerMessages.All)
        {
            _here.Tell(message, _there);
            Assert.Equivalent(message, ExpectMsg<object>(Hang.Limit), strict: true);
        }

        var known = ServerMessages.All.Select(message => message.GetType());
        Assert.Empty(typeof(IServerMessage).Assembly.GetTypes().Where(
            type => type.IsAssignableTo(typeof(IServerMessage)) && !type.IsAbstract).Except(known));
    }

    [Theory]
    [InlineData(Frame - FrameSize.Envelope - 1)]
    [InlineData(Frame - FrameSize.Envelope)]
    [InlineData(Frame - FrameSize.Envelope + 1)]
    [InlineData(Frame - 1)]
    [InlineData(Frame)]
    [InlineData(Frame + 1)]
    [InlineData(10 * Frame)]
    [InlineData(20 << 20)]
    [Trait("Tier", "System")]
    public void A_message_of_any_size_arrives_whole(int bytes)
    {
        var sender = new PartSender(ServerMessageRegistry.Messages, Link) { Frame = Frame };
        var assembler = new PartAssembler(ServerMessageRegistry.Messages, ServerMessageRegistry.MaxBytes);
        var data = new byte[bytes];
        new Random(bytes).NextBytes(data);

        sender.Send(_here, new ForwardWrites(Link, 1, data), _there);
        sender.Send(_here, new PeerPing(Link, 2, 3), _there);

        object? arrived = null;
        while (arrived is null)
        {
            arrived = ExpectMsg<object>(Hang.Limit) is var message && message is MessagePart part
                ? assembler.Add(part)
                : message;
        }
        Assert.True(data.AsSpan().SequenceEqual(Assert.IsType<ForwardWrites>(arrived).Bytes));
        ExpectMsg<PeerPing>(Hang.Limit);
    }

    [Theory]
    [InlineData(1, nameof(LinkEnd.Other))]
    [InlineData(2, nameof(LinkEnd.JoinRefused))]
    [InlineData(3, nameof(LinkEnd.LeaderStopping))]
    [InlineData(4, nameof(LinkEnd.TransferRequested))]
    public void The_end_of_a_link_keeps_its_released_number(int number, string name) =>
        Assert.Equal(name, $"{(LinkEnd)number}");

    [Fact]
    public void No_client_has_a_message_of_servers_and_no_server_one_of_clients()
    {
        var clients = new MessageRegistry(null, ClientMessageRegistry.Formats);
        Assert.All(ServerMessages.All, message => Assert.Throws<ArgumentException>(() => clients.Write(message)));
        Assert.Throws<ArgumentException>(() => ServerMessageRegistry.Messages.Write(new Ping()));
    }

    protected override void AfterAll()
    {
        _other.Terminate().Wait(Hang.Limit);
        base.AfterAll();
    }

    private sealed class Silent : UntypedActor
    {
        protected override void OnReceive(object message)
        {
        }
    }
}
