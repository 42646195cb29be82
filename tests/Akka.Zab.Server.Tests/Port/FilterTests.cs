using Akka.Actor;
using Akka.Zab.Client;
using Akka.Zab.Client.Codecs;
using Akka.Zab.Protocol;
using Akka.Zab.Remoting;
using static Akka.Zab.Server.Tests.Port.Messages;

namespace Akka.Zab.Server.Tests.Port;

/// <summary>Which actors may receive which messages, and from whom.</summary>
public sealed class FilterTests
{
    private const string Self = "akka.tcp://zab@server1:4051", Member = "akka.tcp://zab@server2:4051",
        Peer = "akka.tcp://zab@app:2552";
    private const string Daemon = "/system/cluster/core/daemon";

    private static readonly ConnectionEnds _ends =
        new(Self, Address.Parse(Peer), address => address.Host is "server1" or "server2");
    private static readonly Payload _connect = Of(new Connect(0, [], 1000, 0));
    private static readonly Payload _identify = Identify(Text("id"));

    [Fact]
    public void Clients_and_cluster_nodes_need_no_proof() => Assert.All(
        [
            To("/user/zab/clients", _connect), To("/", Select("/user/zab/clients", _connect)), To("/user/zab/clients#-12", _identify),
            To("/user/zab/clients", _connect, "akka.tcp://zab@other-app:2552/user/a"), To("/system/zab/sessions/0a#1", Of(new Detach())),
            To("/", Select(Daemon, Join(_ends.Peer))), To("/user/zab", Watch($"{Self}/user/zab", $"{Peer}/user/a")),
            To("/", _identify), To("/system/zab-crossed-connections#1", Wrap("AID", Text("id"))),
        ],
        envelope => Assert.Equal(new Verdict(Trust.None), AllowList.Check(envelope, _ends)));

    [Fact]
    public void Statistics_probes_and_link_messages_need_an_authenticated_server() => Assert.All(
        [
            To("/user/zab-figures", Of(new GetClients(2))), To("/", Select("/user/zab-figures", Of(new GetStatistics(2)))),
            To("/user/zab/standing", Of(new HealthProbe(0))), To("/temp/a", Of(new HealthReport(true, true, true))),
            To("/system/zab/peer#1", Of(new Ack(1, 1, 1))), To("/system/zab/peer#1", Of(new MessagePart(1, 1, 0, 1, [1]))),
        ],
        envelope => Assert.Equal(
            (new Verdict(Trust.Server), new Verdict(Trust.Server)),
            (AllowList.Check(envelope, _ends), MemberFilter.Check(envelope, _ends))));

    [Fact]
    public void Messages_that_are_not_on_the_allow_list_are_refused() => AssertRefused(
        To("/system/zab/history", _connect), To("/system/zab/sessions", _identify), To("/system/zab", Of(new Ack(1, 1, 1))),
        To("/", Select("/system/zab/sessions/*", _identify)), To("/", Select("/user/zab/../zab/clients", _connect)),
        To("/user", Select("/zab/clients", _connect)), To("/system/zab/sessions/..", Of(new Detach())),
        To("/user/zab/clients#1/../..", _connect), To("/user/zab/clients", Text("hello")),
        To("/user/zab/clients", _connect with { Manifest = "System.Object" }),
        To("/user", Identify(new Payload(4, "System.Object", default))),
        To(Daemon, new Payload(SerializerId.Cluster, "Akka.Cluster.ClusterUserAction+Down, Akka.Cluster", Addresses.Write(_ends.Peer))),
        To(Daemon, Join(_ends.Peer, "one.two")), To("/user/zab/clients", _connect) with { Sequence = 0 },
        To("/user/zab/clients", _connect) with { Recipient = $"{Member}/user/zab/clients" });

    [Fact]
    public void A_peer_cannot_impersonate_a_server() => AssertRefused(
        To("/user/zab/clients", _connect, $"{Member}/user/a"), To("/user/zab/clients", _connect, "akka.tcp://zab@SERVER2:04051/user/a"),
        To("/user/zab/clients", _connect, "akka://zab/system/zab/peer"), To("/user", _identify, $"{Self}/system/zab/reconnector"),
        To("/user/zab-figures", Of(new GetClients(2)), $"{Member}/temp/a"), To("/user", _identify, $"{Peer}0/user/a"),
        To(Daemon, Join(Address.Parse(Member))), To("/system/zab/clients", Watch($"{Self}/user/zab", $"{Self}/system/zab/clients")));

    [Fact]
    public void A_request_outside_a_session_reaches_no_actor_and_only_the_peer_is_answered()
    {
        var request = Of(new GetData("/"));
        Assert.All([To("/user/zab", request), To("/", Select("/user/zab/clients", new Payload(1, "", default)))], envelope =>
        {
            AssertRefused(envelope);
            Assert.NotNull(MemberFilter.Check(envelope, _ends).Refusal);
            Assert.Equal($"{Peer}/user/a", MisdirectedRequests.AnswerTo(envelope, _ends, Payload.Empty)?.Recipient);
        });
        Assert.All(
            [
                To("/user/zab", request, $"{Member}/user/a"), To("/user/zab", request, "akka.tcp://zab@other-app:2552/user/a"),
                To("/user/zab", request) with { Sender = null }, To("/system/zab/sessions", _identify),
                To("/system/distributedPubSubMediator", new Payload(9, "A", default)),
            ],
            envelope => Assert.Null(MisdirectedRequests.AnswerTo(envelope, _ends, Payload.Empty)));
    }

    [Theory]
    [InlineData("")]
    [InlineData("ID")]
    [InlineData("AID")]
    [InlineData("STS")]
    [InlineData("STF")]
    public void Nesting_is_bounded(string manifest)
    {
        var deep = Nest(MemberFilter.MaxDepth, inner => manifest == "" ? Select("/user", inner) : Wrap(manifest, inner));
        AssertRefused(To("/", deep), To("/", Identify(deep)), To("/system/zab/reconnector", Wrap("AID", deep)));
        Assert.Contains("nested", MemberFilter.Check(To("/user/a", deep), _ends).Refusal);
    }

    [Fact]
    public void An_applications_own_messages_pass_an_embedded_member() => Assert.All(
        [To("/user/orders", new Payload(1, "", default), $"{Member}/user/a"), To("/", Select("/user/*", Identify(Wrap("STS", Text("a")))))],
        envelope => Assert.Equal(new Verdict(Trust.None), MemberFilter.Check(envelope, _ends)));

    /// <summary>Protobuf would merge the two, so the filter and Akka.Remote would see different recipients.</summary>
    [Fact]
    public void A_frame_with_a_field_twice_is_malformed() => Assert.Throws<InvalidDataException>(
        () => Remoting.Envelope.Read(Proto.Of(To("/user", _identify).Write(), To("/system/zab", _identify).Write())));

    [Fact]
    public void A_value_that_claims_the_greatest_length_is_malformed()
    {
        var bytes = Clients.Write(new SaslLogin([]));
        BitConverter.GetBytes(int.MaxValue).CopyTo(bytes, bytes.Length - sizeof(int));
        Assert.Throws<System.Runtime.Serialization.SerializationException>(() => Clients.Read(bytes));
    }

    private static Remoting.Envelope To(string path, Payload message, string sender = $"{Peer}/user/a") =>
        new($"{Self}{path}", sender, message);

    private static void AssertRefused(params Remoting.Envelope[] envelopes) =>
        Assert.All(envelopes, envelope => Assert.NotNull(AllowList.Check(envelope, _ends).Refusal));
}
