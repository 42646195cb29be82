using System.Collections.Immutable;
using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Sharding;
using Akka.Configuration;
using Akka.Coordination;
using Akka.Remote.Serialization;
using Akka.Zab.Client;
using Akka.Zab.Client.Remoting;
using Akka.Zab.Remoting;

namespace Akka.Zab.Tests.Remoting;

/// <summary>The internals of Akka.NET that we find by name exist, are checked at start, and cause a warning when they do not.</summary>
public sealed class AkkaInternalsTests
{
    private const string Debug = "akka { stdout-loglevel = OFF, loglevel = DEBUG, loggers = [] }";

    [Fact]
    public async Task The_referenced_Akka_has_everything_that_we_find_by_name()
    {
        using var system = (ExtendedActorSystem)ActorSystem.Create("test", $"""
            {Debug}
            akka.actor.provider = cluster
            akka.remote.dot-netty.tcp.hostname = "127.0.0.1"
            akka.remote.dot-netty.tcp.port = 0
            """);
        // The first region or proxy starts the guardian of sharding.
        await ClusterSharding.Get(system).StartProxyAsync("a", null!, HashCodeMessageExtractor.Create(1, _ => null));
        var packages = Directory.GetFiles(AppContext.BaseDirectory, "Akka*.dll")
            .Select(static file => System.Reflection.Assembly.Load(Path.GetFileNameWithoutExtension(file))).ToList();

        AkkaLookups.RequireFields();
        Assert.Empty(
            from area in typeof(AkkaLookups).GetNestedTypes()
            from lookup in area.GetFields()
            where lookup.GetValue(null) switch
            {
                string type => !packages.Exists(package => package.GetType(type) is not null),
                string[] path => system.SystemGuardian.GetChild(path).IsNobody(),
                var member => member is null,
            }
            select $"{area.Name}.{lookup.Name}");
        Assert.Equal(typeof(Lease), AkkaLookups.Singleton.Lease!.FieldType);
        Assert.Equal(
            typeof(ImmutableDictionary<UniqueAddress, ImmutableHashSet<UniqueAddress>>),
            AkkaLookups.Cluster.Observers!.PropertyType);
        Assert.All(
            [
                AbandonedConnections.Requirement, ConnectionReset.Requirement, CertificateLookup.Requirement,
                .. AllowList.Requirements(), .. MemberFilter.Requirements(),
            ],
            requirement => Assert.True(requirement.Check(Assert.Fail)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_missing_or_changed_internal_is_a_warning_with_its_name_and_consequence(bool throws)
    {
        var warnings = new List<string>();
        var missing = new AkkaInternal("Some.Type", "Reconnects are slower.", () => throws ? throw new MissingMethodException() : false);

        Assert.False(missing.Check(warnings.Add));

        Assert.Matches(
            @"^Akka\.Zab relies on Some\.Type, which it cannot find in Akka\.NET 1\.5\.\d+\. Reconnects are slower\. ",
            Assert.Single(warnings));
    }

    [Fact]
    public void A_manifest_that_the_serializer_does_not_declare_is_named()
    {
        var warnings = new List<string>();

        Assert.False(AkkaInternal.Manifests(typeof(MiscMessageSerializer), ["ID", "RENAMED"], "").Check(warnings.Add));

        Assert.Contains("the manifests of MiscMessageSerializer \"RENAMED\",", Assert.Single(warnings));
    }

    [Fact]
    public void Missing_default_settings_are_a_warning_and_count_as_empty()
    {
        var warnings = new List<string>();
        var remote = typeof(MiscMessageSerializer).Assembly;

        Assert.True(AkkaInternal.Defaults(remote, "Akka.Remote.Configuration.Remote.conf", warnings.Add).HasPath("akka.remote"));
        Assert.True(AkkaInternal.Defaults(remote, "Renamed.conf", warnings.Add).IsEmpty);

        Assert.Contains("the resource Renamed.conf,", Assert.Single(warnings));
    }

    [Fact]
    public async Task The_transport_checks_its_internals_when_it_starts()
    {
        using var system = ActorSystem.Create("test", Debug);
        var log = new LogLines();
        log.Listen(system);
        using var authority = new Authority();
        using var certificate = authority.Sign("CN=server");

        await using var end = await End.OpenAsync(
            system, $"enable-ssl = on, ssl.certificate {{ {Authority.Settings(authority.File(certificate))} }}");

        await log.ExpectAsync("Found the text \"has not finished\" ");
        await log.ExpectAsync("Found EndpointWriter.Handle.ProtocolHandle ");
    }

    [Fact]
    public async Task The_adapters_and_the_connection_reset_check_their_internals_when_they_start()
    {
        using var system = (ExtendedActorSystem)ActorSystem.Create(
            "test", $"{Debug}\nakka.actor.provider = remote\nakka.remote.dot-netty.tcp {{ hostname = \"127.0.0.1\", port = 0 }}");
        var log = new LogLines();
        log.Listen(system);

        _ = new ConnectionReset(system);
        var transport = new SocketTransport(system, ConfigurationFactory.ParseString("port = 0"));
        new MemberAdapter().Create(transport, system);
        new ServerAdapter().Create(transport, system);

        await log.ExpectAsync("Found the actor names of AkkaProtocolManager ");
        await log.ExpectAsync("Found the manifests of MiscMessageSerializer ");
        await log.ExpectAsync("Found the manifests of ClusterMessageSerializer ");
    }
}
