using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace Akka.Zab.Testing;

/// <summary>Three server processes on the files of <c>zab init</c>, with the clients "app" and "orders".</summary>
internal sealed class SecuredEnsemble : IAsyncDisposable
{
    public static readonly int[] Ids = [1, 2, 3];

    private readonly FolderOfFiles _files = new();
    private readonly Dictionary<int, ZabProcess> _servers = [];

    /// <summary>The TLS port of the first server; those of the others follow it.</summary>
    public int ClientPort { get; } = FreePorts.InARow(3);

    /// <summary>The HTTPS port of the first server.</summary>
    public int HttpPort { get; } = FreePorts.InARow(3);

    /// <summary>The Akka.Remote port of the first server.</summary>
    public int AkkaPort { get; } = FreePorts.InARow(3);

    /// <summary>More options of <c>zab init</c>.</summary>
    public string[] Options { get; init; } = [];

    public string Hosts => string.Join(',', Ids.Select(id => $"127.0.0.1:{ClientPort + id - 1}"));

    /// <summary>The options with which a command connects as the superuser.</summary>
    public string[] Login => ["--servers", Hosts, "--ca", PathOf("ca/ca.pem"), "--cert", PathOf("admin/admin.pem")];

    /// <summary>Starts a server's process from its arguments.</summary>
    public Func<string[], ZabProcess> Launch { get; init; } = ZabProcess.Start;

    /// <summary>What <c>zab init</c> has printed.</summary>
    public string Instructions { get; private set; } = "";

    public ZabProcess this[int id] => _servers[id];

    // The quotation mark checks the quoting in env.sh.
    public string PathOf(string file) => Path.Combine(_files.Folder, "it's here", file);

    /// <summary>Runs <c>zab init</c>, and starts all servers.</summary>
    public async Task StartAsync()
    {
        var (exitCode, output) = await ZabProcess.RunAsync(
        [
            "init", "127.0.0.1", "127.0.0.1", "127.0.0.1", "--output", PathOf(""), "--akka-port", $"{AkkaPort}",
            "--client-port", $"{ClientPort}", "--http-port", $"{HttpPort}", "--client", "app", "--client", "orders",
            .. Options,
        ]);
        Assert.True(exitCode == 0, output);
        Instructions = output;
        await Task.WhenAll(Ids.Select(StartAsync));
    }

    /// <summary>Starts a server, and waits until it serves on all ports.</summary>
    public async Task StartAsync(int id)
    {
        var server = _servers[id] = Launch(["server", "--config", PathOf($"server-{id}/zab.conf")]);
        await server.LineAsync("https://");
        if (!server.Output.Contains("serves after", StringComparison.Ordinal)) await server.LineAsync("serves after");
    }

    /// <summary>Runs the production page's commands, which create <c>/orders</c> and close the root.</summary>
    public async Task CloseRootAsync()
    {
        var commands = MarkdownPage.Read("src/docs/operate/production.md").Text.Split('\n')
            .Select(line => line.Split(' ')).Where(words => words is ["zab", "create" or "acl", ..]).ToArray();
        Assert.NotEmpty(commands);
        foreach (var words in commands) await RunAsync(words[1..]);
    }

    /// <summary>Takes the printed step for an application, and returns its printed variables as NAME=VALUE.</summary>
    public async Task<string[]> PrepareApplicationAsync()
    {
        var lines = Instructions.Split('\n');
        await RunAsync(lines.Single(static line => line.Contains("zab create")).Trim().Split(' ')[1..]);
        var printed = lines.Where(static line => line.Contains("Zab__"));
        var unquoted = await new Command("sh", "-c", $"printf '%s\\n' {string.Concat(printed)}").OutputAsync();
        return unquoted.TrimEnd().Split('\n');
    }

    /// <summary>Runs a command as the superuser, and returns its output.</summary>
    public async Task<string> RunAsync(params string[] words)
    {
        var (exitCode, output, errors) = await InProcessCommand.RunAsync([.. words, .. Login]);
        Assert.True(exitCode == 0, errors);
        return output;
    }

    /// <summary>Returns TLS options that trust the CA, with the client certificate in a file or none.</summary>
    public SslClientAuthenticationOptions Tls(string? certificate) => new()
    {
        ClientCertificates =
            certificate is null ? null : [X509CertificateLoader.LoadPkcs12FromFile(PathOf(certificate), "")],
        CertificateChainPolicy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            CustomTrustStore = { X509CertificateLoader.LoadCertificateFromFile(PathOf("clients/ca.pem")) },
            RevocationMode = X509RevocationMode.NoCheck,
        },
    };

    /// <summary>Kills a server, unless it has exited.</summary>
    public async Task KillAsync(int id)
    {
        if (_servers.Remove(id, out var server)) await server.DisposeAsync();
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var id in Ids) await KillAsync(id);
        _files.Dispose();
    }
}
