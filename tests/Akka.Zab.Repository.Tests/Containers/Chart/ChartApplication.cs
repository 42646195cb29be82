using System.Diagnostics;
using System.Text.Json;
using Akka.Actor;
using Akka.Cluster;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Akka.Zab.Client;
using Akka.Zab.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace Akka.Zab.Repo.Tests.Containers.Chart;

/// <summary>
/// The application "orders" in a container of another namespace. It joins the seed nodes, and creates a znode ten times
/// a second.
/// </summary>
internal sealed class ChartApplication(Process process) : IAsyncDisposable
{
    public const string Mode = "chart-application";
    private const string Authorities = "/tls/ca.crt", Certificate = "/tls/tls-combined.pem";

    /// <summary>Starts it with a folder that has the files of its secret.</summary>
    public static ChartApplication Start(ContainerHost host, string secret, string servers, string seeds)
    {
        var mounts = new Dictionary<string, string> { ["/tls"] = secret, ["/tests"] = AppContext.BaseDirectory };
        var container = new ContainerSpec("orders.shop.svc", new Dictionary<string, string>(), mounts);
        var program = $"/tests/{Path.GetFileName(typeof(ChartApplication).Assembly.Location)}";
        var address = host.AddNetwork(container.Name);
        return new(host.Exec(container, "dotnet", program, Mode, address, servers, seeds).Start());
    }

    /// <summary>Runs in the container, and answers each line of input with a <see cref="Report"/>.</summary>
    public static async Task RunAsync(string address, string servers, string seeds)
    {
        var builder = OneServer.Builder();
        builder.Services.AddAkka("orders", akka => akka
            .AddHocon($$"""
                akka { loglevel = OFF, stdout-loglevel = OFF }
                akka.remote.dot-netty.tcp {
                  transport-class = "Akka.Zab.Client.Remoting.SocketTransport, Akka.Zab.Client"
                  enable-ssl = true
                  ssl { certificate.path = "{{Certificate}}", authorities = "{{Authorities}}" }
                }
                """, HoconAddMode.Prepend)
            .WithRemoting(address, port: 4053)
            .WithZabSeedNodes(seeds));
        var application = builder.Build();
        await application.StartAsync();
        var cluster = Cluster.Cluster.Get(application.Services.GetRequiredService<ActorSystem>());
        var tls = new ZabTlsOptions(authorities: Authorities, certificate: Certificate);
        var sessions = new ZabSessions(servers, new() { Tls = tls, SessionTimeout = TimeSpan.FromSeconds(40) });
        var report = new Report(0, 0, 0, 0);
        _ = WriteAsync();
        while (await Console.In.ReadLineAsync() is not null)
        {
            var up = cluster.State.Members.Except(cluster.State.Unreachable).Count(it => it.Status == MemberStatus.Up);
            Console.WriteLine(JsonSerializer.Serialize(report with { Members = cluster.IsUp ? up : 0 }));
        }

        async Task WriteAsync()
        {
            for (; ; await Task.Delay(100))
            {
                try
                {
                    var zab = await sessions.GetAsync();
                    await zab.CreateAsync("/n", [], CreateMode.PersistentSequential);
                    report = report with { Writes = report.Writes + 1, Session = zab.SessionId };
                }
                catch (ZabException)
                {
                    report = report with { Failures = report.Failures + 1 };
                }
            }
        }
    }

    /// <summary>Waits until it has written again, and its Akka cluster has that many servers beside it.</summary>
    public async Task<Report> WorksAsync(int servers)
    {
        var before = await AskAsync();
        return await Poll.ForAsync(
            AskAsync, now => now.Writes > before.Writes && now.Members == servers + 1, Hang.Limit, 500);
    }

    public async ValueTask DisposeAsync()
    {
        process.Kill(entireProcessTree: true);
        await process.WaitForExitAsync();
        process.Dispose();
    }

    private async Task<Report> AskAsync()
    {
        await process.StandardInput.WriteLineAsync();
        var line = await process.StandardOutput.ReadLineAsync();
        if (line is null) Assert.Fail(await process.StandardError.ReadToEndAsync());
        return JsonSerializer.Deserialize<Report>(line)!;
    }

    internal sealed record Report(int Writes, int Failures, long Session, int Members);
}
