using Akka.Zab.Client;

namespace Akka.Zab.Server.Tests.Operation;

/// <summary>A server in this process with a plaintext port, a TLS port that requires certificates, and an x509 superuser.</summary>
public sealed class SecuredServer : IAsyncLifetime
{
    private readonly int _port = FreePorts.Of(1)[0];
    private AdminServer _server = null!;

    public Authority Authority { get; } = new();

    public string Plain => _server.Clients;

    public string Secure => $"127.0.0.1:{_port}";

    public string CaFile { get; private set; } = "";

    public string AdminFile { get; private set; } = "";

    /// <summary>A session of the superuser.</summary>
    public ZabClient Admin { get; private set; } = null!;

    public async Task InitializeAsync()
    {
        var admin = Authority.Sign("CN=admin,O=Example");
        (CaFile, AdminFile) = (Authority.PemFile(), Authority.File(admin, "admin.p12"));
        var own = Authority.File(Authority.Sign("CN=server"));
        _server = await AdminServer.StartAsync($$"""
            akka.remote.dot-netty.tcp.ssl.certificate { {{Authority.Settings(own)}} }
            akka.zab {
              client-port.tls { enabled = on, host = "127.0.0.1", port = {{_port}} }
              client-port.tls.authorities = "{{CaFile.Escaped()}}"
              acl.super-certificate = "CN=admin,O=Example"
            }
            """);
        Admin = await ZabClient.ConnectAsync(Secure, new ZabClientOptions { Tls = Authority.ClientOptions(admin) });
    }

    /// <summary>
    /// Runs a bash script and returns what it prints. <c>$ZAB</c> is anonymous, and <c>admin</c> is the superuser over
    /// TLS.
    /// </summary>
    public Task<string> RunAsync(string script, int exitCode = 0) =>
        ZabProcess.RunScriptAsync(Plain, exitCode, $$"""
            cd {{Path.GetDirectoryName(CaFile)}}
            admin() { ZAB_SERVERS={{Secure}} ZAB_CA={{CaFile}} ZAB_CERT={{AdminFile}} ZAB_CERT_PASSWORD={{Authority.Password}} $ZAB "$@"; }
            {{script}}
            """);

    /// <summary>Creates open znodes with their parents.</summary>
    public async Task CreateAsync(params string[] paths)
    {
        foreach (var path in paths) await Admin.CreateAsync(path, [], new CreateOptions { Parents = MissingParents.Create });
    }

    public async Task DisposeAsync()
    {
        await Admin.DisposeAsync();
        await _server.DisposeAsync();
        Authority.Dispose();
    }
}
