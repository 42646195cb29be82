using System.Threading.Channels;
using Akka.Actor;
using Akka.Event;
using Akka.Streams;
using Akka.Streams.Dsl;
using Akka.Zab.Client;
using Akka.Zab.Hosting;
using Microsoft.Extensions.Time.Testing;

namespace Akka.Zab.Actors.Tests.Messages;

/// <summary>The stream of a subtree's changes has no gaps, or says that it has.</summary>
public sealed class ZabSourceTests(OneServer server) : MessageTest(server), IClassFixture<OneServer>
{
    [Fact]
    public async Task Changes_during_an_outage_are_replayed_in_order()
    {
        await using var proxy = FaultyProxy.Start(Address);
        var changes = await StartAsync($"127.0.0.1:{proxy.Port}{Root}");
        await Other.CreateAsync("/before", []);
        Assert.Equal("/before", (await NextAsync(changes)).Path);

        proxy.Become(Fault.Reset);
        await Other.CreateAsync("/brief", []);
        await Other.DeleteAsync("/brief");
        proxy.Become(Fault.None);
        await Other.CreateAsync("/after", []);

        foreach (var path in (string[])["/brief", "/brief", "/after"]) Assert.Equal(path, (await NextAsync(changes)).Path);
    }

    [Fact]
    public async Task A_failed_reconnect_is_logged_and_retried()
    {
        using var system = ActorSystem.Create("app", "akka.loglevel = WARNING");
        var (log, calls, output) = (new Probe(system), 0, Channel.CreateUnbounded<WatchEvent>());
        system.EventStream.Subscribe(log.Ref, typeof(Warning));
        var first = await ZabClient.ConnectAsync(Servers);
        var feed = new ChangeFeed(
            token => ++calls switch
            {
                1 => Task.FromResult(first),
                2 => throw new IOException("No certificate."),
                _ => ZabClient.ConnectAsync(Servers, null, token),
            },
            "/", null, system.Log);
        using var stop = new CancellationTokenSource();
        var running = feed.RunAsync(output.Writer, stop.Token);
        await feed.Started.WaitAsync(Timeout);

        await first.DisposeAsync();
        await Other.CreateAsync("/a", []);

        Assert.Contains("No certificate.", $"{(await log.NextAsync<Warning>()).Message}");
        Assert.Equal("/a", (await output.Reader.ReadAsync().AsTask().WaitAsync(Timeout)).Path);
        await stop.CancelAsync();
        await running;
    }

    [Fact]
    public async Task A_slow_consumer_gets_each_event_of_a_transaction_that_exceeds_the_buffer()
    {
        var changes = await StartAsync(Servers);
        var paths = Enumerable.Range(0, 9000).Select(i => $"/{i}").ToList();
        await Other.MultiAsync([.. paths.Select(NewZnode)]);
        await Other.CreateAsync("/last", []);

        foreach (var path in paths.Append("/last")) Assert.Equal(path, (await NextAsync(changes)).Path);
    }

    [Fact]
    public async Task A_consumer_that_falls_behind_the_servers_history_fails_after_its_buffer()
    {
        await Other.CreateAsync("/a", []);
        var changes = await StartAsync(Servers);
        await Task.WhenAll(Enumerable.Range(0, 26_000).Select(_ => Other.SetDataAsync("/a", [])));

        var received = 0;
        var failure = await Assert.ThrowsAnyAsync<Exception>(async () =>
        {
            for (; received < 26_000; received++) await NextAsync(changes);
        });

        Assert.Equal(ZabError.ChangesForgotten, Assert.IsType<ZabException>(failure).Error);
        Assert.InRange(received, 4096, 4200);
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task A_quiet_stream_survives_a_reconnect_without_a_readable_root(bool isMissing)
    {
        var (time, output) = (new FakeTimeProvider(), Channel.CreateUnbounded<WatchEvent>());
        if (!isMissing) await Other.CreateAsync("/app", [], acl: [new Acl(Permissions.Create, "world", "anyone")]);
        await Other.CreateAsync("/busy", []);
        var first = await ZabClient.ConnectAsync($"{Servers}/app", new ZabClientOptions { Time = time });
        var feed = new ChangeFeed(
            token => first.State == ConnectionState.Closed
                ? ZabClient.ConnectAsync($"{Servers}/app", null, token)
                : Task.FromResult(first),
            "/orders", null, Sys.Log);
        using var stop = new CancellationTokenSource(Timeout);
        var running = feed.RunAsync(output.Writer, stop.Token);
        await feed.Started;
        await Task.WhenAll(Enumerable.Range(0, 26_000).Select(_ => Other.SetDataAsync("/busy", [])));

        time.Advance(TimeSpan.FromSeconds(1));
        await first.SyncAsync();
        await first.DisposeAsync();
        await Other.CreateAsync("/app/orders", [], new CreateOptions { Parents = MissingParents.Create });

        Assert.Equal("/orders", (await output.Reader.ReadAsync(stop.Token)).Path);
        await stop.CancelAsync();
        await running;
    }

    [Fact]
    public async Task A_stream_resumes_after_a_zxid()
    {
        var seen = await Other.CreateAsync("/seen", []);
        await Other.CreateAsync("/missed", []);

        var first = await ZabSource.Changes(Sys, Servers, "/", seen.Stat.CreatedZxid)
            .RunWith(Sink.First<WatchEvent>(), Sys).WaitAsync(Timeout);

        Assert.Equal("/missed", first.Path);
    }

    [Fact]
    public async Task A_zxid_from_the_future_fails_the_stream_with_the_documented_exception()
    {
        var (started, done) = ZabSource.Changes(Sys, Servers, "/", long.MaxValue)
            .ToMaterialized(Sink.ForEach<WatchEvent>(_ => { }), Keep.Both).Run(Sys);

        await Assert.ThrowsAsync<ZabException>(() => started.WaitAsync(Timeout));
        var failure = await Assert.ThrowsAsync<ZabException>(() => done.WaitAsync(Timeout));
        Assert.Equal(ZabError.ChangesForgotten, failure.Error);
    }

    private static async Task<WatchEvent> NextAsync(ISinkQueue<WatchEvent> changes) => (await changes.PullAsync().WaitAsync(Timeout)).Value;

    private async Task<ISinkQueue<WatchEvent>> StartAsync(string servers)
    {
        var (started, changes) = ZabSource.Changes(Sys, servers, "/").ToMaterialized(Sink.Queue<WatchEvent>(), Keep.Both).Run(Sys);
        await started.WaitAsync(Timeout);
        return changes;
    }
}
