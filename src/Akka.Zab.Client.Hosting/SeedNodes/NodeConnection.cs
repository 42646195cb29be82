using Akka.Actor;
using Akka.Configuration;
using Akka.DependencyInjection;
using Akka.Hosting;
using Akka.Util;
using Akka.Zab.Client;
using Akka.Zab.Client.Remoting;

namespace Akka.Zab.Hosting;

/// <summary>Lets an actor system take its sessions, transport and TLS from one client's settings.</summary>
internal static class NodeConnection
{
    private const string TransportClass = $"{TransportSettings.Path}.transport-class";
    private const string EnableSsl = $"{TransportSettings.Path}.enable-ssl";

    /// <summary>Adds the transport, unless the application has chosen one, and the checks of the result.</summary>
    public static AkkaConfigurationBuilder AddNodeConnection(this AkkaConfigurationBuilder builder) => builder
        .AddHocon($"{TransportClass} = \"{typeof(SocketTransport).TypeQualifiedName()}\"", HoconAddMode.Append)
        .AddSetup(new HostClient.Sharing(FindHost))
        .AddSetup(new TransportSetup(AddTls))
        .WithActors(static (system, _) => Verify(system));

    private static HostClient? FindHost(ActorSystem system) =>
        system.Settings.Setup.Get<DependencyResolverSetup>().Value.DependencyResolver.GetService<HostClient>();

    // Without CAs of its own, the port would admit every certificate of a public CA.
    private static Config AddTls(ActorSystem system, Config transport)
    {
        var own = OwnSettings(system);
        if (own.HasPath(EnableSsl) || ZabClientSettings.Of(system).Options.Tls is not ZabTlsOptions
            {
                FileNames: { Authorities.Length: > 0, Certificate.Length: > 0 } files,
            })
        {
            return transport;
        }
        var tls = ConfigurationFactory.ParseString($"""
            enable-ssl = on
            ssl.authorities = {HoconText.Of(files.Authorities)}
            ssl.certificate.path = {HoconText.Of(files.Certificate)}
            ssl.certificate.password = {HoconText.Of(files.Password)}
            """);
        return own.GetConfig(TransportSettings.Path).WithFallback(tls).WithFallback(transport);
    }

    /// <summary>Returns the application's settings, without Akka.NET's defaults.</summary>
    private static Config OwnSettings(ActorSystem system) =>
        system.Settings.Setup.Get<BootstrapSetup>().Value.Config.Value;

    private static void Verify(ActorSystem system)
    {
        var settings = ZabClientSettings.Of(system);
        if (settings.Servers.Count == 0)
        {
            throw new ConfigurationException(
                "WithZabSeedNodes() has no servers to ask. Call AddZabClient with a section that has a "
                + "ConnectionString, such as zab1:2181,zab2:2181,zab3:2181, or call WithZabClient.");
        }
        if (HostClient.Of(system) is not null && ChangedKeys(system.Settings.Config, ZabClientSettings.Path).ToList()
            is [_, ..] ignored)
        {
            throw new ConfigurationException(
                $"{string.Join(" and ", ignored)} would have no effect, because WithZabSeedNodes() uses the client of "
                + "AddZabClient. Move the value to that client's settings.");
        }
        if (settings.Options.Tls is not null && !OwnSettings(system).HasPath(EnableSsl)
            && SocketTransport.Of(system)?.Tls is null)
        {
            throw new ConfigurationException(
                "The client uses TLS, but Akka.Remote would listen in plain text. It takes the client's TLS only from "
                + "the files of TlsCertificate and TlsAuthorities, and only with Akka.Zab's transport. Set both "
                + $"files, or set {EnableSsl} yourself.");
        }
    }

    /// <summary>Returns the client's settings below a path that differ from their defaults.</summary>
    private static IEnumerable<string> ChangedKeys(Config config, string path)
    {
        var standard = ZabClientSettings.Reference.GetValue(path);
        if (standard.IsObject())
            return standard.GetObject().Items.Keys.SelectMany(key => ChangedKeys(config, $"{path}.{key}"));
        return $"{config.GetValue(path)}" == $"{standard}" ? [] : [path];
    }
}
