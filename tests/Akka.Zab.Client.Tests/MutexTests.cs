using Akka.Zab.Client.Recipes;
using Microsoft.Extensions.Time.Testing;

namespace Akka.Zab.Client.Tests;

/// <summary>The requests that a lock sends, and their order.</summary>
public class MutexTests : ClientTestKit
{
    private static readonly string[] Before = ["lock-0000000001"];

    [Fact]
    public async Task A_waiter_whose_session_lease_is_nearly_over_renews_it_before_it_holds_the_lock()
    {
        var time = new FakeTimeProvider();
        var client = await Connect(new ZabClientOptions { Time = time });
        var acquiring = new ZabMutex(client, "/m").AcquireAsync();
        var joining = Receive(2);
        var mine = Assert.IsType<Create>(joining[0].Operation).Path + "0000000002";
        Answer(joining[..1], new CreatedReply(mine, default));
        Answer(joining[1..], new ChildrenReply([.. Before, mine["/m/".Length..]], default));
        var waiting = Receive(1);
        Assert.IsType<GetData>(waiting[0].Operation);
        time.Advance(TimeSpan.FromSeconds(3.3)); // of the 3⅓ s that its session lease lasts
        Answer(waiting, new ErrorReply(ZabError.NoNode));
        Answer(Receive(1), new ChildrenReply([mine["/m/".Length..]], default));
        var asking = Receive(1);
        Assert.IsType<Sync>(asking[0].Operation);
        Assert.False(acquiring.IsCompleted);
        Answer(asking, new SyncReply("/"));
        var held = await acquiring;
        time.Advance(TimeSpan.FromSeconds(1));
        Assert.True(held.IsHeld);
    }

    [Fact]
    public async Task The_reads_of_a_lock_are_repeated_although_another_task_has_written_after_them()
    {
        var client = await Connect();
        var acquiring = new ZabMutex(client, "/m").AcquireAsync();
        var joining = Receive(2);
        var mine = Assert.IsType<Create>(joining[0].Operation).Path + "0000000002";
        Answer(joining[..1], new CreatedReply(mine, default));
        Assert.IsType<GetChildren>(joining[1].Operation);
        var (read, write) = (client.GetChildrenAsync("/m"), client.CreateAsync("/m/other", []));
        Receive(2);

        LetGo();
        Accept();

        await Assert.ThrowsAsync<ConnectionLossException>(() => read);
        await Assert.ThrowsAsync<ConnectionLossException>(() => write);
        Answer(Receive(1), new ChildrenReply([mine["/m/".Length..]], default));
        Assert.True((await acquiring).IsHeld);
    }
}
