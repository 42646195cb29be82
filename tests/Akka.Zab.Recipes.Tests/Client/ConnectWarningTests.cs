using System.Net;
using System.Net.Sockets;
using Akka.Zab.Client;

namespace Akka.Zab.Recipes.Tests;

/// <summary>What <see cref="ZabSessions"/> writes to standard error, which all tests of a process share.</summary>
[Collection(nameof(ConnectWarningTests))]
[CollectionDefinition(nameof(ConnectWarningTests), DisableParallelization = true)]
public sealed class ConnectWarningTests : IDisposable
{
    private readonly TextWriter _original = Console.Error;
    private readonly StringWriter _errors = new();

    public ConnectWarningTests() => Console.SetError(_errors);

    public void Dispose() => Console.SetError(_original);

    [Fact]
    public async Task Sessions_that_have_never_connected_write_the_reason_once()
    {
        await using var sessions = new ZabSessions(static _ => throw new IOException("Wrong TLS."));

        for (var i = 0; i < 3; i++) await Assert.ThrowsAsync<IOException>(() => sessions.GetAsync().AsTask());

        Assert.Equal($"Akka.Zab cannot connect. Wrong TLS.{Environment.NewLine}", $"{_errors}");
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task The_reason_for_a_closed_connection_mentions_TLS()
    {
        using var port = new TcpListener(IPAddress.Loopback, 0);
        port.Start();
        var options = new ZabClientOptions { ConnectTimeout = TimeSpan.FromSeconds(3) };
        await using var sessions = new ZabSessions(
            token => ZabClient.ConnectAsync($"{port.LocalEndpoint}", options, token));
        var connecting = sessions.GetAsync().AsTask();

        while (await Task.WhenAny(connecting, port.AcceptSocketAsync()) is Task<Socket> accepted)
        {
            using var socket = await accepted;
            await socket.ReceiveAsync(new byte[1024]);
        }

        Assert.Contains("requires TLS", $"{_errors}", StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_later_outage_and_a_disposal_write_nothing()
    {
        await using var server = await OneServer.StartAsync("");
        var attempts = 0;
        await using var sessions = new ZabSessions(token => attempts++ == 0
            ? ZabClient.ConnectAsync(server.Address, null, token)
            : throw new IOException("Down."));
        var disposed = new ZabSessions(static token => new TaskCompletionSource<ZabClient>().Task.WaitAsync(token));

        await (await sessions.GetAsync()).DisposeAsync();
        await Assert.ThrowsAsync<IOException>(() => sessions.GetAsync().AsTask());
        await Assert.ThrowsAsync<ObjectDisposedException>(
            () => Task.WhenAll(disposed.GetAsync().AsTask(), disposed.DisposeAsync().AsTask()));

        Assert.Empty($"{_errors}");
    }
}
