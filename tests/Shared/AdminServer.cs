using System.Net;
using System.Net.Http.Json;
using Akka.Actor;
using Akka.Configuration;
using Akka.Zab.Admin;
using Akka.Zab.Admin.Metrics;
using Akka.Zab.Archive;
using Akka.Zab.Pages.Site;
using Akka.Zab.ZooKeeper;

namespace Akka.Zab.Testing;

/// <summary>A standalone member with its client port and HTTP port, in this process, with its own data folder.</summary>
internal sealed class AdminServer : IAsyncDisposable
{
    // The metrics of all members in a process are told apart by their ids. Other tests use those outside this range.
    private const int FirstId = 20, LastId = 199;

    private static int _started;

    private readonly TestFolder _folder;
    private readonly ActorSystem _system;
    private readonly AdminPort _port;

    private AdminServer(TestFolder folder, ActorSystem system, AdminPort port)
    {
        (_folder, _system, _port) = (folder, system, port);
        // Cookies of one request must not affect the next.
        Http = Client(new SocketsHttpHandler { UseCookies = false });
    }

    public HttpClient Http { get; }

    public ActorSystem System => _system;

    /// <summary>The address of the client port.</summary>
    public string Clients => $"{ZooKeeperPort.Get(_system).Endpoint}";

    /// <summary>The context for console classes.</summary>
    public PortContext Pages => _port.Context;

    /// <summary>The requests that count against the HTTP port's limit.</summary>
    public int RequestsInFlight => _port.Capacity.Requests;

    /// <summary>The loopback address of the HTTP port.</summary>
    public Uri Address => new($"{new Uri(_port.Address).Scheme}://127.0.0.1:{new Uri(_port.Address).Port}");

    /// <summary>Starts the server, and waits until it serves.</summary>
    /// <param name="settings">HOCON that overrides the defaults here.</param>
    /// <param name="hasPages">True to add the console.</param>
    /// <param name="serves">False if the settings prevent serving, so that it is not awaited.</param>
    /// <param name="pages">Creates pages in place of the console.</param>
    public static async Task<AdminServer> StartAsync(
        string settings = "", bool hasPages = false, bool serves = true, Func<PortContext, IPages>? pages = null)
    {
        var folder = new TestFolder("admin");
        var id = FirstId + (Interlocked.Increment(ref _started) % (LastId - FirstId + 1));
        var metrics = new MetricsRegistry(id);
        var system = ActorSystem.Create(
            "zab", ConfigurationFactory.ParseString(settings).WithFallback(ConfigOf(id, folder)));
        try
        {
            if (serves) await Zab.Get(system).WhenServingAsync().WaitAsync(Hang.Limit);
            _ = ZooKeeperPort.Get(system);
            var port = await AdminPort.OpenAsync(system, metrics, hasPages ? ConsolePages.ForOneServer() : pages);
            return new AdminServer(folder, system, port);
        }
        catch
        {
            metrics.Dispose();
            await system.Terminate();
            folder.Dispose();
            throw;
        }
    }

    /// <summary>The settings that a test does not override.</summary>
    public static Config ConfigOf(int id, string folder) => ConfigurationFactory.ParseString($$"""
        {{FixtureSettings.Member}}
        akka.zab {
          server-id = {{id}}, data-dir = "{{folder.Escaped()}}", tick-time = 500ms
          session-timeout { min = 10m, max = 1h }
          client-port { host = "127.0.0.1", port = 0 }
          admin { host = "127.0.0.1", port = 0 }
        }
        """);

    /// <summary>Creates a client with its own handler, such as one with a certificate.</summary>
    public HttpClient Client(HttpMessageHandler handler) =>
        new(handler) { BaseAddress = Address, Timeout = Hang.Limit };

    /// <summary>Pauses the history after what it has now, as a nearly full disk does.</summary>
    public async Task PauseHistoryAsync()
    {
        var member = Zab.Get(_system);
        await member.Archive!.FlushAsync(default).WaitAsync(Hang.Limit);
        // No setting replaces the measurement of free space.
        typeof(ArchiveSpace).GetProperty(nameof(ArchiveSpace.FreeBytes))!
            .SetValue(member.Archives.Workers[0].Space, static () => ArchiveSpace.ReservedBytes - 1);
    }

    /// <summary>Sends a GET with these headers.</summary>
    public async Task<(HttpStatusCode Status, string Text)> AskAsync(
        string path, params (string Name, string Value)[] headers)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, path);
        foreach (var (name, value) in headers) request.Headers.TryAddWithoutValidation(name, value);
        using var response = await Http.SendAsync(request);
        return (response.StatusCode, await response.Content.ReadAsStringAsync());
    }

    /// <summary>Sends a request such as <c>PUT /znodes/a</c>. POST and PUT get the body as JSON.</summary>
    public async Task<(int Status, string Text)> SendAsync(string line, object body, params (string Name, string Value)[] headers)
    {
        var parts = line.Split(' ');
        using var request = new HttpRequestMessage(new HttpMethod(parts[0]), parts[1]);
        if (parts[0] is "POST" or "PUT") request.Content = JsonContent.Create(body);
        foreach (var (name, value) in headers) request.Headers.TryAddWithoutValidation(name, value);
        using var response = await Http.SendAsync(request);
        return ((int)response.StatusCode, await response.Content.ReadAsStringAsync());
    }

    public async ValueTask DisposeAsync()
    {
        Http.Dispose();
        await _port.DisposeAsync();
        _port.Context.Metrics.Dispose();
        await ZooKeeperPort.Get(_system).StopAsync();
        await _system.Terminate().WaitAsync(Hang.Limit);
        _folder.Dispose();
    }
}
