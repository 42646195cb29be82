using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;
using Akka.Zab.ZooKeeper.Connections;
using Microsoft.AspNetCore.Connections;

namespace Akka.Zab.ZooKeeper.Tests.Connections;

/// <summary>The listener closes every connection that it has taken, whatever became of it.</summary>
public sealed class ClientListenerTests
{
    static readonly TimeSpan _patience = TimeSpan.FromSeconds(30);

    readonly Channel<Exception> _faults = Channel.CreateUnbounded<Exception>();

    [Fact]
    public async Task A_connection_is_closed_when_it_was_served()
    {
        await using var listener = Listen(async connection => await connection.Transport.Output.WriteAsync("imok"u8.ToArray()));
        using var client = await DialAsync(listener);
        Assert.Equal("imok", await AllAsync(client));
    }

    [Fact]
    public async Task A_fault_is_told_and_ends_its_own_connection_only()
    {
        await using var listener = Listen(static _ => throw new InvalidOperationException("It fails."));
        for (var i = 0; i < 3; i++)
        {
            using var client = await DialAsync(listener);
            Assert.Equal("", await AllAsync(client));
            Assert.Equal("It fails.", (await _faults.Reader.ReadAsync().AsTask().WaitAsync(_patience)).Message);
        }
    }

    [Fact]
    public async Task Its_end_closes_a_connection_that_does_not_end_by_itself_and_the_port()
    {
        var served = new TaskCompletionSource();
        var listener = Listen(async connection =>
        {
            served.SetResult();
            await connection.Transport.Input.ReadAsync();
        });
        using var client = await DialAsync(listener);
        await served.Task.WaitAsync(_patience);

        await listener.DisposeAsync().AsTask().WaitAsync(_patience);

        Assert.Equal("", await AllAsync(client));
        await Assert.ThrowsAsync<SocketException>(() => DialAsync(listener));
    }

    [Fact]
    public async Task A_fault_in_accepting_is_told_and_ends_its_own_connection_only()
    {
        var asked = 0;
        var socket = new GuardedListener(
            new IPEndPoint(IPAddress.Loopback, 0),
            _ => asked++ > 0 ? true : throw new InvalidOperationException("It fails."),
            e => _faults.Writer.TryWrite(e));
        await using var listener = new ClientListener(
            socket, async connection => await connection.Transport.Output.WriteAsync("imok"u8.ToArray()), static _ => { });

        using var first = await DialAsync(listener);
        Assert.Equal("It fails.", (await _faults.Reader.ReadAsync().AsTask().WaitAsync(_patience)).Message);
        Assert.Equal("", await AllAsync(first));

        using var second = await DialAsync(listener);
        Assert.Equal("imok", await AllAsync(second));
    }

    [Fact]
    public async Task It_ends_although_a_fault_in_accepting_could_not_be_told()
    {
        var told = new TaskCompletionSource();
        var socket = new GuardedListener(
            new IPEndPoint(IPAddress.Loopback, 0), static _ => throw new InvalidOperationException("It fails."), FailToTell);
        var listener = new ClientListener(socket, static _ => Task.CompletedTask, static _ => { });
        using var client = await DialAsync(listener);
        await told.Task.WaitAsync(_patience);

        Assert.Null(await Record.ExceptionAsync(() => listener.DisposeAsync().AsTask().WaitAsync(_patience)));

        void FailToTell(Exception fault)
        {
            told.SetResult();
            throw new IOException("The log fails, too.");
        }
    }

    ClientListener Listen(Func<ConnectionContext, Task> serve) => new(
        new GuardedListener(new IPEndPoint(IPAddress.Loopback, FreePorts.One()), _ => true, e => _faults.Writer.TryWrite(e)),
        serve,
        e => _faults.Writer.TryWrite(e));

    static async Task<TcpClient> DialAsync(ClientListener listener)
    {
        var client = new TcpClient();
        await client.ConnectAsync(listener.Endpoint);
        return client;
    }

    static async Task<string> AllAsync(TcpClient client)
    {
        using var text = new StreamReader(client.GetStream());
        return await text.ReadToEndAsync().WaitAsync(_patience);
    }
}
