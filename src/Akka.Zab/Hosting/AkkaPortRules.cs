using Akka.Actor;
using Akka.Configuration;
using Akka.Zab.Client.Remoting;
using Akka.Zab.Protocol;
using Akka.Zab.Remoting;
using Akka.Zab.Tree;

namespace Akka.Zab.Hosting;

/// <summary>Decides what a member demands of those who reach its Akka.Remote port.</summary>
/// <param name="own">The address of the actor system.</param>
/// <param name="config">Its configuration.</param>
/// <param name="settings">The member's settings.</param>
internal sealed class AkkaPortRules(Address own, Config config, ZabSettings settings)
{
    private const string Tcp = TransportSettings.Path;

    /// <summary>Explains that any process on the network could act as a server; null if none can, or may.</summary>
    public string? MissingSecret =>
        settings.Secrets.Accepted.Count == 0 && HostThatNeedsSecret is { } host
            ? $"akka.zab.secret is empty, and {host} is not a loopback address, so any process on the network could "
                + "act as a server and read all znodes. Give all servers the same secret, of at least "
                + $"{ServerSecrets.MinLength} characters. If the ensemble already runs, follow \"Change the secret\" "
                + "in the manual. If a firewall protects the port, you can set akka.zab.require-secret = off."
            : null;

    /// <summary>Explains why the member must not run without its transport adapter; null if it may.</summary>
    public string? NeedForAdapter => HostThatNeedsSecret is { } host
        ? $"This member lacks the transport adapter, and {host} is not a loopback address, so a process that claims "
            + "another member's address could be sent all znodes. Add these settings: "
            + $"{MemberAdapter.Settings.ReplaceLineEndings(", ")}. If a firewall protects the port, you can set "
            + "akka.zab.require-secret = off."
        : null;

    /// <summary>True if a remote Akka client without a certificate would bypass the TLS client port's demand.</summary>
    public bool RequiresCertificates => settings.TlsPort is { ClientCertificates: ClientCertificates.Required }
        && !HasEquallyOpenPort && !RequiresLogin;

    /// <summary>True if Akka.Remote's settings make every peer present a certificate.</summary>
    public bool HasMutualTls =>
        own.Protocol == "akka.ssl.tcp" && config.GetBoolean($"{Tcp}.ssl.require-mutual-authentication", true);

    private string? HostThatNeedsSecret =>
        settings.Secrets.IsNeededOnNetwork && own.HasGlobalScope
        && (settings.Members.Count > 1 || settings.Reconfigurable)
            ? OwnHosts.Concat(OtherHosts).FirstOrDefault(IsOnNetwork)
            : null;

    // A plain port on loopback admits nobody from the network.
    private bool HasEquallyOpenPort =>
        settings.ClientPortEnabled && (IsOnNetwork(settings.ClientHost) || !OwnHosts.Any(IsOnNetwork));

    // The scheme digest accepts every name and password.
    private bool RequiresLogin =>
        settings.Sessions.RequiredSchemes is { Count: > 0 } schemes && !schemes.Contains(Identities.Digest);

    /// <summary>The public host, and the one that the transport binds: all addresses, unless it names one.</summary>
    private IEnumerable<string> OwnHosts => own switch
    {
        { Host: null } => [],
        { Protocol: "akka.tcp" or "akka.ssl.tcp" } =>
            [own.Host, config.GetString($"{Tcp}.hostname") is { Length: > 0 } bound ? bound : "0.0.0.0"],
        _ => [own.Host],
    };

    private IEnumerable<string> OtherHosts => settings.Members.Select(static member => member.Address)
        .Concat(settings.Join).Select(static address => address?.Host).OfType<string>();

    private static bool IsOnNetwork(string host) => !CertificateRules.IsLoopback(host.Trim('[', ']'));
}
