using System.Text;
using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;
using Akka.Zab.Recipes.Tests.Processes;

namespace Akka.Zab.Recipes.Tests;

/// <summary>A call of a queue that is cancelled or fails leaves no ephemeral znode behind.</summary>
public class QueueCleanupTests(Ensembles ensembles) : TestsOfEnsembles(ensembles)
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_call_is_cancelled_at_each_of_its_requests(bool takes)
    {
        var observer = await Client(Via.Wire);
        await using var proxy = FaultyProxy.Start(Ensembles.Address(Via.Wire));
        await using var zab = await ZabClient.ConnectAsync($"127.0.0.1:{proxy.Port}{Root}", DenyOpenServer.Options);
        for (var (step, isDone) = (1, false); !isDone; step++)
        {
            var (path, remaining) = ($"/q{step}", step);
            var (queue, name) = (new ZabQueue(zab, path), Encoding.UTF8.GetBytes(path + "/"));
            if (takes) await new ZabQueue(observer, path).EnqueueAsync([]);
            using var cancellation = new CancellationTokenSource();
            var stalled = proxy.StallAt(frames => frames.AsSpan().IndexOf(name) >= 0 && --remaining == 0);
            var call = takes ? TakeAsync() : queue.EnqueueAsync([], cancellation: cancellation.Token);

            isDone = await Task.WhenAny(call, stalled).WaitAsync(Patient) == call;
            remaining = -1;
            await cancellation.CancelAsync();
            proxy.Become(Fault.None);

            Assert.True(await Record.ExceptionAsync(() => call) is null or OperationCanceledException);
            await NoEphemeralsAsync(zab, path);

            async Task TakeAsync() => await (await queue.TakeAsync(cancellation.Token)).DisposeAsync();
        }
    }

    [Fact]
    public async Task An_item_that_cannot_be_read_is_not_left_claimed()
    {
        await new ZabQueue(await Client(Via.Wire), "/q").EnqueueAsync(new byte[100_000]);
        await using var taker = await ZabClient.ConnectAsync(
            Ensembles.Address(Via.Wire) + Root, DenyOpenServer.Options with { MaxFrame = 70_000 });

        var failure = await Assert.ThrowsAnyAsync<ZabException>(() => new ZabQueue(taker, "/q").TakeAsync(Patient));

        Assert.Equal(ZabError.MarshallingError, failure.Error);
        await NoEphemeralsAsync(taker, "/q");
    }

    private Task NoEphemeralsAsync(ZabClient zab, string path) =>
        OneServer.UntilAsync(async () => (await zab.GetEphemeralsAsync(path, Patient)).Count == 0);
}
