using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using Akka.Actor;
using Akka.Zab.Client.Remoting;

namespace Akka.Zab.Hosting;

/// <summary>What a <see cref="SeedProbe"/> has found at a port.</summary>
internal enum PortState
{
    /// <summary>The port accepts no connection.</summary>
    Unreachable,

    /// <summary>The port accepts a connection, but does not answer in time.</summary>
    Silent,

    /// <summary>The server closes a connection that starts a TLS handshake.</summary>
    Plain,

    /// <summary>The server uses TLS, and no certificate was refused.</summary>
    Tls,

    /// <summary>This node refuses the server's certificate.</summary>
    Untrusted,

    /// <summary>The server refuses this node's certificate.</summary>
    Refusing,
}

/// <summary>
/// The result of trying a server's Akka.Remote port outside Akka.Remote, which tells no actor why a connection failed.
/// </summary>
/// <param name="Seed">The server.</param>
/// <param name="Port">What was found.</param>
/// <param name="Reason">The error of an unreachable port or an untrusted certificate.</param>
internal sealed record SeedProbe(Address Seed, PortState Port, string Reason = "")
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    /// <summary>Takes up to twice the timeout, and throws nothing.</summary>
    public static async Task<SeedProbe> RunAsync(ActorSystem system, Address seed)
    {
        var found = await DetectTlsAsync(seed).ConfigureAwait(false);
        return found.Port == PortState.Tls && SocketTransport.Of(system) is { Tls: not null } transport
            ? await TryCertificatesAsync(transport, seed).ConfigureAwait(false)
            : found;
    }

    /// <summary>Starts a handshake, and ends it at the server's certificate.</summary>
    public static async Task<SeedProbe> DetectTlsAsync(Address seed)
    {
        using var deadline = new CancellationTokenSource(Timeout);
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        var isConnected = false;
        var hasCertificate = false;
        try
        {
            await socket.ConnectAsync(seed.Host!, seed.Port!.Value, deadline.Token).ConfigureAwait(false);
            isConnected = true;
            using var stream = new SslStream(new NetworkStream(socket), false, (_, _, _, _) =>
            {
                hasCertificate = true;
                return false;
            });
            var options = new SslClientAuthenticationOptions { TargetHost = seed.Host };
            await stream.AuthenticateAsClientAsync(options, deadline.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (SendQueue.IsLost(e))
        {
            if (!isConnected) return new(seed, PortState.Unreachable, e is SocketException ? e.Message : "No answer");
            if (!hasCertificate) return new(seed, e is OperationCanceledException ? PortState.Silent : PortState.Plain);
        }
        return new(seed, PortState.Tls);
    }

    // In TLS 1.3, a client's handshake ends before the server has checked its certificate. A server that accepts the
    // certificate then waits for Akka.Remote's first frame.
    private static async Task<SeedProbe> TryCertificatesAsync(SocketTransport transport, Address seed)
    {
        using var deadline = new CancellationTokenSource(Timeout);
        try
        {
            using var stream = (await transport.ConnectAsync(seed, deadline.Token).ConfigureAwait(false)).Stream;
            var isClosed = await stream.ReadAsync(new byte[1], deadline.Token).ConfigureAwait(false) == 0;
            return new(seed, isClosed ? PortState.Refusing : PortState.Tls);
        }
        catch (Exception e) when (SendQueue.IsLost(e))
        {
            return e switch
            {
                AuthenticationException => new(seed, PortState.Untrusted, e.Message.TrimEnd('.')),
                IOException => new(seed, PortState.Refusing),
                _ => new(seed, PortState.Silent),
            };
        }
    }
}
