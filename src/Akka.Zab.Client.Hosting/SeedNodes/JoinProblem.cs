using Akka.Actor;

namespace Akka.Zab.Hosting;

/// <summary>The kinds of <see cref="JoinProblem"/>.</summary>
internal enum JoinCause
{
    NoSession,
    NoSeedNodes,
    ZooKeeperServer,
    SystemName,
    TlsOnOneSide,
    Certificate,
    NoRoute,
}

/// <summary>A cause that keeps a node from joining the servers' cluster, with the advice for its log.</summary>
internal sealed record JoinProblem(JoinCause Cause, string Text)
{
    public static JoinProblem ZooKeeperServer { get; } = new(
        JoinCause.ZooKeeperServer,
        "The server does not tell its Akka address, so it is probably Apache ZooKeeper, which cannot be a seed node. "
        + "Connect to Akka.Zab's servers.");

    public static JoinProblem OfSession(Exception failure) =>
        new(JoinCause.NoSession, $"It has no session in which to ask for the seed nodes. {failure.Message}");

    public static JoinProblem OfName(Address server, string systemName) => new(
        JoinCause.SystemName,
        $"The actor system \"{systemName}\" cannot join the seed node {server}, whose actor system is called "
        + $"\"{server.System}\". Set akka.zab.system-name = {systemName} on every server.");

    /// <summary>Returns what is wrong with the addresses that the ensemble has named; null if nothing is.</summary>
    public static JoinProblem? OfAnswer(Address[] servers, Address self) => servers switch
    {
        [] => new(
            JoinCause.NoSeedNodes,
            $"The servers are no seed nodes. Set akka.zab.system-name = {self.System} on every server, remove an "
            + "empty akka.cluster.seed-nodes, and restart them together. A new set-up gets both from zab init "
            + "--seed-nodes-for."),
        [var server, ..] when server.System != self.System => OfName(server, self.System),
        [var server, ..] when server.Protocol != self.Protocol => OfTls(server, nodeHasTls: HasTls(self)),
        _ => null,
    };

    /// <summary>Returns the cause that the probes of all servers show; null if the node may only be slow.</summary>
    public static JoinProblem? OfProbes(IReadOnlyList<SeedProbe> probes, Address self)
    {
        if (probes.Select(probe => OfProbe(probe, HasTls(self))).FirstOrDefault(found => found is not null) is { } one)
            return one;
        return probes is [var first, ..] && probes.All(static probe => probe.Port == PortState.Unreachable)
            ? new(
                JoinCause.NoRoute,
                $"No server's Akka.Remote port accepts a connection; {first.Seed.Host}:{first.Seed.Port} fails with "
                + $"\"{first.Reason}\". Check that the servers run, and that no firewall blocks that port.")
            : null;
    }

    /// <summary>Returns the problem of a client without TLS, if the probes of the client ports show one.</summary>
    public static JoinProblem? OfClientPorts(IEnumerable<SeedProbe> probes) =>
        probes.FirstOrDefault(static probe => probe.Port == PortState.Tls) is { Seed: var port }
            ? new(
                JoinCause.TlsOnOneSide,
                $"The client port {port.Host}:{port.Port} uses TLS, and this node does not. Give its client Tls, "
                + "TlsAuthorities and TlsCertificate, as zab init prints them.")
            : null;

    private static bool HasTls(Address address) => address.Protocol.Contains(".ssl.", StringComparison.Ordinal);

    private static JoinProblem? OfProbe(SeedProbe probe, bool nodeHasTls) => (probe.Port, nodeHasTls) switch
    {
        (PortState.Plain, true) or (PortState.Tls, false) => OfTls(probe.Seed, nodeHasTls),
        (PortState.Untrusted, _) => new(
            JoinCause.Certificate,
            $"It refuses the certificate of {probe.Seed.Host}:{probe.Seed.Port}: {probe.Reason}. Give it the CA of "
            + "the servers' certificates."),
        (PortState.Refusing, _) => new(
            JoinCause.Certificate,
            $"The server {probe.Seed.Host}:{probe.Seed.Port} refuses its certificate, and logs why. Give it a valid "
            + "certificate from a CA that the servers trust."),
        _ => null,
    };

    private static JoinProblem OfTls(Address server, bool nodeHasTls) => new(
        JoinCause.TlsOnOneSide,
        nodeHasTls
            ? $"It uses TLS for Akka.Remote, and the server {server.Host}:{server.Port} does not. Set "
                + "akka.remote.dot-netty.tcp.enable-ssl to the same value on both."
            : $"The server {server.Host}:{server.Port} uses TLS for Akka.Remote, and this node does not. Give the node "
                + "a certificate and the servers' CA, as zab init prints them.");
}
