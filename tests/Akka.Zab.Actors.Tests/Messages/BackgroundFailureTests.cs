using Akka.Configuration;
using Akka.Coordination;
using Akka.Event;
using Akka.Zab.Client;
using Akka.Zab.Client.Coordination;
using Akka.Zab.Client.Discovery;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Actors.Tests.Messages;

/// <summary>The background work of the Akka.NET integrations survives a failure, and reports it.</summary>
public sealed class BackgroundFailureTests(OneServer server) : MessageTest(server), IClassFixture<OneServer>
{
    private readonly IOException _failure = new("The test injects this failure.");

    [Fact]
    public async Task A_lease_logs_a_failing_callback_and_can_be_acquired_again()
    {
        await using var sessions = new ZabSessions(token => ZabClient.ConnectAsync(Servers, null, token));
        var config = ConfigurationFactory.ParseString(
            "heartbeat-interval = 1s, heartbeat-timeout = 9m, lease-operation-timeout = 1m");
        var lease = new ZabLease(LeaseSettings.Create(config, "a", "me"), sessions, Sys.Log);
        var log = new Probe(Sys);
        Sys.EventStream.Subscribe(log.Ref, typeof(Error));
        Assert.True(await lease.Acquire(_ => throw _failure));

        await Other.DeleteAsync("/leases/a");

        Assert.Same(_failure, (await log.NextAsync<Error>()).Cause);
        Assert.True(await lease.Acquire());
    }

    [Fact]
    public async Task Discovery_reports_the_failure_of_a_watch_and_reads_again()
    {
        var reported = new TaskCompletionSource<Exception>(TaskCreationOptions.RunContinuationsAsynchronously);
        var reads = 0;
        var service = new WatchedService(new SessionSource(Other), WatchAsync, e => reported.TrySetResult(e), default);

        await service.InstancesAsync();

        Assert.Same(_failure, await reported.Task.WaitAsync(Timeout));
        await OneServer.UntilAsync(async () => (await service.InstancesAsync()).Instances.Count == 1);

        async IAsyncEnumerable<IReadOnlyList<ServiceInstance>> WatchAsync(ZabClient zab)
        {
            await zab.SyncAsync();
            yield return reads++ == 0 ? [] : [new ServiceInstance("a", new Uri("http://127.0.0.1:1"))];
            if (reads == 1) throw _failure;
        }
    }
}
