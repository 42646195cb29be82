using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Text;
using Akka.Actor;
using Akka.Configuration;
using Akka.Zab.Client.Transport;

namespace Akka.Zab.Client;

/// <summary>The settings of <c>akka.zab.client</c>, checked. <c>reference.conf</c> says what each is.</summary>
/// <param name="OverTheWire">Whether servers are reached by ZooKeeper's protocol, and not by Akka's messages.</param>
/// <param name="Servers">The servers.</param>
/// <param name="Options">Everything else.</param>
internal sealed record ZabClientSettings(bool OverTheWire, IReadOnlyList<string> Servers, ZabClientOptions Options)
{
    /// <summary>The section.</summary>
    public const string Path = "akka.zab.client";

    private const int Hour = 3_600_000;

    // Each new session reads the settings again, and must not fail because a file is being replaced at that moment.
    private static readonly ConditionalWeakTable<object, ConcurrentDictionary<TlsFileNames, ClientTlsFiles>>
        TlsFilesByOwner = [];

    /// <summary>The defaults.</summary>
    public static Config Reference { get; } = ConfigurationFactory.FromResource(
        "Akka.Zab.Client.reference.conf", typeof(ZabClientSettings).Assembly);

    /// <summary>
    /// The connection of an actor system: its host's, or else its HOCON and then its options in code. A redirect comes
    /// last.
    /// </summary>
    /// <exception cref="ConfigurationException">A setting is invalid.</exception>
    public static ZabClientSettings Of(ActorSystem system)
    {
        var redirect = ClientRedirect.Find(system);
        if (HostClient.Of(system)?.ReadSettings() is { } ofHost) return redirect?.Apply(ofHost.Options) ?? ofHost;
        // A test's machine need not have the certificate files.
        var settings = Read(system.Settings.Config, skipTls: redirect is not null, system);
        var setup = system.Settings.Setup.Get<ClientOptionsSetup>();
        var options = setup.HasValue ? setup.Value.Apply(settings.Options) : settings.Options;
        options.Validate();
        if (options.Tls is null && settings.Options.Tls is not null)
        {
            throw new ConfigurationException(
                $"{Path}.tls.enabled is on, but the function of WithZabClient returns options without Tls, so the "
                + "client would connect in plain text. Return options with { ... }, or turn that setting off.");
        }
        if (options.Tls is not null && !settings.OverTheWire)
        {
            throw new ConfigurationException(
                "The Tls option of WithZabClient does not apply to Akka.Remote. Name the servers' TLS client ports, "
                + "such as zab1:2281, or remove the option and enable TLS in akka.remote.dot-netty.tcp.");
        }
        return redirect?.Apply(options) ?? settings with { Options = options };
    }

    /// <summary>Reads and checks what a configuration has under <c>akka.zab.client</c>.</summary>
    /// <exception cref="ConfigurationException">
    /// Something is wrong; the message is one sentence that names the key.
    /// </exception>
    public static ZabClientSettings Read(Config config, bool skipTls = false, ActorSystem? system = null)
    {
        var reference = Reference.GetConfig(Path);
        var given = SettingsReader.SectionOf(config, Path);
        new SettingsReader(given, Path).RefuseUnknownKeys(reference);
        var reader = new SettingsReader(given.WithFallback(reference), Path);
        var wire = reader.Text("transport") switch
        {
            "akka" => false,
            "wire" => true,
            _ => throw reader.Wrong("transport", "akka or wire"),
        };
        return new ZabClientSettings(wire, ReadServers(reader, wire), new ZabClientOptions
        {
            Chroot = ReadChroot(reader),
            SessionTimeout = Time("session-timeout", 24 * Hour),
            ExplicitLocalExpiry =
                reader.Is("expire-session-locally", "auto") ? null : reader.Flag("expire-session-locally"),
            ConnectTimeout = Time("connect-timeout", 24 * Hour),
            AttemptTimeout = Time("attempt-timeout", Hour),
            RetryPause = Time("retry-pause", Hour),
            MaxRetryPause = Time("max-retry-pause", Hour),
            Shuffle = reader.Flag("shuffle"),
            AllowReadOnly = reader.Flag("allow-read-only"),
            MaxOutstandingRequests = reader.Int("max-outstanding-requests", 1, 1_000_000),
            MaxFrame = (int)reader.Bytes("max-frame", 1 << 10, 1 << 30),
            Credentials = ReadCredentials(reader),
            DefaultAcl = ReadDefaultAcl(reader),
            Sasl = ReadSasl(reader),
            Tls = skipTls ? null : ReadTls(reader, wire, owner: (object?)system ?? config),
        });

        TimeSpan Time(string key, int max) => TimeSpan.FromMilliseconds(reader.Milliseconds(key, 1, max));
    }

    private static IReadOnlyList<string> ReadServers(SettingsReader reader, bool wire)
    {
        var servers = reader.Texts("servers");
        foreach (var server in servers)
        {
            if (wire && !IsEndpoint(server))
                throw reader.Wrong("servers", "a list such as [\"server1:2181\"] with transport = wire");
            if (!wire && !SettingsReader.IsAddress(server, out _))
                throw reader.Wrong(
                    "servers", "a list such as [\"akka.tcp://zab@server1:4051\"] with transport = akka");
        }
        return wire && servers.Count == 0
            ? throw reader.Wrong("servers", "a list of at least one server with transport = wire")
            : [.. servers];
    }

    private static bool IsEndpoint(string server)
    {
        if (server.AsSpan().IndexOfAny(",/@ ") >= 0) return false;
        try
        {
            ConnectString.ParseServer(server);
            return true;
        }
        catch (ArgumentException)
        {
            return false;
        }
    }

    private static string ReadChroot(SettingsReader reader)
    {
        try
        {
            return Client.Chroot.Check(reader.Text("chroot").Trim());
        }
        catch (ArgumentException)
        {
            throw reader.Wrong("chroot", "an absolute path such as /app, or empty");
        }
    }

    private static AddAuth[] ReadCredentials(SettingsReader reader)
    {
        var texts = reader.Texts("auth");
        var credentials = new AddAuth[texts.Count];
        for (var i = 0; i < credentials.Length; i++)
        {
            var colon = texts[i].IndexOf(':', StringComparison.Ordinal);
            if (colon <= 0) throw reader.WrongSecret("auth", "a list such as [\"digest:user:password\"]");
            credentials[i] = new AddAuth(texts[i][..colon], Encoding.UTF8.GetBytes(texts[i][(colon + 1)..]));
        }
        return credentials;
    }

    private static IReadOnlyList<Acl> ReadDefaultAcl(SettingsReader reader)
    {
        try
        {
            return AclParser.ParseSetting(reader.Text("default-acl"));
        }
        catch (FormatException e)
        {
            throw new ConfigurationException($"{Path}.default-acl: {e.Message.TrimEnd('.')}.");
        }
    }

    private static SaslCredentials? ReadSasl(SettingsReader reader)
    {
        var (user, password) = (reader.Text("sasl.user"), reader.Text("sasl.password"));
        if (user.Length == 0 != (password.Length == 0))
            throw reader.WrongSecret("sasl", "a user and a password, or neither");
        return user.Length == 0 ? null : new SaslCredentials(user, password);
    }

    private static ZabTlsOptions? ReadTls(SettingsReader reader, bool wire, object owner)
    {
        var namesFiles = reader.Text("tls.authorities").Length > 0 || reader.Text("tls.certificate").Length > 0;
        if (!(reader.Is("tls.enabled", "auto") ? namesFiles : reader.Flag("tls.enabled"))) return null;
        if (!wire)
            throw reader.Wrong("tls.enabled", "off with transport = akka, where akka.remote.dot-netty.tcp encrypts");
        var host = reader.Text("tls.host");
        var names = new TlsFileNames(
            reader.Text("tls.authorities"), reader.Text("tls.certificate"), reader.Text("tls.certificate-password"));
        var files = TlsFilesByOwner.GetOrCreateValue(owner).GetOrAdd(
            names, static of => ClientTlsFiles.Open(
                ($"{Path}.tls.authorities", of.Authorities), ($"{Path}.tls.certificate", of.Certificate), of.Password));
        return new ZabTlsOptions(files) { TargetHost = host.Length == 0 ? null : host };
    }
}
