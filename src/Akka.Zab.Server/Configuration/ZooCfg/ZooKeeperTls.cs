using Akka.Zab.Client.Remoting;

namespace Akka.Zab.Server.Configuration.ZooCfg;

/// <summary>Converts the key stores and trust stores of a zoo.cfg.</summary>
internal static class ZooKeeperTls
{
    public const string ReverseLookup = "ssl.quorum.allowReverseDnsLookup";

    private const string Servers = TlsSettings.Path;
    private const string Clients = "akka.zab.client-port.tls";

    public static void Convert(IReadOnlyList<ZooKeeperLine> lines, ConvertedSettings settings)
    {
        var isQuorumSecure = lines.Flag("sslQuorum") == true;
        var clients = ZooKeeperStore.Read(lines, "ssl.keyStore");
        var quorum = isQuorumSecure || clients is null ? ZooKeeperStore.Read(lines, "ssl.quorum.keyStore") : null;
        // Akka.Remote's certificate serves every port that has none of its own.
        SetKeys(Servers, quorum ?? clients);
        if (quorum is not null && quorum.File.Value != clients?.File.Value) SetKeys(Clients, clients);
        // With the first store, ZooKeeper uses the second only for the connections that it opens.
        SetTrust(
            Clients,
            ZooKeeperStore.Read(lines, "ssl.server.trustStore") ?? ZooKeeperStore.Read(lines, "ssl.trustStore"));
        if (!isQuorumSecure) return;

        var trust = ZooKeeperStore.Read(lines, "ssl.quorum.trustStore");
        SetTrust(Servers, trust);
        const string verification = "ssl.quorum.hostnameVerification";
        // ZooKeeper verifies host names by default, but only with a trust store.
        if (lines.Flag(verification) == false || (lines.Get(verification) ?? trust?.File) is not { } line) return;
        settings.Set(line.Location, $"{Servers}.validate-certificate-hostname", "on");
        settings.Set(line.Location, $"{Servers}.match-resolved-names", "on");
        if (lines.Flag(ReverseLookup) == false)
            settings.Set(lines.Get(ReverseLookup)!.Location, $"{Servers}.reverse-dns-lookup", "off");

        void SetKeys(string section, ZooKeeperStore? store) => Set(store, $"{section}.certificate.path", $"{section}.certificate.password");

        void SetTrust(string section, ZooKeeperStore? store) => Set(store, $"{section}.authorities", $"{section}.authorities-password");

        void Set(ZooKeeperStore? store, string fileKey, string passwordKey)
        {
            if (store is not null) settings.Set(store.File.Location, fileKey, store.File.Value);
            if (store?.Password is { } password) settings.Set(password.Location, passwordKey, password.Value);
        }
    }
}
