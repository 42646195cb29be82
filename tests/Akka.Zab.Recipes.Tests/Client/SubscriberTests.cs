using Akka.Actor;
using Akka.Zab.Client;
using Akka.Zab.Client.Actors;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Recipes.Tests;

/// <summary>A subscriber gets each event once and in order, and cannot delay the session.</summary>
public sealed class SubscriberTests(SubscriberTests.Server server) : IClassFixture<SubscriberTests.Server>, IDisposable
{
    private readonly TaskCompletionSource _idle = new();

    public void Dispose() => _idle.TrySetResult();

    [Theory]
    [InlineData(Via.Akka)]
    [InlineData(Via.Wire)]
    public async Task A_full_mailbox_delays_no_call_and_no_loss(Via via)
    {
        var zab = await ConnectAsync(via);
        var (busy, other) = (new Recipient(server.System, _idle.Task), new Recipient(server.System));
        var hold = await new ZabMutex(zab, "/m").AcquireAsync();
        zab.Subscribe(busy.Ref);
        zab.Subscribe(other.Ref);
        await zab.AddWatchAsync("/", AddWatchMode.PersistentRecursive);

        for (var i = 0; i < 10; i++) await zab.CreateAsync($"/{i}", []).WaitAsync(Hang.Limit);
        await zab.DeleteAsync(hold.Path).WaitAsync(Hang.Limit);

        Assert.True(hold.Lost.IsCancellationRequested);
        await ExpectEventsAsync(other);
        _idle.SetResult();
        await ExpectEventsAsync(busy);
        await zab.DisposeAsync();

        static async Task ExpectEventsAsync(Recipient subscriber)
        {
            await subscriber.NextAsync<ConnectionStateChanged>();
            for (var i = 0; i < 10; i++) Assert.Equal($"/{i}", (await subscriber.NextAsync<WatchEvent>()).Path);
        }
    }

    [Fact]
    public async Task A_bounded_mailbox_with_room_gets_an_event_before_the_call_completes()
    {
        await using var zab = await ConnectAsync(Via.Wire);
        var subscriber = new Recipient(server.System, Task.CompletedTask);
        zab.Subscribe(subscriber.Ref);
        await subscriber.NextAsync<ConnectionStateChanged>();
        await zab.AddWatchAsync("/");

        for (var i = 0; i < 20; i++)
        {
            subscriber.Ref.Tell(await zab.SetDataAsync("/", []));
            await subscriber.NextAsync<WatchEvent>();
            await subscriber.NextAsync<Stat>();
        }
    }

    [Theory]
    [InlineData(Via.Akka)]
    [InlineData(Via.Wire)]
    public async Task A_repeated_subscription_repeats_the_state_but_no_event(Via via)
    {
        await using var zab = await ConnectAsync(via);
        var subscriber = new Recipient(server.System);
        await zab.AddWatchAsync("/a");

        zab.Subscribe(subscriber.Ref);
        zab.Subscribe(subscriber.Ref);
        await zab.CreateAsync("/a", []);
        await zab.DeleteAsync("/a");

        await subscriber.NextAsync<ConnectionStateChanged>();
        await subscriber.NextAsync<ConnectionStateChanged>();
        Assert.Equal(WatchEventType.NodeCreated, (await subscriber.NextAsync<WatchEvent>()).Type);
        Assert.Equal(WatchEventType.NodeDeleted, (await subscriber.NextAsync<WatchEvent>()).Type);
    }

    [Fact]
    public async Task A_full_mailbox_of_a_plain_client_does_not_block_its_session()
    {
        await using var zab = await ConnectAsync(Via.Wire);
        var client = new Recipient(server.System, Task.CompletedTask);
        var root = zab.ChrootPath!;
        server.System.ActorSelection("/user/zab/clients").Tell(new Connect(0, [], 60_000, 0), client.Ref);
        var session = (await client.NextAsync<Connected>()).Session;
        var cell = (IInternalActorRef)client.Ref;
        cell.Suspend();
        try
        {
            for (var i = 0; i < 10; i++)
            {
                session.Tell(new ClientRequests([new(i + 1, new Create($"{root}/{i}", [], Acl.Open))]), client.Ref);
                await OneServer.UntilAsync(async () => await zab.ExistsAsync($"/{i}") is not null);
            }
        }
        finally
        {
            cell.Resume();
        }
    }

    [Fact]
    public async Task A_full_mailbox_delays_no_other_user_of_the_client_actor()
    {
        await using var zab = await ConnectAsync(Via.Wire);
        var clientActor = ZabClientActor.Start(server.System, server.Address + zab.ChrootPath);
        var (busy, owner) = (new Recipient(server.System, _idle.Task), new Recipient(server.System));
        clientActor.Tell(new AcquireLock("/m", owner.Ref), owner.Ref);
        var acquired = await owner.NextAsync<LockAcquired>();
        clientActor.Tell(new AddWatch("/", AddWatchMode.Persistent), busy.Ref);

        for (var i = 0; i < 5; i++) clientActor.Tell(new SetData("/", []), busy.Ref);
        await clientActor.Ask<SyncReply>(new Sync("/"), Hang.Limit);
        await zab.DeleteAsync(acquired.LockNode);

        await owner.NextAsync<LockLost>();
        _idle.SetResult();
        await busy.NextAsync<DoneReply>();
        for (var version = 1; version <= 5; version++)
        {
            await busy.NextAsync<WatchEvent>();
            Assert.Equal(version, (await busy.NextAsync<StatReply>()).Stat.Version);
        }
        server.System.Stop(clientActor);
    }

    private async Task<ZabClient> ConnectAsync(Via via) => via == Via.Wire
        ? await ZabClient.ConnectAsync(await server.RootAsync())
        : await ZabClient.ConnectAsync(server.System, [], new() { Chroot = await server.ChrootAsync() });

    public sealed class Server : OneServer
    {
        public Server() => Settings = Recipient.BoundedMailbox;
    }
}
