using Akka.Actor;
using Akka.Zab.Client;
using Akka.Zab.Client.Actors;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Recipes.Tests;

/// <summary>The application, recipes and client actors of a session each remove only their own watches.</summary>
public class WatchOwnerTests(Ensembles ensembles) : TestsOfEnsembles(ensembles)
{
    public static TheoryData<WatchType> Types =>
        [WatchType.Data, WatchType.Children, WatchType.Persistent, WatchType.PersistentRecursive];

    [Theory, MemberData(nameof(All))]
    public async Task The_application_leaves_the_watches_of_recipes(Via via)
    {
        var zab = await Client(via);
        var group = new ZabGroup(zab, "/g");
        var hold = await group.JoinAsync("a");
        await using var data = zab.WatchDataAsync("/g", Patient).GetAsyncEnumerator();
        await using var children = zab.WatchChildrenAsync("/g", Patient).GetAsyncEnumerator();
        await using var members = group.WatchAsync(Patient).GetAsyncEnumerator();
        Assert.True(await data.MoveNextAsync() && await children.MoveNextAsync() && await members.MoveNextAsync());

        await Task.WhenAll(zab.AddWatchAsync("/g"), zab.RemoveWatchesAsync("/g"));
        await zab.ExistsAsync(hold.Path, watch: true);
        await zab.RemoveWatchesAsync(hold.Path, WatchType.Data);
        var none = await Assert.ThrowsAsync<ZabException>(() => zab.RemoveWatchesAsync("/g"));
        await zab.SetDataAsync("/g", [1]);
        await zab.DeleteAsync(hold.Path);

        Assert.Equal(ZabError.NoWatcher, none.Error);
        Assert.True(await data.MoveNextAsync() && await children.MoveNextAsync() && await members.MoveNextAsync());
        await OneServer.UntilAsync(() => hold.Lost.IsCancellationRequested);
        await zab.DisposeAsync();
        Assert.Empty(await zab.ReadWatchEventsAsync().ToListAsync(Patient));
    }

    [Fact]
    public async Task A_removal_beside_a_recipe_ends_the_watch_that_nobody_else_needs()
    {
        var zab = await Client(Via.Wire);
        await using var data = zab.WatchDataAsync("/", Patient).GetAsyncEnumerator();
        await data.MoveNextAsync();
        await zab.AddWatchAsync("/");

        await zab.RemoveWatchesAsync("/");

        Assert.IsType<ErrorReply>(await zab.CallAsync(new CheckWatches("/", WatchType.Persistent), Patient));
        Assert.IsType<DoneReply>(await zab.CallAsync(new CheckWatches("/", WatchType.Data), Patient));
    }

    [Theory, MemberData(nameof(Types))]
    public async Task The_application_and_client_actors_leave_each_others_watches(WatchType type)
    {
        var zab = await Client(Via.Wire);
        await using var system = new Actors(zab);
        var (first, second) = (system.StartClientActor(), system.StartClientActor());
        var (leaving, staying) = (new Recipient(system.System), new Recipient(system.System));
        await zab.CreateAsync("/a", []);
        Request watch = type switch
        {
            WatchType.Data => new GetData("/a", Watch: true),
            WatchType.Children => new GetChildren("/a", Watch: true),
            WatchType.Persistent => new AddWatch("/a", AddWatchMode.Persistent),
            _ => new AddWatch("/a", AddWatchMode.PersistentRecursive),
        };
        await zab.CallAsync(watch, Patient);
        await AskAsync(first, watch, leaving);
        await AskAsync(first, new RemoveWatches("/a", type), leaving);
        await AskAsync(first, new Sync("/"), leaving);
        Assert.IsType<DoneReply>(await zab.CallAsync(new CheckWatches("/a", type), Patient));

        await AskAsync(first, watch, leaving);
        await AskAsync(second, watch, staying);
        await zab.RemoveWatchesAsync("/a", type);
        await AskAsync(first, new RemoveWatches("/a", type), leaving);
        await zab.DeleteAsync("/a");

        Assert.Equal(WatchEventType.NodeDeleted, (await staying.NextAsync<WatchEvent>()).Type);
        system.System.Stop(staying.Ref);
        await OneServer.UntilAsync(
            async () => await zab.CallAsync(new CheckWatches("/a", WatchType.Any), Patient) is ErrorReply);

        static async Task AskAsync(IActorRef clientActor, Request request, Recipient sender)
        {
            clientActor.Tell(request, sender.Ref);
            await sender.NextAsync<Reply>();
        }
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task One_shot_watches_end_on_the_server_when_their_actor_stops_or_removes_them(bool stops)
    {
        var zab = await Client(Via.Wire);
        await using var system = new Actors(zab);
        var (clientActor, actor) = (system.StartClientActor(), new Recipient(system.System));
        clientActor.Tell(new GetData("/", Watch: true), actor.Ref);
        clientActor.Tell(new GetChildren("/", Watch: true), actor.Ref);
        await actor.NextAsync<DataReply>();
        await actor.NextAsync<ChildrenReply>();

        if (stops) system.System.Stop(actor.Ref);
        else clientActor.Tell(new RemoveWatches("/", WatchType.Any), actor.Ref);

        await OneServer.UntilAsync(
            async () => await zab.CallAsync(new CheckWatches("/", WatchType.Any), Patient) is ErrorReply);
    }

    private sealed class Actors(ZabClient zab) : IAsyncDisposable
    {
        private readonly ZabSessions _sessions = new(_ => Task.FromResult(zab));

        public ActorSystem System { get; } = ActorSystem.Create("owners", "akka.loglevel = WARNING");

        public IActorRef StartClientActor() => ZabClientActor.Start(System, _sessions);

        public async ValueTask DisposeAsync()
        {
            await System.Terminate();
            await _sessions.DisposeAsync();
        }
    }
}
