using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Client.Tests;

/// <summary>The requests that a <see cref="ZabPresence"/> sends, and their order.</summary>
public class PresenceTests : ClientTestKit
{
    [Fact]
    public async Task SetData_fails_without_a_session_and_WhenThere_fails_when_the_servers_reject_the_znode()
    {
        var failures = System.Threading.Channels.Channel.CreateUnbounded<Exception>();
        await using var presence = new ZabPresence(
            async cancellation => throw await failures.Reader.ReadAsync(cancellation), "/w", null, Time);
        var (there, set) = (presence.WhenThereAsync(), presence.SetDataAsync([1]));

        failures.Writer.TryWrite(new OperationTimeoutException());
        await Assert.ThrowsAsync<OperationTimeoutException>(() => set);
        Assert.False(there.IsCompleted);

        failures.Writer.TryWrite(new NoAuthException());
        AdvanceUntil(1000, () => there.IsCompleted);
        await Assert.ThrowsAsync<NoAuthException>(() => there);
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task After_a_refused_watch_the_znode_is_created_again_only_if_it_is_gone(bool isGone)
    {
        var zab = await Connect();
        var presence = new ZabPresence(_ => ValueTask.FromResult(zab), "/w", null, Time);
        Answer(Receive(1), new CreatedReply("/w", new Stat { CreatedZxid = 7 }));

        Answer(Receive(1), new ErrorReply(ZabError.SystemError));
        AdvanceUntil(20, () => Session.HasMessages);
        Answer(Receive(1), isGone ? new ErrorReply(ZabError.NoNode) : new StatReply(new Stat { CreatedZxid = 7 }));

        Assert.IsType(isGone ? typeof(Create) : typeof(GetData), Sent().Operation);
        Assert.Equal(!isGone, presence.IsThere);
    }

    [Fact]
    public async Task Disposal_deletes_a_znode_whose_create_is_in_flight()
    {
        var zab = await Connect();
        var told = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var presence = new ZabPresence(
            cancellation =>
            {
                cancellation.Register(told.SetResult); // told last, as the first who asked for it
                return ValueTask.FromResult(zab);
            },
            "/w");
        var creating = Receive(1);
        Assert.IsType<Create>(creating[0].Operation);
        var ending = presence.DisposeAsync().AsTask();
        await told.Task;
        Answer(creating, new CreatedReply("/w", new Stat { CreatedZxid = 7 }));
        // Apache ZooKeeper cannot check the creating zxid in the transaction.
        Answer(Receive(1), new ErrorReply(ZabError.Unimplemented));
        var looking = Receive(2);
        Assert.IsType<Sync>(looking[0].Operation);
        Answer(looking, new SyncReply("/"), new StatReply(new Stat { CreatedZxid = 7 }));
        var deleting = Receive(1);
        Assert.Equal("/w", Assert.IsType<Delete>(deleting[0].Operation).Path);
        Assert.False(ending.IsCompleted);
        Answer(deleting, DoneReply.Instance);
        await ending;
    }
}
