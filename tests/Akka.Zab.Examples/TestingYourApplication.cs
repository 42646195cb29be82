using Akka.Actor;
using Akka.Configuration;
using Akka.Zab.ZooKeeper;

namespace Akka.Zab.Examples;

/// <summary>A real single-member ensemble in the test process, on a free port.</summary>
public sealed class ZabFixture : IAsyncLifetime
{
    private readonly DirectoryInfo _data = Directory.CreateTempSubdirectory("zab-");
    private ActorSystem? _system;

    public string ConnectionString { get; private set; } = "";

    public async Task InitializeAsync()
    {
        _system = ActorSystem.Create("zab", ConfigurationFactory.ParseString($$"""
            akka.loglevel = WARNING
            akka.zab {
              data-dir = "{{_data.FullName.Replace('\\', '/')}}"
              client-port { host = "127.0.0.1", port = 0 }
              tick-time = 500ms # allows session timeouts from 1 s to 10 s
            }
            """));
        await Zab.Get(_system).WhenServingAsync();
        ConnectionString = $"127.0.0.1:{ZooKeeperPort.Get(_system).Endpoint.Port}";
    }

    public async Task DisposeAsync()
    {
        if (_system is not null) await _system.Terminate();
        _data.Delete(recursive: true);
    }
}

/// <summary>Tests as an application would write them, with the public API only.</summary>
public class TestingYourApplication(ZabFixture server) : IClassFixture<ZabFixture>
{
    [Fact]
    public async Task Work_stops_when_the_lock_is_lost()
    {
        await using var zab = await ZabClient.ConnectAsync(server.ConnectionString);
        await using var hold = await new ZabMutex(zab, "/locks/export").AcquireAsync();
        var work = Task.Delay(Timeout.Infinite, hold.Lost); // your code under test

        await using var other = await ZabClient.ConnectAsync(server.ConnectionString);
        await other.DeleteAsync(hold.Path);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => work.WaitAsync(TimeSpan.FromSeconds(30)));
    }
}
