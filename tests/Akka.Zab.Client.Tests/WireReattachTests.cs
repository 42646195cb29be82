using System.Buffers.Binary;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using Microsoft.Extensions.Time.Testing;

namespace Akka.Zab.Client.Tests;

/// <summary>How a client comes back over ZooKeeper's protocol: sockets are real, time is not.</summary>
public sealed class WireReattachTests : ActorTest
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly FakeTimeProvider _time = new();

    public WireReattachTests() => _listener.Start();

    [Fact]
    public async Task It_tries_until_it_is_served_and_takes_its_session_along_when_the_server_goes()
    {
        var connecting = ZabClient.ConnectAsync(
            $"127.0.0.1:{((IPEndPoint)_listener.LocalEndpoint).Port}",
            new ZabClientOptions { Time = _time, AttemptTimeout = TimeSpan.FromHours(1), ConnectTimeout = TimeSpan.FromHours(1) });
        for (var i = 0; i < 5; i++)
        {
            using var refused = await NextConnectionAsync();
        }
        using (var serving = await NextConnectionAsync())
        {
            Assert.Equal((0L, 10_000), await HandshakeAsync(serving));
            var client = await connecting.WaitAsync(Patience);
            Assert.Equal((77L, ConnectionState.Connected), (client.SessionId, client.State));
            await using var states = client.ReadStatesAsync().GetAsyncEnumerator();
            Assert.True(await states.MoveNextAsync());
            var write = client.SetDataAsync("/a", []);
            // A write that has not been sent yet would wait for the next connection instead of failing.
            await ReceiveWriteAsync(serving).WaitAsync(Patience);
            serving.Close();
            await Assert.ThrowsAsync<ConnectionLossException>(() => write.WaitAsync(Patience));
            Assert.True(await states.MoveNextAsync());
            Assert.Equal(ConnectionState.Disconnected, states.Current);

            using var next = await NextConnectionAsync();
            Assert.Equal((77L, 10_000), await HandshakeAsync(next));
            Assert.True(await states.MoveNextAsync().AsTask().WaitAsync(Patience));
            Assert.Equal(ConnectionState.Connected, states.Current);
        }
    }

    [Fact]
    public async Task Each_server_is_checked_for_its_own_name()
    {
        var tls = new SslClientAuthenticationOptions();
        var port = ((IPEndPoint)_listener.LocalEndpoint).Port;
        using var stop = new CancellationTokenSource();
        var options = new ZabClientOptions
        {
            Tls = tls,
            Shuffle = false,
            // Only the listener ends an attempt, however long the TLS library takes to load.
            AttemptTimeout = TimeSpan.FromHours(1),
            ConnectTimeout = TimeSpan.FromHours(1),
        };
        var connecting = ZabClient.ConnectAsync($"localhost:{port},127.0.0.1:{port}", options, stop.Token);
        var hello = new byte[2048];
        var names = new List<bool>();
        for (var i = 0; i < 2; i++)
        {
            using var connection = await _listener.AcceptTcpClientAsync().WaitAsync(Patience);
            var read = await connection.GetStream().ReadAsync(hello).AsTask().WaitAsync(Patience);
            names.Add(hello.AsSpan(0, read).IndexOf("localhost"u8) >= 0);
        }
        Assert.Equal([true, false], names); // a client's hello has the name, but no address
        Assert.Null(tls.TargetHost);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => connecting);
    }

    [Fact]
    public async Task A_failed_connect_says_why_the_certificate_of_the_server_was_refused()
    {
        using var unknown = new Authority();
        using var certificate = unknown.Sign("CN=server");
        var connecting = ZabClient.ConnectAsync(
            $"127.0.0.1:{((IPEndPoint)_listener.LocalEndpoint).Port}",
            new ZabClientOptions
            {
                Tls = new(),
                Time = _time,
                AttemptTimeout = TimeSpan.FromHours(2),
                ConnectTimeout = TimeSpan.FromHours(1),
            });
        using var first = await NextConnectionAsync();
        await using var tls = new SslStream(first.GetStream());
        await Record.ExceptionAsync(() => tls.AuthenticateAsServerAsync(certificate));
        using var second = await NextConnectionAsync();

        _time.Advance(TimeSpan.FromHours(1));

        var failure = await Assert.ThrowsAnyAsync<ZabException>(() => connecting.WaitAsync(Patience));
        Assert.Contains("The remote certificate is invalid", failure.Message);
    }

    [Fact]
    public async Task A_distant_address_of_a_name_is_reached_when_a_near_one_accepts_and_stays_silent()
    {
        using var frozen = TryListen(IPAddress.IPv6Loopback) ?? TryListen(IPAddress.Loopback)!;
        var (near, distant) = (((IPEndPoint)frozen.LocalEndpoint).Address, IPAddress.Parse("127.0.0.2"));
        var options = new ZabClientOptions
        {
            Time = _time,
            Shuffle = false,
            AttemptTimeout = TimeSpan.FromMinutes(1),
            ConnectTimeout = TimeSpan.FromHours(1),
            Resolve = _ => [near, distant],
            Dial = (socket, target) =>
            {
                // The delay stands for a round trip between continents.
                if (target.Address.Equals(distant)) Task.Delay(300).Wait();
                socket.Connect((target.Address.Equals(distant) ? _listener : frozen).LocalEndpoint);
            },
        };
        var connecting = ZabClient.ConnectAsync("ensemble.test", options);
        var serving = AcceptChosenAsync(_listener);

        // The load of the machine decides which attempt reaches the distant address, so any of them may.
        for (var attempt = 1; ; attempt++)
        {
            var accepted = await Task.WhenAny(serving, AcceptChosenAsync(frozen));
            if (accepted == serving) break;
            using var silent = await accepted;
            Assert.True(attempt < 20, "The silent address has won every race.");
            _time.Advance(options.AttemptTimeout);
        }

        using var connection = await serving;
        await HandshakeAsync(connection);
        Assert.Equal(77, (await connecting.WaitAsync(Patience)).SessionId);
    }

    [Fact]
    public async Task A_lookup_that_outlasts_its_attempt_serves_a_later_one()
    {
        using var answers = new SemaphoreSlim(0);
        var connecting = ZabClient.ConnectAsync(
            $"server.test:{((IPEndPoint)_listener.LocalEndpoint).Port}",
            new ZabClientOptions { Time = _time, Resolve = _ => answers.Wait(Patience) ? [IPAddress.Loopback] : [] });
        for (var second = 0; second < 5; second++) _time.Advance(TimeSpan.FromSeconds(1));

        answers.Release();
        using var serving = await _listener.AcceptTcpClientAsync().WaitAsync(Patience);
        await HandshakeAsync(serving);

        Assert.Equal(77, (await connecting.WaitAsync(Patience)).SessionId);
    }

    protected override void AfterAll()
    {
        _listener.Dispose();
        base.AfterAll();
    }

    private static TcpListener? TryListen(IPAddress address)
    {
        try
        {
            var listener = new TcpListener(address, 0);
            listener.Start();
            return listener;
        }
        catch (SocketException)
        {
            return null;
        }
    }

    /// <summary>Accepts the first connection on which the client sends something; it closes the others.</summary>
    private static async Task<TcpClient> AcceptChosenAsync(TcpListener listener)
    {
        while (true)
        {
            var connection = await listener.AcceptTcpClientAsync().WaitAsync(Patience);
            try
            {
                if (await connection.Client.ReceiveAsync(new byte[1], SocketFlags.Peek).WaitAsync(Patience) > 0)
                    return connection;
            }
            catch (SocketException e) when (e.SocketErrorCode == SocketError.ConnectionReset)
            {
                // The loser of a race is reset if it is closed during its connect.
            }
            connection.Dispose();
        }
    }

    // Time passes only here: without the pauses no second attempt is made.
    private async Task<TcpClient> NextConnectionAsync()
    {
        var accepting = _listener.AcceptTcpClientAsync();
        await AwaitConditionAsync(() =>
        {
            _time.Advance(TimeSpan.FromMilliseconds(200));
            return Task.FromResult(accepting.IsCompleted);
        }, Patience, TimeSpan.FromMilliseconds(5));
        return await accepting;
    }

    /// <summary>Answers the first frame with session 77; gives the session and the timeout that were asked for.</summary>
    private static async Task<(long Session, int TimeoutMs)> HandshakeAsync(TcpClient connection)
    {
        var stream = connection.GetStream();
        var length = new byte[4];
        await stream.ReadExactlyAsync(length).AsTask().WaitAsync(Patience);
        var asked = new byte[BinaryPrimitives.ReadInt32BigEndian(length)];
        await stream.ReadExactlyAsync(asked).AsTask().WaitAsync(Patience);
        var answer = new byte[4 + 37];
        BinaryPrimitives.WriteInt32BigEndian(answer, 37);
        BinaryPrimitives.WriteInt32BigEndian(answer.AsSpan(8), 10_000);
        BinaryPrimitives.WriteInt64BigEndian(answer.AsSpan(12), 77);
        BinaryPrimitives.WriteInt32BigEndian(answer.AsSpan(20), 16);
        await stream.WriteAsync(answer);
        return (BinaryPrimitives.ReadInt64BigEndian(asked.AsSpan(16)),
            BinaryPrimitives.ReadInt32BigEndian(asked.AsSpan(12)));
    }

    private static async Task ReceiveWriteAsync(TcpClient connection)
    {
        var length = new byte[4];
        byte[] frame;
        do
        {
            await connection.GetStream().ReadExactlyAsync(length);
            frame = new byte[BinaryPrimitives.ReadInt32BigEndian(length)];
            await connection.GetStream().ReadExactlyAsync(frame);
        }
        while (BinaryPrimitives.ReadInt32BigEndian(frame.AsSpan(4)) != (int)Jute.OpCode.SetData);
    }
}
