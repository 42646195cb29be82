using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using Akka.Hosting;
using Akka.Zab.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace Akka.Zab.Extensions.Tests;

/// <summary>The client's Akka.Hosting calls come without the server, and keep their released names.</summary>
public sealed class ClientPackageTests
{
    [Theory]
    [InlineData("Akka.Zab.Client.Hosting", false)]
    [InlineData("Akka.Zab.Hosting", true)]
    public void Only_the_members_package_brings_the_server_and_its_databases(string package, bool brings)
    {
        var file = Path.ChangeExtension(typeof(ClientPackageTests).Assembly.Location, "deps.json");
        var libraries = JsonNode.Parse(File.ReadAllText(file))!["targets"]!.AsObject().Single().Value!.AsObject()
            .ToDictionary(library => library.Key.Split('/')[0], library => library.Value!["dependencies"]?.AsObject());
        HashSet<string> closure = [];
        Add(package);

        Assert.All(
            ["Akka.Zab", "Akka.Persistence", "Npgsql", "SQLitePCLRaw.core"],
            name => Assert.Equal(brings, closure.Contains(name)));

        void Add(string name)
        {
            if (!closure.Add(name)) return;
            foreach (var dependency in libraries.GetValueOrDefault(name) ?? []) Add(dependency.Key);
        }
    }

    [Theory]
    [InlineData(typeof(ZabClientActorHostingExtensions))]
    [InlineData(typeof(ZabDiscoveryOptions))]
    [InlineData(typeof(ZabLeaseOption))]
    [InlineData(typeof(ZabSource))]
    public void A_type_is_found_under_its_released_name(Type type) =>
        Assert.Same(type, Type.GetType($"Akka.Zab.Hosting.{type.Name}, Akka.Zab.Hosting"));

    [Fact]
    public void The_released_methods_are_still_extension_methods() => Assert.All(
        typeof(ZabAkkaHostingExtensions).GetMethods().Where(method => method.IsStatic),
        method => Assert.True(method.IsDefined(typeof(ExtensionAttribute), inherit: false), method.Name));

    [Fact]
    public void The_overloads_for_FSharp_configure_the_builder()
    {
        var akka = new AkkaConfigurationBuilder(new ServiceCollection(), "orders");

        ZabFSharpHostingExtensions.WithZabClient(akka, "127.0.0.1:1", TimeSpan.FromSeconds(7));
        ZabFSharpHostingExtensions.WithZabDiscovery(akka, options => options.Path = "/registry");
        ZabFSharpHostingExtensions.WithZabSeedNodes(akka, "127.0.0.1:2");

        AssertConfigured(akka);
    }

    [Fact]
    public void The_released_static_methods_configure_the_builder()
    {
        var akka = new AkkaConfigurationBuilder(new ServiceCollection(), "orders");

        ZabAkkaHostingExtensions.WithZabClient(akka, "127.0.0.1:1", TimeSpan.FromSeconds(7));
        ZabAkkaHostingExtensions.WithZabDiscovery(akka, options => options.Path = "/registry");
        ZabAkkaHostingExtensions.WithZabSeedNodes(akka, "127.0.0.1:2");

        AssertConfigured(akka);
    }

    private static void AssertConfigured(AkkaConfigurationBuilder akka)
    {
        var config = akka.Configuration.Value;
        Assert.Equal(TimeSpan.FromSeconds(7), config.GetTimeSpan("akka.zab.client.session-timeout"));
        Assert.Equal("/registry", config.GetString("akka.discovery.zab.path"));
        Assert.Equal(["akka.tcp://orders@127.0.0.1:2"], config.GetStringList("akka.cluster.seed-nodes"));
    }
}
