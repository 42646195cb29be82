using Akka.Actor;
using Akka.Configuration;
using Akka.Coordination;
using Akka.Zab.Client;
using Akka.Zab.Client.Actors;

namespace Akka.Zab.TestKit.Tests;

/// <summary>Faults reach the client actors of an actor system that no host has built.</summary>
public sealed class ClientActorFaultTests : ActorTest
{
    private static readonly ZabClientOptions LongSession = new() { SessionTimeout = TimeSpan.FromMinutes(30) };

    [Theory]
    [InlineData("connect string")]
    [InlineData("shared sessions")]
    [InlineData("Akka messages")]
    public async Task An_expiry_ends_the_lock_of_one_client_actor_which_then_opens_another_session(string kind)
    {
        await using var ensemble = await TestEnsemble.StartAsync();
        await using var sessions = new ZabSessions(ensemble.ConnectionString, LongSession);
        var zab = kind switch
        {
            "connect string" => Start(ensemble),
            "shared sessions" => ZabClientActor.Start(Sys, sessions),
            _ => ZabClientActor.Start(ensemble.SystemOf(1)),
        };
        var bystander = Start(ensemble);
        await bystander.Ask<CreatedReply>(new Create("/kept", [], Acl.Open, CreateMode.Ephemeral), Hang.Limit);
        var owner = CreateTestProbe();

        // The first expiry meets an actor that may not have connected yet.
        await ensemble.ExpireSessionAsync(zab);
        for (var round = 0; round < 3; round++)
        {
            zab.Tell(new AcquireLock("/lock", owner), owner);
            var granted = await owner.ExpectMsgAsync<LockAcquired>();
            await ensemble.ExpireSessionAsync(zab);
            await owner.ExpectMsgAsync(new LockLost("/lock", granted.FencingToken));
        }

        await zab.Ask<StatReply>(new Exists("/kept"), Hang.Limit);
    }

    [Fact]
    public async Task A_client_actor_that_is_cut_off_opens_no_session_until_it_is_healed()
    {
        await using var ensemble = await TestEnsemble.StartAsync();
        var options = new ZabClientOptions { SessionTimeout = TimeSpan.FromSeconds(2) };
        var zab = ZabClientActor.Start(Sys, ensemble.ConnectionString, options);
        ensemble.Partition(zab);
        zab.Tell(new SubscribeToSession(TestActor), TestActor);
        await FishForMessageAsync(message => message is ConnectionStateChanged { State: ConnectionState.Expired });

        ensemble.Partition(zab);
        zab.Tell(new AcquireLock("/lock", TestActor), TestActor);
        await Start(ensemble).Ask<LockAcquired>(new AcquireLock("/other", CreateTestProbe()), Hang.Limit);
        await ExpectNoMsgAsync(TimeSpan.FromMilliseconds(500));
        Assert.Single(ensemble.ClientsOf(Sys));
        await Assert.ThrowsAsync<InvalidOperationException>(() => ensemble.ExpireSessionAsync(zab));

        ensemble.Heal();
        await FishForMessageAsync(message => message is LockAcquired);
    }

    [Fact]
    public async Task The_lock_of_a_client_actor_that_is_cut_off_passes_on_when_its_session_expires()
    {
        await using var ensemble = await TestEnsemble.StartAsync();
        var (zab, rival) = (Start(ensemble), Start(ensemble));
        var (holder, waiter) = (CreateTestProbe(), CreateTestProbe());
        zab.Tell(new AcquireLock("/lock", holder), holder);
        var granted = await holder.ExpectMsgAsync<LockAcquired>();
        var node = await zab.Ask<StatReply>(new Exists(granted.LockNode), Hang.Limit);
        var client = Assert.Single(ensemble.ClientsOf(Sys), one => one.SessionId == node.Stat.EphemeralOwner);
        rival.Tell(new AcquireLock("/lock", waiter), waiter);

        ensemble.Partition(zab);
        Assert.NotEqual(ConnectionState.Connected, client.State);
        await ensemble.ExpireSessionAsync(zab);
        await waiter.ExpectMsgAsync<LockAcquired>();
        ensemble.Heal();

        await holder.ExpectMsgAsync(new LockLost("/lock", granted.FencingToken));
    }

    [Fact]
    public async Task The_clients_of_a_system_are_its_live_ones_on_this_ensemble()
    {
        await using var ensemble = await TestEnsemble.StartAsync();
        await using var other = await TestEnsemble.StartAsync();
        await using var sessions = new ZabSessions(ensemble.ConnectionString, LongSession);
        await ensemble.ConnectAsync();
        Assert.Empty(ensemble.ClientsOf(Sys));

        await Start(other).Ask<StatReply>(new Exists("/"), Hang.Limit);
        Assert.Contains("ConnectionString", Assert.Throws<ArgumentException>(() => ensemble.ClientsOf(Sys)).Message);

        var configured = await ZabClient.ConnectAsync(
            ConfigurationFactory.ParseString(
                $"akka.zab.client {{ transport = wire, servers = [\"{ensemble.ConnectionString}\"] }}"),
            Sys);
        for (var i = 0; i < 2; i++)
            await ZabClientActor.Start(Sys, sessions).Ask<StatReply>(new Exists("/"), Hang.Limit);
        Assert.Equal([configured, sessions.Current!], ensemble.ClientsOf(Sys));

        await configured.DisposeAsync();
        Assert.Equal([sessions.Current!], ensemble.ClientsOf(Sys));
    }

    [Fact]
    public async Task The_clients_of_a_system_include_that_of_a_lease_with_its_own_connect_string()
    {
        await using var ensemble = await TestEnsemble.StartAsync();
        Sys.Settings.InjectTopLevelFallback($$"""
            lease.lease-class = "Akka.Zab.Client.Coordination.ZabLease, Akka.Zab.Client"
            lease.connect-string = "{{ensemble.ConnectionString}}"
            """);
        var lost = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Assert.True(await LeaseProvider.Get(Sys).GetLease("a", "lease", "me").Acquire(_ => lost.TrySetResult()));

        await ensemble.ExpireSessionAsync(Assert.Single(ensemble.ClientsOf(Sys)));

        await lost.Task.WaitAsync(Hang.Limit);
    }

    [Fact]
    public async Task A_probe_expects_replies_and_the_request_of_a_failure_by_value()
    {
        await using var ensemble = await TestEnsemble.StartAsync();
        var zab = Start(ensemble);
        var created = await zab.Ask<CreatedReply>(new Create("/price", [5], Acl.Open), Hang.Limit);

        zab.Tell(new GetData("/price"), TestActor);
        zab.Tell(new Multi([new SetData("/price", [6], Version: 7)]), TestActor);

        await ExpectMsgAsync(new DataReply([5], created.Stat));
        var failure = await ExpectMsgAsync<Status.Failure>();
        Assert.IsType<ZabMultiException>(failure.Cause);
        Assert.Equal(new Multi([new SetData("/price", [6], Version: 7)]), failure.State);
    }

    [Fact]
    public async Task Faults_refuse_an_actor_that_they_cannot_reach()
    {
        await using var ensemble = await TestEnsemble.StartAsync();
        await using var other = await TestEnsemble.StartAsync();
        var (foreign, stopped) = (Start(other), Start(ensemble));
        await stopped.GracefulStop(Hang.Limit);

        await RefusesAsync<ArgumentNullException>(null!, "clientActor");
        await RefusesAsync<ArgumentException>(TestActor, "is not a client actor");
        await RefusesAsync<ArgumentException>(foreign, "another ensemble");
        await RefusesAsync<InvalidOperationException>(stopped, "has stopped");

        await other.ExpireSessionAsync(foreign);
        await foreign.Ask<StatReply>(new Exists("/"), Hang.Limit);

        async Task RefusesAsync<T>(IActorRef actor, string text)
            where T : Exception
        {
            Assert.Contains(text, Assert.Throws<T>(() => ensemble.Partition(actor)).Message);
            Assert.Contains(text, (await Assert.ThrowsAsync<T>(() => ensemble.ExpireSessionAsync(actor))).Message);
        }
    }

    private IActorRef Start(TestEnsemble ensemble) => ZabClientActor.Start(Sys, ensemble.ConnectionString, LongSession);
}
