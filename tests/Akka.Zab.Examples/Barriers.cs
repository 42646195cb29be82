namespace Akka.Zab.Examples;

/// <summary>Barriers: wait until one is opened, or start and finish a computation together.</summary>
public class Barriers(Ensembles ensembles) : Example(ensembles)
{
    [Theory, MemberData(nameof(Everywhere))]
    public async Task Wait_until_a_barrier_opens(Via via)
    {
        await using var sessions = Sessions(via);
        var zab = await sessions.GetAsync(ct);

        var maintenance = new ZabBarrier(sessions, "/maintenance");
        await maintenance.CloseAsync(ct);

        // In a worker process: completes when the barrier is open.
        var waiting = new ZabBarrier(sessions, "/maintenance").WaitAsync(ct);

        await maintenance.OpenAsync(ct);
        await waiting;

        Assert.Null(await zab.ExistsAsync("/maintenance", cancellation: ct));
    }

    [Theory, MemberData(nameof(Everywhere))]
    public async Task Start_and_finish_together(Via via)
    {
        await using var sessions = Sessions(via);
        var (arrived, done) = (0, 0);

        void Compute()
        {
            Assert.Equal(3, arrived);
            Interlocked.Increment(ref done);
        }

        async Task TakePartAsync()
        {
            Interlocked.Increment(ref arrived);
            var barrier = new ZabDoubleBarrier(sessions, "/computations/42", parties: 3);
            await barrier.EnterAsync(ct); // returns when all three have entered
            Compute();
            await barrier.LeaveAsync(ct); // returns when all three are done
            Assert.Equal(3, done);
        }

        await Task.WhenAll(TakePartAsync(), TakePartAsync(), TakePartAsync());
    }
}
