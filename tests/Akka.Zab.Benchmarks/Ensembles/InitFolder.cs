using System.Net;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace Akka.Zab.Benchmarks.Ensembles;

/// <summary>The files that <c>zab init</c> writes. ZooKeeper uses only their certificates.</summary>
internal sealed class InitFolder(string folder)
{
    private const int HttpShift = 6000;

    public string Authority => Path.Combine(folder, "clients", "ca.pem");

    public string ClientCertificate => Path.Combine(folder, "clients", "app.pem");

    public string ServerFile(int id, string name) => Path.Combine(folder, $"server-{id}", name);

    /// <summary>Writes the set-up for servers on loopback, with consecutive ports from the given ones.</summary>
    public Task WriteAsync(int servers, int clientPort, int peerPort, string program) => ZabProcess.CommandFor(
        [
            "init", .. Enumerable.Repeat("127.0.0.1", servers), "--output", folder, "--client-port", $"{clientPort}",
            "--akka-port", $"{peerPort}", "--http-port", $"{clientPort + HttpShift}",
        ],
        program).OutputAsync();

    /// <summary>Sends <c>srvr</c> over TLS. Returns null if the server does not answer.</summary>
    public async Task<string?> TryGetStatusAsync(IPEndPoint server, TimeSpan timeout)
    {
        using var own = X509Certificate2.CreateFromPemFile(ClientCertificate);
        using var authority = X509CertificateLoader.LoadCertificateFromFile(Authority);
        var options = new SslClientAuthenticationOptions
        {
            TargetHost = $"{server.Address}",
            ClientCertificates = [own],
            CertificateChainPolicy = new X509ChainPolicy
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                CustomTrustStore = { authority },
                RevocationMode = X509RevocationMode.NoCheck,
            },
        };
        return await FourLetterClient.TryAskAsync(server, "srvr", timeout, options);
    }
}
