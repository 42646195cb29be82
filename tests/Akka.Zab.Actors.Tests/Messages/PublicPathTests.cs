using Akka.Actor;
using Akka.Configuration;
using Akka.Streams.Dsl;
using Akka.Zab.Client;
using Akka.Zab.Client.Actors;
using Akka.Zab.Hosting;

namespace Akka.Zab.Actors.Tests.Messages;

/// <summary>What an application meets when it talks to a member's actor system.</summary>
public sealed class PublicPathTests : IAsyncLifetime
{
    private const string Remoting = """
        akka { loglevel = ERROR, actor { provider = remote, ask-timeout = 30s } }
        akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
        """;

    private static readonly string[] Paths =
    [
        "/user/zab", "/user/zab/clients", "/user/zab/peer", "/user/zab/standing", "/user/zab/unknown", "/system/zab",
        "/system/zab/clients", "/system/zab/peer", "/system/zab/sessions", "/system/zab/sessions/gone",
    ];

    private readonly string _folder = Directory.CreateTempSubdirectory("zab-").FullName;
    private readonly ActorSystem _app = ActorSystem.Create("app", Remoting);
    private ActorSystem _member = null!;

    private string Member => ((ExtendedActorSystem)_member).Provider.DefaultAddress.ToString();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await Task.WhenAll(_app.Terminate(), _member.Terminate()).WaitAsync(Hang.Limit);
        Directory.Delete(_folder, recursive: true);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("MemberAdapter")]
    [InlineData("ServerAdapter")]
    public async Task A_request_to_any_path_is_told_where_to_go(string? adapter)
    {
        await StartMemberAsync(adapter);
        foreach (var path in Paths) await AssertRedirectedAsync(_member.ActorSelection(path));
        foreach (var path in Paths) await AssertRedirectedAsync(_app.ActorSelection(Member + path));

        // From here on the application has Akka.Zab's serializer.
        await ZabClientActor.Start(_app, Member).Ask<DataReply>(new GetData("/"));
        foreach (var path in Paths) await AssertRedirectedAsync(_app.ActorSelection(Member + path));
        using var inbox = Inbox.Create(_app);
        var connect = new Connect(0, [], 30_000, 0) { Frame = 128_000 };
        _app.ActorSelection($"{Member}/user/zab/clients").Tell(connect, inbox.Receiver);
        await AssertRedirectedAsync(Assert.IsType<Connected>(await inbox.ReceiveAsync(Hang.Limit)).Session);
    }

    [Fact]
    public async Task Locks_are_released_when_the_actor_system_terminates()
    {
        await StartMemberAsync("ServerAdapter");
        var owner = _app.ActorOf(Props.Empty);
        await ZabClientActor.Start(_app, Member).Ask<LockAcquired>(new AcquireLock("/lock", owner));

        await _app.Terminate();

        var local = ZabClientActor.Start(_member);
        await local.Ask<LockAcquired>(new AcquireLock("/lock", _member.ActorOf(Props.Empty)) { Timeout = TimeSpan.Zero });
    }

    [Fact]
    public async Task A_remote_sender_gets_replies_and_failures_from_a_client_actor()
    {
        await StartMemberAsync("MemberAdapter");
        ZabMessageSerializer.Register(_app);
        var zab = _app.ActorSelection(Member + ZabClientActor.Start(_member).Path.ToStringWithoutAddress());

        await zab.Ask<DataReply>(new GetData("/"));
        Assert.Contains(
            "does not exist",
            (await Assert.ThrowsAsync<InvalidOperationException>(() => zab.Ask<DataReply>(new GetData("/a")))).Message);
    }

    [Fact]
    public async Task A_stream_closes_its_session_when_it_ends()
    {
        await StartMemberAsync(null);
        await using var zab = await ZabClient.ConnectAsync(_member);
        await zab.CreateAsync("/a", []);

        await ZabSource.Changes(_member, "/a", sinceZxid: 0).RunWith(Sink.First<WatchEvent>(), _member)
            .WaitAsync(Hang.Limit);

        await OneServer.UntilAsync(async () => (await Zab.Get(_member).StatusAsync()).Sessions == 1);
    }

    private static async Task AssertRedirectedAsync(ICanTell target)
    {
        var failure = await Record.ExceptionAsync(() => target.Ask<DataReply>(new GetData("/")));
        Assert.True(failure is InvalidOperationException && failure.Message.Contains("ZabClientActor.Start"), $"{target}: {failure}");
    }

    private Task StartMemberAsync(string? adapter)
    {
        var guard = adapter is null ? "" : $"""
            akka.remote.adapters.zab-guard = "Akka.Zab.Remoting.{adapter},Akka.Zab"
            akka.remote.dot-netty.tcp.applied-adapters = [zab-guard]
            """;
        _member = ActorSystem.Create("zab", ConfigurationFactory.ParseString(
            $"{Remoting}\n{FixtureSettings.MemberIn($"{_folder}/zab")}\n{guard}"));
        return Zab.Get(_member).WhenServingAsync().WaitAsync(Hang.Limit);
    }
}
