using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using Akka.Zab.Client.Remoting;

namespace Akka.Zab.Client.Transport;

/// <summary>A blocking TCP or TLS connection. Disposal from another thread ends whatever waits on it.</summary>
internal sealed class WireSocket : IDisposable
{
    private readonly object _sync = new();
    private readonly List<Socket> _sockets = [];
    private (Socket Socket, IPAddress Address)? _connected;
    private Exception? _failure;
    private int _connecting;
    private bool _isDisposed;

    /// <summary>Paces the connects if the server's name has several addresses.</summary>
    public AddressRace Race { get; init; }

    /// <inheritdoc cref="ZabClientOptions.Dial"/>
    public Action<Socket, IPEndPoint>? Dial { get; init; }

    /// <summary>Why the handshake did not use a TLS file, or a part of it; null if it did.</summary>
    public string? TlsFileProblem { get; private set; }

    /// <summary>Connects to the first address of a server that accepts, and does the TLS handshake if there are options.</summary>
    /// <exception cref="SocketException">The name is unknown, or no address accepts.</exception>
    /// <exception cref="ObjectDisposedException">The attempt was given up.</exception>
    public Stream Connect(DnsEndPoint server, HostAddresses addresses, SslClientAuthenticationOptions? tls)
    {
        var stream = new NetworkStream(ConnectToAny(addresses, server.Port), ownsSocket: false);
        return tls is null ? stream : Encrypt(stream, server, tls);
    }

    public void Dispose()
    {
        lock (_sync)
        {
            _isDisposed = true;
            CloseAllBut(null);
            Monitor.PulseAll(_sync);
        }
    }

    private Socket ConnectToAny(HostAddresses addresses, int port)
    {
        var candidates = addresses.Resolve();
        lock (_sync)
        {
            foreach (var address in candidates.TakeWhile(_ => _connected is null && !_isDisposed))
            {
                addresses.Tried(address);
                new Thread(() => TryConnect(address, port)) { IsBackground = true, Name = "zab-client-connect" }
                    .UnsafeStart();
                _connecting++;
                Monitor.Wait(_sync, Race.Stagger(candidates.Length));
            }
            while (_connected is null && _connecting > 0 && !_isDisposed) Monitor.Wait(_sync);
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            var (socket, winner) = _connected ?? throw _failure!;
            CloseAllBut(socket);
            // A frozen server still accepts connections, so the next attempt must begin elsewhere.
            addresses.Tried(winner);
            return socket;
        }
    }

    private void TryConnect(IPAddress address, int port)
    {
        try
        {
            if (Open(address.AddressFamily) is not { } socket) return;
            RefusedConnections.ReportAtOnceIfLocal(socket, address);
            if (Dial is null) socket.Connect(address, port);
            else Dial(socket, new IPEndPoint(address, port));
            lock (_sync) _connected ??= (socket, address);
        }
        catch (Exception e)
        {
            lock (_sync) _failure = e;
        }
        finally
        {
            lock (_sync)
            {
                _connecting--;
                Monitor.PulseAll(_sync);
            }
        }
    }

    private Socket? Open(AddressFamily family)
    {
        lock (_sync)
        {
            if (_isDisposed || _connected is not null) return null;
            _sockets.Add(new Socket(family, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true });
            return _sockets[^1];
        }
    }

    private void CloseAllBut(Socket? kept)
    {
        foreach (var socket in _sockets.Where(socket => socket != kept))
        {
            try
            {
                // Without it, closing a socket on which a thread waits resets the connection.
                if (socket.Connected) socket.Shutdown(SocketShutdown.Both);
            }
            catch (SocketException)
            {
                // The peer has reset it already.
            }
            socket.Dispose();
        }
        _sockets.RemoveAll(socket => socket != kept);
    }

    private SslStream Encrypt(Stream stream, DnsEndPoint server, SslClientAuthenticationOptions tls)
    {
        var own = For(server, tls);
        TlsFileProblem = (tls as ZabTlsOptions)?.Renew(own);
        var encrypted = new SslStream(stream, leaveInnerStreamOpen: false);
        try
        {
            encrypted.AuthenticateAsClient(own);
            return encrypted;
        }
        catch (AuthenticationException e) when (e.InnerException is not null)
        {
            // Only the innermost exception names the cause, such as an untrusted certificate.
            throw new AuthenticationException(e.GetBaseException().Message, e);
        }
        catch (IOException e)
        {
            throw new AuthenticationException("it closed the connection during the TLS handshake; check that this port has TLS", e);
        }
    }

    /// <summary>
    /// Copies the options for one connection. Without a target host, the server's certificate must have its own name.
    /// </summary>
    private static SslClientAuthenticationOptions For(DnsEndPoint server, SslClientAuthenticationOptions tls)
    {
        var own = new SslClientAuthenticationOptions
        {
            TargetHost = tls.TargetHost ?? server.Host,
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
