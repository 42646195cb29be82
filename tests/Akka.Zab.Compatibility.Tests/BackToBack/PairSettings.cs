using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace Akka.Zab.Compatibility.Tests.BackToBack;

/// <summary>What the servers of a pair are set to, ZooKeeper's and ours alike.</summary>
internal sealed record PairSettings
{
    /// <summary>How many servers there are of each; the sessions are spread over them.</summary>
    public int Servers { get; init; } = 1;

    /// <summary>
    /// Whether the servers do things by themselves: sessions may have short timeouts, and containers and znodes with a time
    /// to live are deleted soon. Some sessions come over TLS, with certificates.
    /// </summary>
    public bool Acts { get; init; }

    /// <summary>The section of ZooKeeper's JAAS file; empty for none.</summary>
    public string Jaas { get; init; } = "";

    /// <summary>Properties of Java's for ZooKeeper, beside those that every comparison needs.</summary>
    public IReadOnlyList<string> Properties { get; init; } = [];

    /// <summary>HOCON for ours, over what every comparison needs.</summary>
    public string Hocon { get; init; } = "";

    /// <summary>Whether new sessions are local ones; a ZooKeeper by itself has none.</summary>
    public bool LocalSessions { get; init; }

    /// <summary>Whether local sessions are upgraded when they make an ephemeral znode.</summary>
    public bool UpgradesSessions { get; init; }

    /// <summary>Milliseconds of a tick.</summary>
    public int TickMs => Acts ? 500 : 2000;

    /// <summary>Milliseconds of the shortest session timeout.</summary>
    public int ShortestTimeoutMs { get => field > 0 ? field : Acts ? 1000 : 60_000; init; }
}

/// <summary>The servers of one kind.</summary>
internal interface IPairServers
{
    /// <summary>How many there are.</summary>
    int Count { get; }

    /// <summary>A connection for a session, to another server each time it moves.</summary>
    FrameStream Dial(int session, int moves);
}

/// <summary>A CA that both servers trust, with a certificate for them and for the sessions that use TLS.</summary>
internal sealed class PairCertificates : IDisposable
{
    public const string Carol = "CN=carol,OU=tests,O=Example";
    public const string Dave = "CN=dave,O=Example";
    public const string Password = Testing.Authority.Password;

    private readonly Authority _authority = new(usesRsa: true);
    private readonly X509Certificate2[] _clients;

    public PairCertificates()
    {
        Authority = _authority.PemFile();
        using var server = _authority.Sign("CN=server");
        Server = _authority.File(server);
        _clients = [_authority.Sign("CN=carol, OU=tests, O=Example"), _authority.Sign("CN=dave, O=Example")];
    }

    /// <summary>The PEM file with the CA's certificate.</summary>
    public string Authority { get; }

    /// <summary>The PKCS #12 file with the servers' certificate and key.</summary>
    public string Server { get; }

    /// <summary>The TLS options of a session. The last two sessions present a certificate; the others use no TLS.</summary>
    public SslClientAuthenticationOptions? Of(int session) =>
        session - (Script.Sessions - _clients.Length) is >= 0 and var client ? _authority.ClientOptions(_clients[client]) : null;

    public void Dispose()
    {
        _authority.Dispose();
        foreach (var client in _clients) client.Dispose();
    }
}
