using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Client.Tests;

/// <summary>
/// The tokens of thousands of holds. The client has the system's clock, because only then does it cancel tokens on its
/// own threads. Its session timeout is an hour, so each test causes the loss itself.
/// </summary>
public class HoldTokensTests : ClientTestKit
{
    private const int Holds = 5000, Blocking = 200;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Lost_tokens_share_threads_beside_callbacks_that_block(bool isDeleted)
    {
        var holds = await HoldAsync();

        await AssertSharedThreadsAsync([.. holds.Select(static hold => hold.Lost)], () =>
        {
            var session = holds[0].Client.Session;
            if (isDeleted)
            {
                foreach (var hold in holds)
                    session.Hub.Fired(new WatchEvent(WatchEventType.NodeDeleted, hold.Path, 1), false);
                Assert.DoesNotContain(holds, static hold => hold.IsHeld);
                session.Flush();
            }
            else session.Lease.End();
            Assert.DoesNotContain(holds, static hold => !hold.Lost.IsCancellationRequested);
        });
    }

    [Fact]
    public async Task Derived_tokens_share_threads_and_never_precede_the_lost_token()
    {
        var holds = await HoldAsync();
        var early = 0;
        var tokens = Array.ConvertAll(holds, hold => new MultiHold([hold]).Lost);
        foreach (var (hold, token) in holds.Zip(tokens))
            token.Register(() => Interlocked.Add(ref early, hold.Lost.IsCancellationRequested ? 0 : 1));

        await AssertSharedThreadsAsync(tokens, holds[0].Client.Session.Lease.End);

        Assert.Equal(0, early);
    }

    [Fact]
    public async Task Release_requests_share_threads_beside_callbacks_that_block()
    {
        var holds = await HoldAsync();

        await AssertSharedThreadsAsync([.. holds.Select(static hold => hold.ReleaseRequested)], () =>
        {
            var request = new DataReply([.. "__REVOKE__"u8], default);
            for (var answered = 0; answered < Holds;)
            {
                var guards = Receive(1);
                Answer(guards, [.. guards.Select(_ => request)]);
                answered += guards.Count;
            }
        });

        Assert.DoesNotContain(holds, static hold => !hold.IsHeld);
    }

    [Fact]
    public async Task Tokens_that_are_created_after_the_loss_are_already_cancelled()
    {
        var earlier = (await HoldAsync(1))[0];
        earlier.Client.Session.Lease.End();

        Assert.True(new Hold(earlier.Client, "/later", 2).Lost.IsCancellationRequested);
        Assert.True(new MultiHold([earlier]).Lost.IsCancellationRequested);
    }

    private static async Task AssertSharedThreadsAsync(CancellationToken[] tokens, Action cancel)
    {
        var release = new TaskCompletionSource();
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        // A collection with a lock would make more callbacks block.
        var threads = new (Thread Thread, bool IsOfPool)[tokens.Length];
        var left = tokens.Length;
        foreach (var some in tokens.Chunk(Holds / Blocking)) some[0].Register(release.Task.Wait);
        // Callbacks run in reverse order, so these precede the blocking ones.
        foreach (var (index, token) in tokens.Index())
        {
            CancellationTokenSource.CreateLinkedTokenSource(token).Token.Register(() =>
            {
                threads[index] = (Thread.CurrentThread, Thread.CurrentThread.IsThreadPoolThread);
                if (Interlocked.Decrement(ref left) == 0) done.SetResult();
            });
        }
        try
        {
            cancel();
            await done.Task.WaitAsync(Hang.Limit);
        }
        finally
        {
            release.SetResult();
        }
        Assert.DoesNotContain(threads, static thread => thread.IsOfPool);
        Assert.InRange(threads.Distinct().Count(), Blocking, 5 * Blocking);
    }

    private async Task<Hold[]> HoldAsync(int count = Holds)
    {
        var connecting = BeginConnect(new ZabClientOptions { Time = TimeProvider.System });
        Gateway.ExpectMsg<Connect>();
        ToClient(new Connected(99, Secret, 3_600_000, Session) { LastZxidSeen = long.MaxValue });
        var client = await connecting;
        client.Session.Lease.Confirmed(client.Session.Lease.Now, bySync: true);
        Hold[] holds = [.. Enumerable.Range(0, count).Select(n => new Hold(client, $"/holds/{n}", n))];
        Assert.DoesNotContain(holds, static hold => !hold.IsHeld);
        return holds;
    }
}
