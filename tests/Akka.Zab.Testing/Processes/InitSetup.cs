using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Akka.Zab.Testing;

/// <summary>The files that <c>zab init</c> writes for servers in a <see cref="ServerNetwork"/>.</summary>
public sealed class InitSetup
{
    /// <summary>The names of the client certificates.</summary>
    public const string Admin = "admin", App = "app", OtherApp = "other";

    public const int ClientPort = 2281, AkkaPort = 4051;

    private readonly string _folder;
    private readonly Dictionary<string, SslStreamCertificateContext> _clients = [];
    private readonly X509Certificate2 _ca;

    /// <summary>Runs <c>zab init</c>, with its output and the backups below the folder.</summary>
    /// <param name="folder">An existing folder.</param>
    /// <param name="servers">The servers' hosts.</param>
    /// <param name="options">Further options of the command.</param>
    /// <param name="zab">The <c>zab.dll</c> to run; <see cref="ZabProcess.Program"/> by default.</param>
    public InitSetup(string folder, IEnumerable<int> servers, string[]? options = null, string? zab = null)
    {
        (_folder, Backups) = (Path.Combine(folder, "setup"), Path.Combine(folder, "backups"));
        ZabProcess.CommandFor(
        [
            "init", .. servers.Select(id => $"{ServerNetwork.AddressOf(id)}"), "--output", _folder,
            "--backup-dir", Backups, "--client", App, "--client", OtherApp, .. options ?? [],
        ],
        zab).Run();
        _ca = X509Certificate2.CreateFromPemFile($"{_folder}/ca/ca.pem", $"{_folder}/ca/ca.key");
        foreach (var name in (string[])[Admin, App, OtherApp])
        {
            var file = $"{_folder}/{(name == Admin ? Admin : "clients")}/{name}.pem";
            _clients[name] = SslStreamCertificateContext.Create(X509Certificate2.CreateFromPemFile(file), null, true);
        }
    }

    public string Folder => _folder;

    public string Backups { get; }

    /// <summary>A server's <c>zab.conf</c>. Its files stay in place, because the servers share a file system.</summary>
    public string Hocon(int server) => File.ReadAllText($"{_folder}/server-{server}/zab.conf")
        .Replace("/etc/zab", $"{_folder}/server-{server}", StringComparison.Ordinal);

    /// <summary>Returns new TLS options with a client's certificate.</summary>
    public SslClientAuthenticationOptions TlsOf(string client) => new()
    {
        ClientCertificateContext = _clients[client],
        CertificateChainPolicy = new()
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            CustomTrustStore = { _ca },
            RevocationMode = X509RevocationMode.NoCheck,
        },
    };

    /// <summary>Replaces a server's certificate with a valid or an expired one.</summary>
    public void Issue(int server, bool isValid)
    {
        var file = $"{_folder}/server-{server}/server.pem";
        using var old = X509Certificate2.CreateFromPemFile(file);
        using var key = old.GetECDsaPrivateKey()!;
        var request = new CertificateRequest(old.SubjectName, key, HashAlgorithmName.SHA256);
        foreach (var extension in old.Extensions) request.CertificateExtensions.Add(extension);
        using var issued = request.Create(
            _ca, old.NotBefore, DateTimeOffset.UtcNow.AddHours(isValid ? 2 : -0.5), RandomNumberGenerator.GetBytes(16));
        File.WriteAllText($"{file}.new", $"{issued.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}\n");
        File.Move($"{file}.new", file, overwrite: true);
    }
}
