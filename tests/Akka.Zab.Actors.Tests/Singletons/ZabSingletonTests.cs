using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Zab.Actors.Tests.Messages;
using Akka.Zab.Client;
using Akka.Zab.Client.Leadership;

namespace Akka.Zab.Actors.Tests.Singletons;

/// <summary><see cref="ZabSingleton"/> in several actor systems, without Akka.Hosting.</summary>
[Trait("Tier", "System")]
public sealed class ZabSingletonTests(OneServer server) : MessageTest(server), IClassFixture<OneServer>, IDisposable
{
    private const string Election = "/singletons/orders/billing";

    private const string Clustered = $"""
        {OneServer.Remoting}
        akka.actor.provider = cluster
        akka.cluster.run-coordinated-shutdown-when-down = off
        """;

    private readonly OneServer _server = server;
    private readonly Counter.Journal _journal = new();
    private readonly List<ActorSystem> _nodes = [];

    public void Dispose() => Task.WaitAll([.. _nodes.Select(static node => node.Terminate())], Timeout);

    [Fact]
    public async Task A_clean_stop_loses_no_message_and_the_instances_do_not_overlap()
    {
        var (first, second) = (Node(), Node());
        var token = await Counter.TokenAsync(Start(first));
        Start(second);
        await UntilChildrenAsync(Election, 2);
        var proxy = ZabSingleton.StartProxy(Node(), "billing");
        Assert.Equal(token, await Counter.TokenAsync(proxy));

        var (stopped, sent) = (first.Terminate(), 0);
        await OneServer.UntilAsync(() =>
        {
            if (sent < 900) proxy.Tell(sent++);
            return stopped.IsCompleted;
        });

        Assert.True(await Counter.TokenAsync(proxy) > token);
        Assert.Equal(Enumerable.Range(0, sent), _journal.Numbers);
        Assert.Equal(["start", "stop", "start"], _journal.Lifecycle);
    }

    [Fact]
    public async Task What_the_leaving_node_sends_during_the_handover_reaches_the_successor()
    {
        var (first, proxy) = (Node(), ActorRefs.Nobody as IActorRef);
        proxy = ZabSingleton.Start(first, "billing", _ => Worker.Of(stopped: () => proxy.Tell(7)));
        await UntilChildrenAsync(Election, 1);
        await OneServer.UntilAsync(async () =>
            (await proxy.Ask<SingletonHealth>(new SingletonHealth.Query(), Timeout)).Problem is null);
        Start(Node());
        await UntilChildrenAsync(Election, 2);

        await first.Terminate();

        await OneServer.UntilAsync(() => _journal.Numbers.Contains(7));
    }

    [Fact]
    public async Task It_moves_when_its_session_ends_and_both_proxies_follow()
    {
        var first = Node();
        var own = Start(first);
        var token = await Counter.TokenAsync(own);
        var other = Start(Node());
        await UntilChildrenAsync(Election, 2);

        await _server.ExpireAsync(SharedClients.Get(first).SessionsOf(Config.Empty).Current!);

        await OneServer.UntilAsync(() => _journal.Lifecycle.Count == 3);
        await OneServer.UntilAsync(async () => await HasMovedAsync(own) && await HasMovedAsync(other));

        // A request that went to the old instance is lost.
        async Task<bool> HasMovedAsync(IActorRef proxy)
        {
            var answer = Counter.TokenAsync(proxy);
            return await Task.WhenAny(answer, Task.Delay(500)) == answer && await answer > token;
        }
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task The_messages_behind_those_that_throw_reach_the_next_instance_once_and_in_order(bool isRemote)
    {
        var proxy = Start(Node());
        await Counter.TokenAsync(proxy);
        if (isRemote)
        {
            Start(Node());
            await UntilChildrenAsync(Election, 2);
            proxy = ZabSingleton.StartProxy(Node(), "billing");
        }
        var (token, sent) = (await Counter.TokenAsync(proxy), 0);
        while (sent < 50)
        {
            if (sent % 10 == 0) proxy.Tell(true);
            proxy.Tell(sent++);
        }
        var answer = Counter.TokenAsync(proxy);

        _journal.Failure.SetResult();
        await OneServer.UntilAsync(() =>
        {
            if (sent < 900) proxy.Tell(sent++);
            return answer.IsCompleted;
        });

        Assert.True(await answer > token);
        await Counter.TokenAsync(proxy);
        Assert.Equal(Enumerable.Range(0, sent), _journal.Numbers);
        Assert.Equal(5, _journal.Lifecycle.Count(static step => step == "stop"));
    }

    [Fact]
    public async Task A_constructor_that_throws_passes_the_term_on_and_loses_no_message()
    {
        var failing = ZabSingleton.Start(
            Node(), "billing", _ => Worker.Of(_ => Fail()));
        failing.Tell(7);
        await OneServer.UntilAsync(() => !_journal.Lifecycle.IsEmpty);

        Start(Node());

        await Counter.TokenAsync(failing);
        Assert.Equal([7], _journal.Numbers);

        void Fail()
        {
            _journal.Lifecycle.Enqueue("fail");
            throw new IOException("The test fails this start.");
        }
    }

    [Fact]
    public async Task Nodes_with_different_default_serializers_reach_each_other_under_any_name()
    {
        const string Name = "größe #1";
        var leader = Node($$"""
            {{OneServer.Remoting}}
            akka.actor.serializers.hyperion = "Akka.Serialization.HyperionSerializer, Akka.Serialization.Hyperion"
            akka.actor.serialization-bindings { "System.Object" = hyperion }
            """);
        var token = await Counter.TokenAsync(ZabSingleton.Start(leader, Name, _journal.PropsOf));

        Assert.Equal(token, await Counter.TokenAsync(ZabSingleton.StartProxy(Node(), Name)));
    }

    [Fact]
    public async Task Without_remoting_a_candidate_works_and_a_mere_proxy_is_refused()
    {
        var node = Node("");

        await Counter.TokenAsync(ZabSingleton.Start(node, "billing", _journal.PropsOf, new() { Path = "/own" }));

        await UntilChildrenAsync("/own", 1);
        var refusal = Assert.Throws<ConfigurationException>(() => ZabSingleton.StartProxy(node, "other"));
        Assert.Contains("WithRemoting", refusal.Message);
    }

    [Fact]
    public async Task In_a_cluster_a_leader_that_is_no_member_gets_no_message()
    {
        var (outsider, member) = (Node(), Node(Clustered));
        ZabSingleton.Start(outsider, "billing", _ => Worker.Of());
        await UntilChildrenAsync(Election, 1);
        var warnings = new Probe(member);
        member.EventStream.Subscribe<Warning>(warnings.Ref);
        await Cluster.Cluster.Get(member).JoinAsync(Cluster.Cluster.Get(member).SelfAddress);

        var proxy = Start(member);
        proxy.Tell(7);

        while (!$"{(await warnings.NextAsync<Warning>()).Message}".Contains("is no member of this node's")) { }
        await outsider.Terminate();
        await Counter.TokenAsync(proxy);
        Assert.Equal([7], _journal.Numbers);
    }

    [Fact]
    public async Task A_node_is_a_candidate_from_its_join_until_its_removal_also_before_it_is_up()
    {
        var node = Node($"{Clustered}\nakka.cluster.min-nr-of-members = 2");
        var cluster = Cluster.Cluster.Get(node);
        var answer = Counter.TokenAsync(Start(node));
        await OneServer.UntilAsync(() => SharedClients.Get(node).SessionsOf(Config.Empty).Current is not null);
        // Joining the election needs fewer round trips.
        for (var i = 0; i < 50; i++) Assert.Null(await Other.ExistsAsync(Election));

        cluster.Join(cluster.SelfAddress);
        await answer;
        Assert.Equal(Cluster.MemberStatus.Joining, cluster.SelfMember.Status);

        cluster.Down(cluster.SelfAddress);
        await UntilChildrenAsync(Election, 0);
        Assert.Equal(["start", "stop"], _journal.Lifecycle);
    }

    [Fact]
    public void Wrong_arguments_fail_in_the_caller()
    {
        var node = Node();
        Start(node);

        foreach (var name in new[] { "", "a/b", "..", "a\0" })
            Assert.Throws<ArgumentException>("name", () => ZabSingleton.Start(node, name, _journal.PropsOf));
        ZabSingletonOptions[] wrong =
        [
            new() { Path = "e" }, new() { BufferSize = -1 }, new() { TerminationMessage = null! },
            new() { StopTimeout = TimeSpan.Zero }, new() { StopTimeout = TimeSpan.MaxValue },
        ];
        Assert.All(wrong, options =>
            Assert.ThrowsAny<ArgumentException>(() => ZabSingleton.StartProxy(node, "other", options)));
        Assert.Throws<ArgumentNullException>(() => ZabSingleton.Start(node, "other", null!));
        Assert.Contains("already has", Assert.Throws<ArgumentException>(() => Start(node)).Message);
        Assert.Throws<ArgumentException>(() => ZabSingleton.StartProxy(node, "billing"));
    }

    private IActorRef Start(ActorSystem node) => ZabSingleton.Start(node, "billing", _journal.PropsOf);

    private ActorSystem Node(string settings = OneServer.Remoting)
    {
        _nodes.Add(ActorSystem.Create("orders", $$"""
            akka.loglevel = WARNING
            akka.zab.client { transport = wire, servers = ["{{Address}}"], chroot = "{{Root}}" }
            {{settings}}
            """));
        return _nodes[^1];
    }
}
