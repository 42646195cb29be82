using System.Net;
using Akka.Zab.Client;

namespace Akka.Zab.ZooKeeper.Tests.Whole;

/// <summary>
/// Read-only mode, over the ports of an ensemble of three of which one or two run.
/// </summary>
[Trait("Tier", "System")]
public sealed class ReadOnlyModeTests : IDisposable
{
    const int NotReadOnly = -119;
    static readonly TimeSpan _patience = TimeSpan.FromSeconds(60);

    readonly LocalEnsemble _servers = new("read-only-mode = on") { HasClientPorts = true };

    public void Dispose() => _servers.Dispose();

    [Fact]
    public async Task A_server_whose_ensemble_is_gone_is_read_by_those_who_accept_it_until_there_is_a_leader()
    {
        foreach (var id in (int[])[1, 2, 3]) _servers.Start(id);
        await _servers.AllServeAsync(1, 2, 3);
        using (var writer = await RawSession.OpenAsync(Port(1)))
        {
            Assert.Equal(0, await writer.CreateAsync("/a", "1"u8.ToArray()));
            Assert.Equal(0, await writer.CreateAsync("/a/b", "2"u8.ToArray()));
            await _servers.StopAsync(2);
            await _servers.StopAsync(3);
            await ReadOnlyAsync(1);

            // A session of the ensemble waits for it; so does who does not accept to read only.
            using var known = new RawSession(await RawSession.DialAsync(Port(1)));
            await Assert.ThrowsAsync<EndOfStreamException>(() => known.ConnectAsync(
                session: writer.SessionId, password: writer.Password, readOnly: true));
        }
        using var refused = new RawSession(await RawSession.DialAsync(Port(1)));
        await Assert.ThrowsAsync<EndOfStreamException>(() => refused.ConnectAsync(readOnly: false));

        using var reader = new RawSession(await RawSession.DialAsync(Port(1)));
        await reader.ConnectAsync(readOnly: true);
        Assert.True(reader.ReadOnly);
        Assert.Equal("1", await reader.GetAsync("/a"));
        Assert.Equal("2", await reader.GetAsync("/a/b"));
        Assert.Equal(0, (await reader.CallAsync(8, frame => frame.String("/a").Bool(true))).Error);
        Assert.Equal(NotReadOnly, await reader.CreateAsync("/c"));
        Assert.Equal(NotReadOnly, await reader.CreateAsync("/c", flags: 1));
        Assert.Equal(NotReadOnly, await reader.SetAsync("/a", []));
        Assert.Equal(NotReadOnly, await reader.DeleteAsync("/a"));
        Assert.Equal(NotReadOnly, (await reader.CallAsync(7, frame => frame.String("/a").OpenAcl().Int(-1))).Error);
        Assert.Equal(NotReadOnly, (await reader.CallAsync(9, frame => frame.String("/"))).Error);
        var multi = await reader.CallAsync(14, frame => frame.Op(13).String("/a").Int(-1).Done());
        Assert.Equal((NotReadOnly, 0), (multi.Error, multi.Body.Length));
        Assert.Equal(NotReadOnly, (await reader.CallAsync(16, f => f.String(null).String(null).String(null).Long(-1))).Error);
        Assert.Equal(0, (await reader.CallAsync(11)).Error);

        var srvr = await FourLetterClient.AskAsync(Port(1), "srvr");
        Assert.Contains("\nREAD-ONLY mode; serving only read-only clients\n", srvr);
        Assert.Contains("\nMode: read-only\n", srvr);
        Assert.Contains("READ-ONLY mode", await FourLetterClient.AskAsync(Port(1), "stat"));
        var mntr = await FourLetterClient.AskAsync(Port(1), "mntr");
        Assert.Contains("\nzk_server_state\tread-only\n", mntr);
        Assert.Contains("\nzk_local_sessions\t1\n", mntr);

        _servers.Start(2);
        Assert.Null(await reader.NextAsync());
        await _servers.AllServeAsync(1, 2);
        Assert.Equal("rw", await FourLetterClient.AskAsync(Port(1), "isro"));
        using var again = new RawSession(await RawSession.DialAsync(Port(1)));
        await again.ConnectAsync(session: reader.SessionId, password: reader.Password, readOnly: true);
        Assert.Equal((reader.SessionId, false), (again.SessionId, again.ReadOnly));
        Assert.Equal(0, await again.CreateAsync("/mine", flags: 1));
        Assert.Equal(0, await again.SetAsync("/a", "3"u8.ToArray()));
    }

    [Fact]
    public async Task A_server_that_was_restarted_alone_shows_what_it_knows_and_a_client_goes_on_when_there_is_a_leader()
    {
        foreach (var id in (int[])[1, 2, 3]) _servers.Start(id);
        await _servers.AllServeAsync(1, 2, 3);
        await _servers.StopAsync(3);
        await _servers.AllServeAsync(1, 2);
        var options = new ZabClientOptions { AllowReadOnly = true, AttemptTimeout = TimeSpan.FromSeconds(1) };
        await using (var writer = await ZabClient.ConnectAsync($"{Port(1)}", options))
        {
            for (var i = 0; i < 3; i++) await writer.CreateAsync($"/{i}", []);
            await writer.SyncAsync();
        }
        await _servers.StopAsync(1);
        await _servers.StopAsync(2);
        _servers.Start(1);
        await ReadOnlyAsync(1);

        await using var client = await ZabClient.ConnectAsync($"{Port(1)}", options);
        Assert.Equal(ConnectionState.ConnectedReadOnly, client.Session.State);
        Assert.NotNull(await client.ExistsAsync("/1", watch: true));
        var refusal = await Assert.ThrowsAsync<ZabException>(() => client.CreateAsync("/x", []));
        Assert.Equal(ZabError.NotReadOnly, refusal.Error);
        var (before, connected) = (client.SessionId, new TaskCompletionSource());
        using var told = client.Session.OnState(state =>
        {
            if (state == ConnectionState.Connected) connected.TrySetResult();
        });
        _servers.Start(2);
        await connected.Task.WaitAsync(_patience);
        Assert.NotEqual(before, client.SessionId);
        await client.CreateAsync("/x", [], Client.CreateMode.Ephemeral);
        await client.SetDataAsync("/1", [1]);
        using var patience = new CancellationTokenSource(_patience);
        await foreach (var fired in client.ReadWatchEventsAsync(patience.Token))
        {
            Assert.Equal((WatchEventType.NodeDataChanged, "/1"), (fired.Type, fired.Path));
            break;
        }
    }

    IPEndPoint Port(int id) => _servers.ClientPort(id);

    async Task ReadOnlyAsync(int id)
    {
        using var patience = new CancellationTokenSource(_patience);
        while (await FourLetterClient.AskAsync(Port(id), "isro") != "ro") patience.Token.ThrowIfCancellationRequested();
        var status = await Zab.Get(_servers.Servers[id]).StatusAsync();
        Assert.Equal((true, false), (status.ReadOnly, status.Serving));
    }
}
