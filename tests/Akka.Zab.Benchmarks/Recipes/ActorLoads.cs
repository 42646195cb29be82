using Akka.Actor;
using Akka.Configuration;
using Akka.Discovery;
using Akka.Zab.Client;
using Akka.Zab.Client.Actors;
using Akka.Zab.Client.Discovery;
using static Akka.Zab.Benchmarks.Recipes.LoadRun;

namespace Akka.Zab.Benchmarks.Recipes;

/// <summary>Sets up the loads that need an actor system: Akka.Discovery, and the client actor's messages.</summary>
internal static class ActorLoads
{
    public static async Task DiscoveryAsync(LoadRun run, int instances)
    {
        await RecipeLoads.RegisterAsync(run, instances);
        var discovery = new ZabServiceDiscovery(
            (ExtendedActorSystem)run.Actors,
            ConfigurationFactory.ParseString($"connect-string = \"{run.Host}\", path = \"{run.Path}\""));
        var lookup = new Lookup(RecipeLoads.Service);
        await LookUpAsync();
        run.Operations.Add(LookUpAsync);

        async Task LookUpAsync() => Require(
            (await discovery.Lookup(lookup, Hang.Limit)).Addresses.Count == instances, "An instance is missing.");
    }

    public static async Task WatchAsync(LoadRun run, int count)
    {
        var (writer, zab) = (await run.ConnectAsync(), await run.StartClientActorAsync());
        await writer.CreateAsync(run.Path, []);
        var watchers = new Audience(run.Actors, count);
        await watchers.ExpectAsync(
            static message => message is DoneReply,
            () => watchers.Send(zab, _ => new AddWatch(run.Path, AddWatchMode.Persistent)));
        run.Operations.Add(() => watchers.ExpectAsync(
            static message => message is WatchEvent { Type: WatchEventType.NodeDataChanged },
            () => writer.SetDataAsync(run.Path, [])));
    }

    public static async Task GroupAsync(LoadRun run, int bytes)
    {
        var (zab, member, data) = (await run.StartClientActorAsync(), StartOwner(run), new byte[bytes]);
        run.Operations.Add(async () =>
        {
            await zab.Ask<GroupJoined>(new JoinGroup(run.Path, "member", member) { Data = data });
            await zab.Ask<DoneReply>(new LeaveGroup(run.Path, "member", member));
        });
        run.Finish = async () =>
            Require((await zab.Ask<ChildrenReply>(new GetChildren(run.Path))).Names is [], "The member has not left.");
    }

    public static async Task SharedLockAsync(LoadRun run, int readers)
    {
        var zab = await run.StartClientActorAsync();
        for (var i = 0; i < readers; i++)
        {
            var (owner, token) = (StartOwner(run), 0L);
            run.Operations.Add(async () =>
            {
                var held = await zab.Ask<LockAcquired>(new AcquireLock(run.Path, owner) { Shared = true });
                Require(held.FencingToken > token, "The lock was not acquired again.");
                token = held.FencingToken;
                await zab.Ask<LockReleased>(new ReleaseLock(run.Path, owner));
            });
        }
    }

    public static async Task LeaderAsync(LoadRun run, int count)
    {
        var (leading, following) = (await run.StartClientActorAsync(), await run.StartClientActorAsync());
        await leading.Ask<CreatedReply>(new Create(run.Path, [], Acl.Open));
        var (candidate, followers) = (StartOwner(run), new Audience(run.Actors, count));
        await followers.ExpectAsync(
            IsVacancy, () => followers.Send(following, follower => new FollowLeader(run.Path, follower)));
        run.Operations.Add(async () =>
        {
            await followers.ExpectAsync(
                static message => message is FollowedLeader { Leader: not null },
                () => leading.Ask<DoneReply>(new JoinElection(run.Path, candidate)));
            await followers.ExpectAsync(
                IsVacancy, () => leading.Ask<DoneReply>(new LeaveElection(run.Path, candidate)));
        });

        static bool IsVacancy(object message) => message is FollowedLeader { Leader: null };
    }

    private static IActorRef StartOwner(LoadRun run) => StartListener(run.Actors, static _ => { });

    /// <summary>Actors that all receive the same messages.</summary>
    private sealed class Audience
    {
        private readonly IActorRef[] _actors;
        private volatile TaskCompletionSource _allHaveIt = new();
        private volatile Func<object, bool> _isExpected = static _ => false;
        private int _missing;

        public Audience(ActorSystem system, int count) =>
            _actors = [.. Enumerable.Range(0, count).Select(_ => StartListener(system, OnMessage))];

        /// <summary>Sends a request from each actor.</summary>
        public Task Send(IActorRef target, Func<IActorRef, object> request)
        {
            foreach (var actor in _actors) target.Tell(request(actor), actor);
            return Task.CompletedTask;
        }

        /// <summary>Runs the cause, and waits for one message per actor. Fails at an unexpected one.</summary>
        public Task ExpectAsync(Func<object, bool> isExpected, Func<Task> cause)
        {
            (_missing, _isExpected) = (_actors.Length, isExpected);
            _allHaveIt = new(TaskCreationOptions.RunContinuationsAsynchronously);
            return Task.WhenAll(_allHaveIt.Task, cause());
        }

        private void OnMessage(object message)
        {
            if (!_isExpected(message)) _allHaveIt.TrySetException(new InvalidDataException($"Unexpected: {message}"));
            else if (Interlocked.Decrement(ref _missing) == 0) _allHaveIt.TrySetResult();
        }
    }

    private static IActorRef StartListener(ActorSystem system, Action<object> onMessage) =>
        system.ActorOf(Props.Create(() => new Listener(onMessage)));

    private sealed class Listener(Action<object> onMessage) : UntypedActor
    {
        protected override void OnReceive(object message) => onMessage(message);
    }
}
