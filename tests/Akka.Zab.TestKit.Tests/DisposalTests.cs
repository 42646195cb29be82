using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Hosting;
using Akka.Zab.Client;
using Akka.Zab.Client.Actors;
using Akka.Zab.TestKit.Tests.Clusters;

namespace Akka.Zab.TestKit.Tests;

/// <summary>An actor system that outlives its ensemble does not wait for the servers.</summary>
public sealed class DisposalTests : ActorTest
{
    private static readonly ZabClientOptions Patient = new()
    {
        SessionTimeout = TimeSpan.FromMinutes(30),
        AttemptTimeout = TimeSpan.FromMinutes(30),
    };

    [Fact]
    public async Task The_sessions_of_actor_systems_end_with_their_own_ensemble()
    {
        await using var ensemble = await TestEnsemble.StartAsync();
        await using var other = await TestEnsemble.StartAsync();
        var (client, bystander) = (await LockAsync(ensemble), await LockAsync(other));

        await ensemble.DisposeAsync();

        await Poll.UntilAsync(() => client.State == ConnectionState.Closed, Hang.Limit);
        await bystander.SyncAsync();
    }

    [Fact, Trait("Tier", "System")]
    public async Task An_actor_system_terminates_without_waiting_for_its_session_to_close()
    {
        await using (var ensemble = await TestEnsemble.StartAsync()) await LockAsync(ensemble);

        await Sys.Terminate().WaitAsync(Hang.Limit);

        Assert.True(Sys.WhenTerminated.IsCompleted);
    }

    [Theory, InlineData(false), InlineData(true), Trait("Tier", "System")]
    public async Task Hosts_that_cannot_leave_skip_the_leave_and_run_their_shutdown_tasks(bool isIsolated)
    {
        // A host that tried to leave or to hand over would hang.
        const string Endless = """
            akka.coordinated-shutdown {
              default-phase-timeout = 1h
              phases { cluster-sharding-shutdown-region.timeout = 1h, cluster-exiting.timeout = 1h }
            }
            """;
        ConcurrentQueue<int> stopped = [];
        await using var ensemble = await TestEnsemble.StartAsync();
        var app = new Application(ensemble) { Configure = static akka => akka.AddHocon(Endless, HoconAddMode.Prepend) };
        await app.StartThreeAsync();
        foreach (var host in Enumerable.Range(0, 3))
        {
            CoordinatedShutdown.Get(app.SystemOf(host)).AddTask(CoordinatedShutdown.PhaseServiceStop, "hook", () =>
            {
                stopped.Enqueue(host);
                return Task.FromResult(Done.Instance);
            });
        }
        if (isIsolated) await ensemble.IsolateAsync(app[0]);
        else await ensemble.DisposeAsync();

        foreach (var host in Enumerable.Range(0, 3)) await app.StopAsync(host).WaitAsync(Hang.Limit);

        await app.DisposeAsync();
        Assert.Equal([0, 1, 2], stopped.Order());
    }

    private async Task<ZabClient> LockAsync(TestEnsemble ensemble)
    {
        var zab = ZabClientActor.Start(Sys, ensemble.ConnectionString, Patient);
        zab.Tell(new AcquireLock("/lock", TestActor), TestActor);
        await ExpectMsgAsync<LockAcquired>();
        return ensemble.ClientsOf(Sys)[^1];
    }
}
