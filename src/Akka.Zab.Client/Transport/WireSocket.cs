using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;

namespace Akka.Zab.Client.Transport;

/// <summary>A blocking TCP or TLS connection. Disposal from another thread ends whatever waits on it.</summary>
internal sealed class WireSocket : IDisposable
{
    private readonly Lock _lock = new();
    private Socket? _socket;
    private bool _isDisposed;

    /// <summary>Connects to the first address of a server that accepts, and does the TLS handshake if there are options.</summary>
    /// <exception cref="SocketException">The name is unknown, or no address accepts.</exception>
    /// <exception cref="ObjectDisposedException">The attempt was given up.</exception>
    public Stream Connect(DnsEndPoint server, SslClientAuthenticationOptions? tls)
    {
        var addresses = IPAddress.TryParse(server.Host, out var literal) ? [literal] : Dns.GetHostAddresses(server.Host);
        for (var i = 0; i < addresses.Length; i++)
        {
            try
            {
                var socket = Replace(addresses[i].AddressFamily);
                socket.Connect(addresses[i], server.Port);
                var stream = new NetworkStream(socket, ownsSocket: false);
                return tls is null ? stream : Encrypt(stream, server, tls);
            }
            catch (SocketException) when (i + 1 < addresses.Length)
            {
                // The name has another address.
            }
        }
        throw new SocketException((int)SocketError.HostNotFound);
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _isDisposed = true;
            Close();
        }
    }

    private Socket Replace(AddressFamily family)
    {
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            Close();
            return _socket = new Socket(family, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        }
    }

    private void Close()
    {
        try
        {
            // Without it, closing a socket on which a thread waits resets the connection.
            if (_socket is { Connected: true }) _socket.Shutdown(SocketShutdown.Both);
        }
        catch (SocketException)
        {
            // The peer has reset it already.
        }
        _socket?.Dispose();
        _socket = null;
    }

    private static SslStream Encrypt(Stream stream, DnsEndPoint server, SslClientAuthenticationOptions tls)
    {
        var encrypted = new SslStream(stream, leaveInnerStreamOpen: false);
        try
        {
            encrypted.AuthenticateAsClient(For(server, tls));
            return encrypted;
        }
        catch (IOException e)
        {
            throw new AuthenticationException("it closed the connection during the TLS handshake; check that this port has TLS", e);
        }
    }

    /// <summary>
    /// The options for one server, whose certificate is checked for its own name: those of the client stay as they are.
    /// </summary>
    private static SslClientAuthenticationOptions For(DnsEndPoint server, SslClientAuthenticationOptions tls)
    {
        if (tls.TargetHost is not null) return tls;
        var own = new SslClientAuthenticationOptions
        {
            TargetHost = server.Host,
            AllowRenegotiation = tls.AllowRenegotiation,
            AllowTlsResume = tls.AllowTlsResume,
            ApplicationProtocols = tls.ApplicationProtocols,
            CertificateChainPolicy = tls.CertificateChainPolicy,
            CertificateRevocationCheckMode = tls.CertificateRevocationCheckMode,
            CipherSuitesPolicy = tls.CipherSuitesPolicy,
            ClientCertificateContext = tls.ClientCertificateContext,
            ClientCertificates = tls.ClientCertificates,
            EnabledSslProtocols = tls.EnabledSslProtocols,
            EncryptionPolicy = tls.EncryptionPolicy,
            LocalCertificateSelectionCallback = tls.LocalCertificateSelectionCallback,
            RemoteCertificateValidationCallback = tls.RemoteCertificateValidationCallback,
        };
        if (!OperatingSystem.IsLinux() && !OperatingSystem.IsWindows()) return own;
        own.AllowRsaPkcs1Padding = tls.AllowRsaPkcs1Padding;
        own.AllowRsaPssPadding = tls.AllowRsaPssPadding;
        return own;
    }
}
