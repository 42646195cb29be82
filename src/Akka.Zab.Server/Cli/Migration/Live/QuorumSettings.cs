using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Akka.Zab.Client.Remoting;
using Akka.Zab.Migration;
using Akka.Zab.Server.Configuration;
using Akka.Zab.Server.Configuration.ZooCfg;

namespace Akka.Zab.Server.Cli.Migration;

/// <summary>What a zoo.cfg says about the connections between ZooKeeper's servers.</summary>
internal sealed class QuorumSettings(string file)
{
    const X509KeyStorageFlags Flags = X509KeyStorageFlags.DefaultKeySet;

    readonly IReadOnlyDictionary<string, string> _values = ZooKeeperFile.Values(TextFile.Read(file), file);

    public ZooKeeperEnsemble? Ensemble => ZooKeeperEnsemble.Parse(string.Join('\n', _values.Select(line => $"{line.Key}={line.Value}")), "localhost");

    /// <summary>Returns the TLS options for a host; null if <c>sslQuorum</c> is off.</summary>
    public Func<string, SslClientAuthenticationOptions>? ReadTls()
    {
        if (Flag("sslQuorum") != true) return null;
        var own = ReadStore("keyStore", (content, password) => CertificateFiles.Own(content, password, Flags));
        var trusted = ReadStore("trustStore", (content, password) => CertificateFiles.All(content, password, Flags));
        var identity = SslStreamCertificateContext.Create(own.Certificate, own.Others, offline: true);
        var ignored = Flag("ssl.quorum.hostnameVerification") == false ? SslPolicyErrors.RemoteCertificateNameMismatch : SslPolicyErrors.None;
        return host =>
        {
            var policy = new X509ChainPolicy
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                RevocationMode = X509RevocationMode.NoCheck,
                DisableCertificateDownloads = true,
            };
            policy.CustomTrustStore.AddRange(trusted);
            return new SslClientAuthenticationOptions
            {
                TargetHost = host,
                ClientCertificateContext = identity,
                CertificateChainPolicy = policy,
                // Without a callback, the error names the cause.
                RemoteCertificateValidationCallback = ignored == SslPolicyErrors.None ? null : (_, _, _, errors) => (errors & ~ignored) == 0,
            };
        };
    }

    bool? Flag(string key) => ZooKeeperKeys.ParseFlag(_values.GetValueOrDefault(key, ""));

    T ReadStore<T>(string store, Func<byte[], string?, T> parse)
    {
        var key = $"ssl.quorum.{store}";
        if (!_values.TryGetValue($"{key}.location", out var path))
            throw new RefusedException($"{file} has sslQuorum=true, but no {key}.location. If that is a Java property, add it to the file.");
        var password = _values.TryGetValue($"{key}.passwordPath", out var passwordFile)
            ? TextFile.Read(passwordFile).TrimEnd('\r', '\n')
            : _values.GetValueOrDefault($"{key}.password");
        return CertificateFiles.Read($"{key}.location", path, content => content is [0xFE, 0xED, 0xFE, 0xED, ..]
            ? throw new FormatException($"it is a JKS store. Convert it: keytool -importkeystore -srckeystore {path} -destkeystore {store}.p12 -deststoretype PKCS12")
            : parse(content, password))();
    }
}
