using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Akka.Actor;
using Akka.Configuration;
using Akka.Coordination;
using Akka.Hosting;
using Akka.Streams;
using Akka.Streams.Dsl;
using Akka.Zab.Client;
using Akka.Zab.Client.Actors;
using Akka.Zab.Client.Recipes;
using Akka.Zab.Hosting;
using Akka.Zab.TestKit;
using Microsoft.Extensions.DependencyInjection;

namespace Akka.Zab.Extensions.Tests;

/// <summary>All parts of an application use one definition of the connection, which a test can redirect.</summary>
[Collection(OneServerCollection.Name)]
public sealed class OneConnectionTests(OneServer server)
{
    private static readonly AddAuth Login = new("digest", "app:secret"u8.ToArray());

    [Theory]
    [InlineData("never")]
    [InlineData("first")]
    [InlineData("last")]
    public async Task Every_part_uses_the_same_servers_and_credentials(string redirected)
    {
        await using var ensemble = await InMemoryEnsemble.StartAsync();
        var zab = await ensemble.ConnectAsync(new ZabClientOptions { Credentials = [Login] });
        await zab.SetAclAsync("/", Acl.Creator);
        var root = await server.RootAsync();
        var builder = OneServer.Builder();
        if (redirected == "first") builder.Services.UseTestEnsemble(ensemble);
        builder.Services.AddZabClient();
        builder.Services.AddAkka("orders", akka => akka
            .WithZabClient(
                redirected == "never" ? ensemble.ConnectionString : root,
                options => options with { Credentials = [Login], Tls = redirected == "first" ? new() : null })
            .AddHocon($"akka.zab-lease.connect-string = \"{(redirected == "last" ? root : "")}\"", HoconAddMode.Prepend)
            .WithZabDiscovery()
            .WithZabClientActor());
        if (redirected == "last") builder.Services.UseTestEnsemble(ensemble);
        using var host = builder.Build();
        var system = host.Services.GetRequiredService<ActorSystem>();
        await host.StartAsync();

        var (started, change) = ZabSource.Changes(system, "/")
            .ToMaterialized(Sink.First<WatchEvent>(), Keep.Both).Run(system.Materializer());
        await started.WaitAsync(Hang.Limit);
        await zab.SetDataAsync("/", [1]);
        Assert.Equal("/", (await change.WaitAsync(Hang.Limit)).Path);
        await ActorRegistry.For(system).Get<ZabClientActor>()
            .Ask<CreatedReply>(new Create("/actor", [], Acl.Open), Hang.Limit);
        await (await host.Services.GetRequiredService<IZabClientProvider>().GetAsync()).CreateAsync("/host", []);
        Assert.True(await LeaseProvider.Get(system).GetLease("a", "akka.zab-lease", "me").Acquire());
        await using var listed = await new ZabServiceRegistry(zab, "/services")
            .RegisterAsync("orders", new ServiceInstance("one", new Uri("http://127.0.0.1:1")));
        Assert.Single((await Akka.Discovery.Discovery.Get(system).Default.Lookup("orders", Hang.Limit)).Addresses);

        await using var configured = await ZabClient.ConnectAsync(root);
        foreach (var path in (string[])["/actor", "/host", "/leases"])
        {
            Assert.NotNull(await zab.ExistsAsync(path));
            Assert.Null(await configured.ExistsAsync(path));
        }
        var clients = ensemble.ClientsOf(system);
        await ensemble.ExpireSessionAsync(ActorRegistry.For(system).Get<ZabClientActor>());
        Assert.Single(clients, client => client.State == ConnectionState.Expired);
        await host.StopAsync();
    }

    [Fact]
    public async Task Faults_reach_the_sessions_of_an_application_that_has_only_HOCON()
    {
        await using var ensemble = await InMemoryEnsemble.StartAsync();
        var root = await server.RootAsync();
        var builder = OneServer.Builder();
        builder.Services.UseTestEnsemble(ensemble).AddAkka("orders", akka => akka.AddHocon(
            $$"""
            akka.zab.client { transport = wire, servers = ["{{root.Split('/')[0]}}"] }
            akka.zab.client.tls { enabled = on, certificate = missing }
            lease.lease-class = "Akka.Zab.Client.Coordination.ZabLease, Akka.Zab.Client"
            """,
            HoconAddMode.Prepend));
        using var host = builder.Build();
        await host.StartAsync();
        var system = host.Services.GetRequiredService<ActorSystem>();
        var lost = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Assert.True(await LeaseProvider.Get(system).GetLease("a", "lease", "me").Acquire(_ => lost.TrySetResult()));

        await ensemble.ExpireSessionAsync(Assert.Single(ensemble.ClientsOf(system)));

        await lost.Task.WaitAsync(Hang.Limit);
        await using var client = await ZabClient.ConnectAsync(system);
        Assert.Contains(client, ensemble.ClientsOf(system));
        await ZabClientActor.Start(system).Ask<CreatedReply>(new Create("/a", [], Acl.Open), Hang.Limit);
        await ZabClientActor.Start(system, root).Ask<CreatedReply>(new Create("/a/b", [], Acl.Open), Hang.Limit);
        Assert.NotNull(await client.ExistsAsync("/a/b"));
        await host.StopAsync();
    }

    [Theory]
    [InlineData("127.0.0.1:1", true)]
    [InlineData("akka.tcp://zab@127.0.0.1:1", false)]
    public async Task TLS_options_apply_to_the_client_port_and_are_refused_for_remoting(string servers, bool applies)
    {
        var builder = OneServer.Builder();
        builder.Services.AddAkka("orders", akka => akka.WithZabClient(servers, given => given with { Tls = new() }));
        using var host = builder.Build();
        await host.StartAsync();
        var system = host.Services.GetRequiredService<ActorSystem>();
        if (applies) Assert.NotNull(ZabClientSettings.Of(system).Options.Tls);
        else Assert.Throws<ConfigurationException>(() => ZabClientSettings.Of(system));
        await host.StopAsync();
    }

    [Fact]
    public async Task The_client_actor_logs_in_with_the_certificate_from_HOCON()
    {
        using var authority = new Authority();
        using var ofServer = authority.Sign("CN=server");
        using var ofClient = authority.Sign("CN=app");
        var (port, trusted) = (FreePorts.One(), $"authorities = \"{authority.PemFile().Escaped()}\"");
        await using var ensemble = await InMemoryEnsemble.StartAsync(settings: $$"""
            akka.remote.dot-netty.tcp.ssl.certificate.path = "{{authority.File(ofServer).Escaped()}}"
            akka.remote.dot-netty.tcp.ssl.certificate.password = "{{Authority.Password}}"
            akka.zab.client-port.tls { enabled = on, host = "127.0.0.1", port = {{port}}, {{trusted}} }
            """);
        var builder = OneServer.Builder();
        builder.Services.AddAkka("orders", akka => akka.WithZabClient($"127.0.0.1:{port}").AddHocon(
            $$"""
            akka.zab.client.tls { enabled = on, {{trusted}}, certificate = "{{authority.File(ofClient).Escaped()}}" }
            akka.zab.client.tls.certificate-password = "{{Authority.Password}}"
            """,
            HoconAddMode.Prepend).WithZabClientActor());
        using var host = builder.Build();
        await host.StartAsync();
        var system = host.Services.GetRequiredService<ActorSystem>();

        await ActorRegistry.For(system).Get<ZabClientActor>().Ask<CreatedReply>(new Create("/a", [], Acl.Creator));

        await using var zab = await ZabClient.ConnectAsync(system);
        Assert.Equal("CN=app", Assert.Single((await zab.GetAclAsync("/a")).Acl).Id);
        await host.StopAsync();
    }

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    [InlineData(null)]
    public void HOCON_takes_certificates_as_PEM_or_PKCS12(string? encoding)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var own = new CertificateRequest("CN=app", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(200));
        var pem = $"{own.ExportCertificatePem()}\r\n{key.ExportPkcs8PrivateKeyPem()}";
        var file = Path.GetTempFileName();
        try
        {
            if (encoding is null) File.WriteAllBytes(file, own.Export(X509ContentType.Pkcs12));
            else File.WriteAllText(file, pem, Encoding.GetEncoding(encoding));
            var tls = ZabClientSettings.Read($$"""
                akka.zab.client { transport = wire, servers = [localhost] }
                akka.zab.client.tls { enabled = on, certificate = "{{file.Escaped()}}" }
                akka.zab.client.tls.authorities = "{{file.Escaped()}}"
                """).Options.Tls!;
            Assert.Equal(own, tls.ClientCertificateContext!.TargetCertificate);
            Assert.Equal(own, Assert.Single(tls.CertificateChainPolicy!.CustomTrustStore));
        }
        finally
        {
            File.Delete(file);
        }
    }
}
