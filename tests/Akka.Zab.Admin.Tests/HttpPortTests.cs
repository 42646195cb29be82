using System.Net;
using System.Net.Sockets;

namespace Akka.Zab.Admin.Tests;

/// <summary>The port of the program, as a process.</summary>
[Trait("Tier", "System")]
public sealed class HttpPortTests : IDisposable
{
    // The assemblies that only the HTTP port needs.
    private static readonly string[] _httpAssemblies =
        ["Akka.Zab.Admin.dll", "Akka.Zab.Console.dll", "Microsoft.AspNetCore.dll", "Microsoft.AspNetCore.Hosting.dll"];

    private readonly TestFolder _folder = new("http");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_server_without_the_port_loads_nothing_of_it()
    {
        await using var zab = Start("off");
        await zab.LineAsync("data");

        Assert.DoesNotContain("HTTP", zab.Output);
        if (OperatingSystem.IsLinux()) Assert.Empty(Loaded(zab));
    }

    [Fact]
    public async Task A_server_with_the_port_prints_its_address()
    {
        await using var zab = Start("0");
        var address = (await zab.LineAsync("HTTP")).Split(' ', StringSplitOptions.RemoveEmptyEntries)[^1];

        using var http = new HttpClient { BaseAddress = new Uri(address) };
        Assert.Equal(HttpStatusCode.OK, (await http.GetAsync("/health/live")).StatusCode);
        if (!OperatingSystem.IsLinux()) return;
        Assert.Equal(_httpAssemblies, Loaded(zab));
        // No page has been opened yet.
        Assert.DoesNotContain("/MudBlazor.dll", File.ReadAllText($"/proc/{zab.Id}/maps"));
    }

    [Fact]
    public async Task A_taken_port_is_a_warning()
    {
        using var taken = new TcpListener(IPAddress.Loopback, 0);
        taken.Start();
        var port = ((IPEndPoint)taken.LocalEndpoint).Port;

        await using var zab = Start($"{port}");
        await zab.LineAsync($"warning: The HTTP port localhost:{port} cannot be opened: it is taken.");
        await zab.LineAsync("data");
    }

    [Fact]
    public async Task A_development_ensemble_has_a_port_for_each_server()
    {
        await using var ensemble = await ServerProcesses.StartWithHttpAsync();
        var first = ensemble.HttpPort;
        Assert.Contains($"http://127.0.0.1:{first}, http://127.0.0.1:{first + 1}, http://127.0.0.1:{first + 2}", ensemble.Dev.Output);
        Assert.Contains($"console at http://127.0.0.1:{first}/", ensemble.Dev.Output);

        using var http = new HttpClient();
        for (var port = first; port < first + 3; port++)
            Assert.Equal(HttpStatusCode.OK, (await http.GetAsync($"http://127.0.0.1:{port}/health/ready")).StatusCode);
    }

    private ZabProcess Start(string port)
    {
        var file = Path.Combine(_folder, "zab.conf");
        File.WriteAllText(file, $"akka.zab {{ client-port {{ host = \"127.0.0.1\", port = 0 }}, admin.port = {port} }}");
        return ZabProcess.Start("server", "--config", file, "--data", Path.Combine(_folder, "data"));
    }

    private static string[] Loaded(ZabProcess zab)
    {
        // All of the runtime's assemblies are mapped, but only a loaded one has a descriptor.
        var open = Directory.GetFileSystemEntries($"/proc/{zab.Id}/fd")
            .Select(descriptor => Path.GetFileName(new FileInfo(descriptor).LinkTarget)).ToHashSet();
        return [.. _httpAssemblies.Where(open.Contains)];
    }
}
