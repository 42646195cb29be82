using Akka.Actor;
using Akka.Hosting;
using Akka.Streams.Dsl;
using Akka.Zab.Client;
using Akka.Zab.Client.Actors;
using Akka.Zab.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace Akka.Zab.Actors.Tests.Messages;

/// <summary>The samples of the manual's page on messages.</summary>
public sealed class MessageSamples(OneServer server) : MessageTest(server), IClassFixture<OneServer>
{
    [Fact]
    public async Task Find_the_client_actor_in_the_registry()
    {
        var (builder, connectionString) = (OneServer.Builder(), Servers);

        builder.Services.AddAkka("orders", akka => akka
            .WithZabClient(connectionString)
            .WithZabClientActor()
            .WithActors((system, registry) =>
                system.ActorOf(Props.Create(() => new Exporter(registry.Get<ZabClientActor>())))));

        using var host = builder.Build();
        await host.StartAsync();
        await UntilChildrenAsync("/locks/export", 1);
        await host.Services.GetRequiredService<IRequiredActor<ZabClientActor>>().ActorRef.Ask<DataReply>(new GetData("/"), Timeout);
        await host.StopAsync();
        Assert.Equal(0, (await Other.ExistsAsync("/locks/export"))?.ChildCount ?? 0);
    }

    [Fact]
    public async Task Follow_a_price()
    {
        var (zab, probe) = (ZabClientActor.Start(Sys, Servers), new Probe(Sys));
        await Other.CreateAsync("/price", [1]);
        Sys.ActorOf(Props.Create(() => new PriceReader(zab, probe.Ref)));
        Assert.Equal([1], await probe.NextAsync<byte[]>());
        await Other.SetDataAsync("/price", [2]);
        Assert.Equal([2], await probe.NextAsync<byte[]>());
    }

    [Fact]
    public async Task Stream_changes()
    {
        var (system, connectionString, probe) = (Sys, Servers, new Probe(Sys));

        var (started, done) = ZabSource.Changes(system, connectionString, "/orders")
            .ToMaterialized(Sink.ForEach<WatchEvent>(Process), Keep.Both)
            .Run(system);
        await started;   // every change from here on is delivered

        await Other.CreateAsync("/orders", []);
        Assert.Equal("/orders", await probe.NextAsync<string>());
        Assert.False(done.IsCompleted);

        void Process(WatchEvent change) => probe.Ref.Tell(change.Path);
    }

    [Fact]
    public async Task Continue_a_stream_and_a_watch_within_a_transaction()
    {
        var (system, connectionString, probe) = (Sys, Servers, new Probe(Sys));
        string[] paths = ["/orders", "/orders/1", "/orders/2"];
        var (started, first) = ZabSource.Changes(system, connectionString, "/orders")
            .ToMaterialized(Sink.First<WatchEvent>(), Keep.Both).Run(system);
        await started;
        await Other.MultiAsync([.. paths.Select(NewZnode)]);
        var last = await first.WaitAsync(Timeout);

        var resumed = ZabSource.Changes(system, connectionString, "/orders", sinceZxid: last.Zxid - 1);

        var changes = await resumed.Take(3).RunWith(Sink.Seq<WatchEvent>(), system).WaitAsync(Timeout);
        Assert.Equal(paths, changes.Select(change => change.Path));
        Other.Subscribe(probe.Ref);
        await probe.NextAsync<ConnectionStateChanged>();
        await Other.ResumeWatchAsync("/orders", last.Zxid - 1, AddWatchMode.PersistentRecursive);
        foreach (var path in paths) Assert.Equal(path, (await probe.NextAsync<WatchEvent>()).Path);
    }

    [Fact]
    public async Task Correlate_and_write_under_a_lock()
    {
        var (zab, probe) = (ZabClientActor.Start(Sys, Servers), new Probe(Sys));
        await Other.MultiAsync([NewZnode("/config"), NewZnode("/config/limits"), NewZnode("/export")]);
        Sys.ActorOf(Props.Create(() => new LockedWriter(zab, probe.Ref)));
        Assert.Equal("limits", (await probe.NextAsync<CorrelatedReply>()).Id);
        await probe.NextAsync<MultiReply>();
    }

    private sealed class LockedWriter : ReceiveActor
    {
        public LockedWriter(IActorRef zab, IActorRef observer)
        {
            zab.Tell(new CorrelatedRequest("limits", new GetData("/config/limits")));
            zab.Tell(new AcquireLock("/locks/export", Self));

            Receive<LockAcquired>(held => zab.Tell(new Multi([new Check(held.LockNode), new SetData("/export", [1])])));
            ReceiveAny(observer.Forward);
        }
    }

    private sealed class PriceReader : ReceiveActor
    {
        public PriceReader(IActorRef zab, IActorRef observer)
        {
            zab.Tell(new Follow("/price", Self));
            Receive<FollowedState>(price => SetPrice(price.Data));   // null while the znode is missing
            Receive<Status.Failure>(failure => Console.WriteLine($"The price cannot be read: {failure.Cause.Message}"));

            void SetPrice(byte[]? data) => observer.Tell(data);
        }
    }

    private sealed class Exporter : ReceiveActor
    {
        public Exporter(IActorRef zab)
        {
            zab.Tell(new AcquireLock("/locks/export", Self));

            Receive<LockAcquired>(held => StartExport(held.FencingToken));
            Receive<LockLost>(lost =>
            {
                StopExport();
                zab.Tell(new AcquireLock(lost.Path, Self));
            });
        }

        public long? Token { get; private set; }

        private void StartExport(long fencingToken) => Token = fencingToken;

        private void StopExport() => Token = null;
    }
}
