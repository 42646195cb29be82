using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Akka.Actor;

namespace Akka.Zab.Client.Remoting;

/// <summary>The certificates of an actor system's TLS ports, for the expiry metrics. Remoting starts before there is a meter.</summary>
internal sealed class TlsPorts
{
    private static readonly ConditionalWeakTable<ActorSystem, TlsPorts> BySystem = [];

    private readonly ConcurrentDictionary<string, (Certificates Own, Trust Trust)> _ports = new();

    /// <summary>When the certificate expires that each port would present now.</summary>
    public IEnumerable<(string Port, DateTime Expiry)> OwnExpiry =>
        from port in _ports
        let context = port.Value.Own.Current()
        select (
            port.Key,
            context.IntermediateCertificates.Append(context.TargetCertificate)
                .Min(static certificate => certificate.NotAfter));

    /// <summary>When the first CA expires, for each port with configured CAs.</summary>
    public IEnumerable<(string Port, DateTime Expiry)> AuthorityExpiry =>
        from port in _ports
        let expiry = port.Value.Trust.FirstExpiry
        where expiry is not null
        select (port.Key, expiry.Value);

    /// <summary>The ports that kept their old certificate when they last read the new one, and why.</summary>
    public IEnumerable<(string Port, string Reason)> Refusals =>
        from port in _ports
        let reason = port.Value.Own.Refusal
        where reason is not null
        select (port.Key, reason);

    public static TlsPorts Of(ActorSystem system) => BySystem.GetValue(system, static _ => new TlsPorts());

    /// <summary>Registers a port whose certificate has been loaded.</summary>
    public void Add(string port, Certificates own, Trust trust) => _ports[port] = (own, trust);
}
