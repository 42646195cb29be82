using Akka.Actor;
using Akka.Zab.Client.Actors;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Actors.Tests.Messages;

/// <summary><see cref="AcquireLock"/> in shared mode.</summary>
public sealed class SharedLockMessageTests(OneServer server) : MessageTest(server), IClassFixture<OneServer>
{
    [Fact]
    public async Task Readers_share_the_queue_of_the_recipe_and_exclude_writers()
    {
        var (zab, reader, writer) = (ZabClientActor.Start(Sys, Servers), new Probe(Sys), new Probe(Sys));
        var recipe = new ZabSharedLock(Other, "/lock");
        var read = new AcquireLock("/lock", reader.Ref) { Shared = true };
        var other = await recipe.AcquireSharedAsync();
        await reader.AskAsync<LockAcquired>(zab, read);
        await other.DisposeAsync();
        Assert.Null(await recipe.TryAcquireExclusiveAsync(TimeSpan.Zero));
        await writer.AskAsync<LockUnavailable>(zab, new AcquireLock("/lock", writer.Ref) { Timeout = TimeSpan.Zero });

        zab.Tell(new AcquireLock("/lock", writer.Ref));
        await reader.AskAsync<LockReleased>(zab, new ReleaseLock("/lock", reader.Ref));
        await writer.NextAsync<LockAcquired>();
        await reader.AskAsync<LockUnavailable>(zab, read with { Timeout = TimeSpan.Zero });

        zab.Tell(read);
        Sys.Stop(writer.Ref);
        await Other.DeleteAsync((await reader.NextAsync<LockAcquired>()).LockNode);
        await reader.NextAsync<LockLost>();
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task The_other_mode_is_refused_until_the_lock_is_released(bool shared)
    {
        var (zab, owner) = (ZabClientActor.Start(Sys, Servers), new Probe(Sys));
        var first = new AcquireLock("/lock", owner.Ref) { Shared = shared };
        var held = await owner.AskAsync<LockAcquired>(zab, first);

        zab.Tell(first with { Shared = !shared });

        await owner.FailureAsync<InvalidOperationException>();
        Assert.Equal(held, await owner.AskAsync<LockAcquired>(zab, first));
        zab.Tell(new ReleaseLock("/lock", owner.Ref));
        Assert.NotEqual(held, await owner.AskAsync<LockAcquired>(zab, first with { Shared = !shared }));
    }
}
