using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Configuration;
using Akka.Zab.Journal;
using Akka.Zab.Server.Host.ClusterMembership;

namespace Akka.Zab.Server.Tests;

[Trait("Tier", "System")]
public sealed class ServerSystemTests : IDisposable
{
    readonly string _folder = Directory.CreateTempSubdirectory("zab-system-").FullName;

    /// <summary>The database was up during the server's check, and is down when the actor system needs it.</summary>
    [Fact]
    public async Task A_start_that_fails_without_its_database_releases_the_ports_for_the_retry()
    {
        // A bound port that does not listen.
        using var closed = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        closed.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        var file = Path.Combine(_folder, "zab.conf");
        await File.WriteAllTextAsync(file, $$"""
            akka.extensions = ["{{typeof(SlowToEnd).FullName}}, {{typeof(SlowToEnd).Assembly.GetName().Name}}"]
            akka.zab {
              members = [{ id = 1, address = "akka.tcp://zab@127.0.0.1:{{FreePorts.One()}}" }]
              client-port { host = "127.0.0.1", port = 0 }
              journal {
                provider-name = "PostgreSQL.15"
                connection-string = "Host=127.0.0.1;Port={{((IPEndPoint)closed.LocalEndPoint!).Port}};Username=nobody"
              }
            }
            """);
        var plan = ServerPlan.Read(new ServerOptions(file, Path.Combine(_folder, "data"), [], null, false));

        for (var attempt = 1; attempt <= 2; attempt++)
        {
            var failure = await Assert.ThrowsAsync<ConfigurationException>(
                () => ServerSystem.StartAsync(plan, ClusterPlan.Of(plan), new KnownNodes()));
            Assert.True(DatabaseLoss.IsTransient(failure));
        }
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);
}

/// <summary>Delays an actor system's termination, as a busy machine does.</summary>
public sealed class SlowToEnd : ExtensionIdProvider<SlowToEnd>, IExtension
{
    public override SlowToEnd CreateExtension(ExtendedActorSystem system)
    {
        CoordinatedShutdown.Get(system).AddTask(
            CoordinatedShutdown.PhaseBeforeServiceUnbind, "take some time", async () =>
            {
                await Task.Delay(TimeSpan.FromSeconds(4.5));
                return Done.Instance;
            });
        return this;
    }
}
