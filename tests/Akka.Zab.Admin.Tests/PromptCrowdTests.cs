using System.Net;
using System.Net.Sockets;
using System.Text;
using Akka.Zab.Admin.Znodes;
using Akka.Zab.Client;
using Akka.Zab.Client.Dispatch;

namespace Akka.Zab.Admin.Tests;

/// <summary>
/// Crowds of prompt clients at the limits of the HTTP port. <see cref="ResponseBudgetTests"/> and
/// <see cref="UploadBudgetTests"/> have those of the memory limits on a fake clock.
/// </summary>
[Trait("Tier", "System")]
[Collection(nameof(PromptCrowdTests))]
[CollectionDefinition(nameof(PromptCrowdTests), DisableParallelization = true)]
public sealed class PromptCrowdTests : IAsyncLifetime
{
    private const int Hosts = 50;

    private readonly List<HttpClient> _hosts = [];
    private AdminServer _server = null!;
    private ZabClient _zab = null!;

    public async Task InitializeAsync()
    {
        _server = await AdminServer.StartAsync();
        _zab = await ZabClient.ConnectAsync(_server.Clients);
        await _zab.CreateAsync("/a", []);
        await CreateChildrenAsync(5);
    }

    public async Task DisposeAsync()
    {
        _hosts.ForEach(static host => host.Dispose());
        await _zab.DisposeAsync();
        await _server.DisposeAsync();
    }

    [Theory]
    [InlineData("/znodes/a?children&limit=100000")]
    [InlineData("/znodes/a?children&since=0")]
    public async Task Short_lists_need_no_turn(string url)
    {
        await CreateChildrenAsync(995);
        await using var lists = await Occupation.OfAsync(LargeReads.Lists);
        await using var history = await Occupation.OfAsync(LargeReads.History);

        await AllSucceedAsync(Crowd(200, url));
    }

    [Fact]
    public async Task Long_polls_of_a_small_parent_wait_only_for_its_change()
    {
        await using var lists = await Occupation.OfAsync(LargeReads.Lists);
        var polls = Crowd(200, $"/znodes/a?children&since=0x{_zab.Session.LastZxid:x}&wait=600");
        await UntilWatchedAsync();

        await CreateChildrenAsync(1);

        await AllSucceedAsync(polls);
    }

    [Theory]
    [InlineData("/znodes/a?children&limit=100000")]
    [InlineData("/znodes/a?history")]
    public async Task Reads_that_take_turns_are_all_answered(string url)
    {
        await CreateChildrenAsync(996);
        var lane = url.Contains("history", StringComparison.Ordinal) ? LargeReads.History : LargeReads.Lists;
        List<Task<HttpStatusCode>> reads;

        await using (await Occupation.OfAsync(lane))
        {
            reads = Crowd(50, url);
            await Poll.UntilAsync(() => lane.Count == reads.Count, Hang.Limit);
        }

        await AllSucceedAsync(reads);
    }

    [Fact]
    public async Task As_many_requests_and_connections_as_the_port_allows_are_served()
    {
        var polls = Crowd(999, $"/znodes/a?since=0x{_zab.Session.LastZxid:x}&wait=600");
        // With these, each of which stays open after its request, there are 1,250 connections.
        foreach (var other in Enumerable.Range(0, 251).Select(number => Host(number % Hosts)))
        {
            // A client can have its response before the port has counted the request as ended.
            await Poll.UntilAsync(() => _server.RequestsInFlight == polls.Count, Hang.Limit, intervalMs: 1);
            await AllSucceedAsync([GetAsync(other, "/znodes/a")]);
        }

        await _zab.SetDataAsync("/a", [1]);

        await AllSucceedAsync(polls);
    }

    [Fact]
    public Task As_many_callers_as_may_have_a_session_are_served() =>
        AllSucceedAsync([.. Enumerable.Range(0, 100).Select(number => GetAsync(Host(number), "/znodes/a"))]);

    [Fact]
    public Task An_address_may_make_all_requests_of_a_second_at_once()
    {
        var host = Host(0);
        return AllSucceedAsync([.. Enumerable.Range(0, 100).Select(_ => GetAsync(host, "/znodes/a"))]);
    }

    [Fact]
    public async Task Readers_and_writers_of_large_values_are_all_served()
    {
        var text = new string('x', 500_000);

        var writes = await Task.WhenAll(
            Enumerable.Range(0, 50).Select(number => _server.SendAsync($"POST /znodes/a/v{number}", new { text })));

        Assert.All(writes, static write => Assert.Equal(201, write.Status));
        await AllSucceedAsync([.. Enumerable.Range(0, 50).Select(n => GetAsync(Host(n), $"/znodes/a/v{n}"))]);
    }

    private static async Task AllSucceedAsync(List<Task<HttpStatusCode>> requests) =>
        Assert.Equal([HttpStatusCode.OK], (await Task.WhenAll(requests)).Distinct());

    private static async Task<HttpStatusCode> GetAsync(HttpClient host, string url)
    {
        using var response = await host.GetAsync(url);
        return response.StatusCode;
    }

    private List<Task<HttpStatusCode>> Crowd(int count, string url)
    {
        var hosts = Enumerable.Range(0, Hosts).Select(Host).ToList();
        return [.. Enumerable.Range(0, count).Select(number => GetAsync(hosts[number % Hosts], url))];
    }

    /// <summary>A client with a loopback address of its own, and so with its own session and rate limit.</summary>
    private HttpClient Host(int number)
    {
        _hosts.Add(_server.Client(new SocketsHttpHandler
        {
            ConnectCallback = async (context, cancellationToken) =>
            {
                var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
                socket.Bind(new IPEndPoint(IPAddress.Parse($"127.0.1.{number + 1}"), 0));
                await socket.ConnectAsync(context.DnsEndPoint, cancellationToken);
                return new NetworkStream(socket, ownsSocket: true);
            },
        }));
        return _hosts[^1];
    }

    private Task UntilWatchedAsync() => Poll.UntilAsync(
        async () =>
            (await _server.AskAsync("/metrics")).Text.Contains($"\nwatch_count {Hosts}", StringComparison.Ordinal),
        Hang.Limit);

    private Task<CreatedReply[]> CreateChildrenAsync(int count) => Task.WhenAll(
        Enumerable.Range(0, count).Select(_ => _zab.CreateAsync("/a/", [], CreateMode.PersistentSequential)));

    /// <summary>Keeps both threads of a lane busy, so that a read that needs a turn does not end.</summary>
    private sealed class Occupation : IAsyncDisposable
    {
        private readonly TaskCompletionSource _ended = new();

        public static async Task<Occupation> OfAsync(SlowLane lane)
        {
            var occupation = new Occupation();
            for (var i = 0; i < 2; i++) lane.Add(occupation._ended.Task.Wait);
            await Poll.UntilAsync(() => lane.Count == 0, Hang.Limit);
            return occupation;
        }

        public ValueTask DisposeAsync()
        {
            _ended.SetResult();
            return ValueTask.CompletedTask;
        }
    }
}
