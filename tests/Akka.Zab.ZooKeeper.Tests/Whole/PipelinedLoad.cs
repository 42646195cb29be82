using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Zab.Client;

namespace Akka.Zab.ZooKeeper.Tests.Whole;

/// <summary>
/// Three clients on each server: a raw connection, <see cref="ZabClient"/> on the ZooKeeper port, and an Akka client. Each keeps
/// writes to its own znode in flight, and watches the znodes of all. A lost connection fails the load.
/// </summary>
internal sealed class PipelinedLoad : IAsyncDisposable
{
    private const string Root = "/load";
    private const int BatchSize = 20;

    private static readonly ZabClientOptions _options = new() { SessionTimeout = TimeSpan.FromMinutes(30) };

    private readonly List<Writer> _writers = [];
    private volatile bool _isStopped;

    /// <summary>Returns when every client has had writes acknowledged.</summary>
    /// <param name="servers">The servers to connect to.</param>
    /// <param name="remote">The actor system of the Akka clients; null for that of their server.</param>
    public static async Task<PipelinedLoad> StartAsync(IEnumerable<ActorSystem> servers, ActorSystem? remote = null)
    {
        var load = new PipelinedLoad();
        foreach (var server in servers)
        {
            var (id, port) = (Zab.Get(server).Settings.ServerId, ZooKeeperPort.Get(server).Endpoint);
            string[] address = remote is null ? [] : [$"{((ExtendedActorSystem)server).Provider.DefaultAddress}"];
            var raw = new RawSession(new BufferedReads((NetworkStream)await RawSession.DialAsync(port)));
            await raw.ConnectAsync((int)_options.SessionTimeout.TotalMilliseconds);
            load._writers.Add(new RawWriter(raw, $"{Root}/raw-{id}"));
            load._writers.Add(new ClientWriter(await ZabClient.ConnectAsync($"{port}", _options), $"{Root}/wire-{id}"));
            load._writers.Add(new ClientWriter(await ZabClient.ConnectAsync(remote ?? server, address, _options), $"{Root}/akka-{id}"));
        }
        await using (var client = await ZabClient.ConnectAsync(servers.First(), [], _options))
        {
            await client.CreateAsync(Root, []);
            foreach (var writer in load._writers) await client.CreateAsync(writer.Path, []);
        }
        await Task.WhenAll(load._writers.Select(writer => writer.WatchAsync()));
        foreach (var writer in load._writers) writer.Running = Task.Run(() => load.RunAsync(writer));
        await load.ProgressAsync();
        return load;
    }

    /// <summary>Waits until every client has completed a batch that it sent after this call.</summary>
    public Task ProgressAsync() => Task.WhenAll(_writers.Select(async writer =>
    {
        for (var batch = 0; batch < 2; batch++)
            await await Task.WhenAny(writer.NextBatch.Task, writer.Running).WaitAsync(Hang.Limit);
    }));

    /// <summary>Stops writing, and asserts that every client was told of every write once, in the order of their zxids.</summary>
    public async Task VerifyAsync()
    {
        await ProgressAsync();
        _isStopped = true;
        await Task.WhenAll(_writers.Select(writer => writer.Running)).WaitAsync(Hang.Limit);
        var all = _writers.SelectMany(writer => writer.Zxids).Order().ToArray();
        foreach (var writer in _writers) Assert.Equal(all, await writer.EventsAsync(all.Length).WaitAsync(Hang.Limit));
    }

    public async ValueTask DisposeAsync()
    {
        _isStopped = true;
        foreach (var writer in _writers) await writer.DisposeAsync();
    }

    private async Task RunAsync(Writer writer)
    {
        while (!_isStopped)
        {
            foreach (var (version, zxid) in await writer.WriteBatchAsync())
            {
                // A write that is repeated, lost or reordered shifts the versions.
                writer.Zxids.Add(zxid);
                Assert.Equal((writer.Path, writer.Zxids.Count), (writer.Path, version));
            }
            Interlocked.Exchange(ref writer.NextBatch, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
        }
    }

    /// <summary>With two system calls per event, a raw client can fall ever further behind the other writers.</summary>
    private sealed class BufferedReads(NetworkStream stream) : NetworkStream(stream.Socket, ownsSocket: true)
    {
        private readonly BufferedStream _input = new(stream, 64 << 10);

        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            _input.ReadAsync(buffer, cancellationToken);
    }

    private abstract class Writer(string path) : IAsyncDisposable
    {
        public TaskCompletionSource NextBatch = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public string Path => path;

        public List<long> Zxids { get; } = [];

        public Task Running { get; set; } = Task.CompletedTask;

        public abstract Task WatchAsync();

        public abstract Task<(int Version, long Zxid)[]> WriteBatchAsync();

        /// <summary>The zxids of the watch events so far, of which there are at least <paramref name="count"/>.</summary>
        public abstract Task<long[]> EventsAsync(int count);

        public abstract ValueTask DisposeAsync();
    }

    private sealed class RawWriter(RawSession session, string path) : Writer(path)
    {
        private const int SetData = 5, Sync = 9, AddWatch = 106, Recursive = 1, VersionOffset = 32;

        public override async Task WatchAsync()
        {
            await session.CallAsync(Sync, frame => frame.String(Root));
            Assert.Equal(0, (await session.CallAsync(AddWatch, frame => frame.String(Root).Int(Recursive))).Error);
        }

        public override async Task<(int, long)[]> WriteBatchAsync()
        {
            var xids = new int[BatchSize];
            for (var i = 0; i < BatchSize; i++) xids[i] = await session.SendAsync(SetData, frame => frame.String(Path).Buffer([]).Int(-1));
            var results = new List<(int, long)>();
            foreach (var xid in xids)
            {
                var reply = await session.ReplyAsync();
                Assert.Equal((xid, 0), (reply.Xid, reply.Error));
                Assert.True(session.Events[^1].Zxid >= reply.Zxid, "A reply has overtaken its watch event.");
                results.Add((BinaryPrimitives.ReadInt32BigEndian(reply.Body.AsSpan(VersionOffset)), reply.Zxid));
            }
            return [.. results];
        }

        public override async Task<long[]> EventsAsync(int count)
        {
            await session.CallAsync(Sync, frame => frame.String(Root));
            return [.. session.Events.Select(fired => fired.Zxid)];
        }

        public override ValueTask DisposeAsync()
        {
            session.Dispose();
            return ValueTask.CompletedTask;
        }
    }

    private sealed class ClientWriter(ZabClient client, string path) : Writer(path)
    {
        private readonly ConcurrentQueue<ConnectionState> _states = [];

        public override async Task WatchAsync()
        {
            _ = client.Session.OnState(_states.Enqueue);
            await client.SyncAsync();
            await client.AddWatchAsync(Root, Client.AddWatchMode.PersistentRecursive);
        }

        public override async Task<(int, long)[]> WriteBatchAsync() =>
        [
            .. (await Task.WhenAll(Enumerable.Range(0, BatchSize).Select(_ => client.SetDataAsync(Path, []))))
                .Select(stat => (stat.Version, stat.ModifiedZxid)),
        ];

        public override async Task<long[]> EventsAsync(int count)
        {
            Assert.All(_states, state => Assert.Equal(ConnectionState.Connected, state));
            return await client.ReadWatchEventsAsync().Take(count).Select(fired => fired.Zxid).ToArrayAsync();
        }

        public override ValueTask DisposeAsync()
        {
            client.Abandon();
            return ValueTask.CompletedTask;
        }
    }
}
