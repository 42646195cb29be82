using System.Net;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Zab.Admin;
using Akka.Zab.Admin.Metrics;
using Akka.Zab.Pages.Site;
using Akka.Zab.ZooKeeper;

namespace Akka.Zab.Server.Tests.Admin;

/// <summary>A member that is alone, its port for clients and its HTTP port, in this process, with a folder of its own.</summary>
internal sealed class AdminServer : IAsyncDisposable
{
    static readonly TimeSpan _patience = TimeSpan.FromSeconds(60);
    static int _lastId;

    readonly string _folder;
    readonly ActorSystem _system;
    readonly AdminPort _port;

    AdminServer(string folder, ActorSystem system, AdminPort port)
    {
        (_folder, _system, _port) = (folder, system, port);
        // What a test shows is not remembered for the next.
        Http = Client(new SocketsHttpHandler { UseCookies = false });
    }

    public HttpClient Http { get; }

    /// <summary>Where ZooKeeper's clients connect.</summary>
    public string Clients => $"{ZooKeeperPort.Get(_system).Endpoint}";

    /// <summary>What the console's pages know of it, but for metrics and the sessions of callers.</summary>
    public PortContext Pages => new(
        _system, Zab.Get(_system), ZooKeeperPort.Get(_system), null!, null!, Logging.GetLogger(_system, typeof(AdminServer)));

    /// <summary>On loopback at the port that it took.</summary>
    public Uri Address => new($"{new Uri(_port.Address).Scheme}://127.0.0.1:{new Uri(_port.Address).Port}");

    /// <summary>Starts it; returns when it serves.</summary>
    /// <param name="settings">HOCON, over the test's own.</param>
    /// <param name="hasPages">Whether it has the console, too.</param>
    /// <param name="serves">False if the settings keep it from serving; then it is not waited for.</param>
    /// <param name="pages">Creates pages in place of the console.</param>
    public static async Task<AdminServer> StartAsync(
        string settings = "", bool hasPages = false, bool serves = true, Func<PortContext, IPages>? pages = null)
    {
        var folder = Directory.CreateTempSubdirectory("zab-admin-").FullName;
        // The metrics of several members in one process are told apart by their ids.
        var id = Interlocked.Increment(ref _lastId);
        var metrics = new MetricsRegistry(id);
        var system = ActorSystem.Create("zab", ConfigurationFactory.ParseString(settings).WithFallback(ConfigurationFactory.ParseString(
            $$"""
              akka.loglevel = WARNING
              akka.zab {
                server-id = {{id}}, data-dir = "{{folder}}", tick-time = 500ms
                client-port { host = "127.0.0.1", port = 0 }
                admin { host = "127.0.0.1", port = 0 }
              }
              """)));
        try
        {
            if (serves) await Zab.Get(system).WhenServingAsync().WaitAsync(_patience);
            _ = ZooKeeperPort.Get(system);
            return new AdminServer(folder, system, await AdminPort.OpenAsync(system, metrics, hasPages ? ConsolePages.Open : pages));
        }
        catch
        {
            await system.Terminate();
            throw;
        }
    }

    /// <summary>A client with certificates or the like.</summary>
    public HttpClient Client(HttpMessageHandler handler) => new(handler) { BaseAddress = Address, Timeout = _patience };

    /// <summary>Asks with these headers.</summary>
    public async Task<(HttpStatusCode Status, string Text)> AskAsync(
        string path, params (string Name, string Value)[] headers)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, path);
        foreach (var (name, value) in headers) request.Headers.TryAddWithoutValidation(name, value);
        using var response = await Http.SendAsync(request);
        return (response.StatusCode, await response.Content.ReadAsStringAsync());
    }

    public async ValueTask DisposeAsync()
    {
        Http.Dispose();
        await _port.DisposeAsync();
        await ZooKeeperPort.Get(_system).StopAsync();
        await _system.Terminate().WaitAsync(_patience);
        Directory.Delete(_folder, recursive: true);
    }
}
