using Akka.Actor;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Recipes.Tests.Locking;

/// <summary>A re-entrant mutex treats each message of an actor as a flow of its own, on every dispatcher.</summary>
public sealed class ActorReentrancyTests(Ensembles ensembles) : TestsOfEnsembles(ensembles), IDisposable
{
    private readonly ActorSystem _system = ActorSystem.Create("reentrancy", """
        pool.type = Dispatcher
        pinned.type = PinnedDispatcher
        tasks.type = TaskDispatcher
        fork-join { type = ForkJoinDispatcher, dedicated-thread-pool.thread-count = 1 }
        """);

    public static TheoryData<string> Dispatchers => ["pool", "pinned", "tasks", "fork-join"];

    public void Dispose() => _system.Dispose();

    [Theory]
    [MemberData(nameof(Dispatchers))]
    public async Task A_later_message_does_not_inherit_a_hold(string dispatcher)
    {
        var mutex = await MutexAsync();
        var (first, second) = (Start(dispatcher), Start(dispatcher));
        await using var hold = await InReceive(first, () => mutex.AcquireAsync(Patient));

        Assert.Null(await InReceive(first, () => Try(mutex)));
        Assert.Null(await InReceive(second, () => Try(mutex)));
        Assert.Null(await InReceive(second, () => Task.Run(() => Try(mutex))));
        Assert.Null(await InReceiveAsync(second, () => TryOffThreadAsync(mutex)));
    }

    [Theory]
    [MemberData(nameof(Dispatchers))]
    public async Task The_next_message_of_a_batch_does_not_inherit_an_adopted_hold(string dispatcher)
    {
        var mutex = await MutexAsync();
        await using var hold = await Task.Run(() => mutex.AcquireAsync(Patient));
        var actor = Start(dispatcher);

        Assert.Null(await InReceive(actor, () =>
        {
            var next = InReceiveAsync(actor, () => TryOffThreadAsync(mutex));
            mutex.Adopt(hold);
            return next;
        }));
    }

    [Theory]
    [MemberData(nameof(Dispatchers))]
    public async Task A_restart_still_sees_the_message_that_acquired_and_failed(string dispatcher)
    {
        var mutex = await MutexAsync();
        var restarted = new TaskCompletionSource<object>(TaskCreationOptions.RunContinuationsAsynchronously);
        var failing = new Action(() =>
        {
            mutex.AcquireAsync(Patient).Forget();
            throw new InvalidOperationException("The handler fails.") { Data = { ["restarted"] = restarted } };
        });

        Start(dispatcher).Tell(failing);

        Assert.Same(failing, await restarted.Task.WaitAsync(Patient));
    }

    [Fact]
    public async Task A_stopped_actor_leaves_no_hold_to_the_next_on_its_thread()
    {
        var mutex = await MutexAsync();
        var (first, second) = (Start("fork-join"), Start("fork-join"));
        await using var hold = await InReceive(first, () =>
        {
            Runner.StopSelf();
            return mutex.AcquireAsync(Patient);
        });

        Assert.Null(await InReceive(second, () => Try(mutex)));
    }

    [Theory]
    [MemberData(nameof(Dispatchers))]
    public async Task An_actor_does_not_inherit_the_hold_of_its_creator(string dispatcher)
    {
        var mutex = await MutexAsync();

        Assert.Null(await InReceiveAsync(Start("pool"), async () =>
        {
            await using var hold = await mutex.AcquireAsync(Patient);
            var child = Runner.Spawn(Props.Create<Runner>().WithDispatcher(dispatcher));
            return await InReceive(child, () => Try(mutex));
        }));
    }

    [Theory]
    [MemberData(nameof(Dispatchers))]
    public async Task A_holder_that_an_actor_resumes_inline_still_nests(string dispatcher)
    {
        var mutex = await MutexAsync();
        await using var hold = await mutex.AcquireAsync(Patient);
        var signal = new TaskCompletionSource();
        var nesting = NestAsync();

        Start(dispatcher).Tell(new Action(signal.SetResult));

        Assert.NotNull(await nesting);

        async Task<Hold?> NestAsync()
        {
            await signal.Task.ConfigureAwait(false);
            return await Try(mutex).ConfigureAwait(false);
        }
    }

    [Theory]
    [MemberData(nameof(Dispatchers))]
    public async Task Holds_nest_within_a_message_and_its_tasks(string dispatcher)
    {
        var mutex = await MutexAsync();
        var actor = Start(dispatcher);
        Assert.True(await InReceiveAsync(actor, NestAsync));
        Assert.True(await InReceive(actor, NestAsync));

        await using var hold = await InReceive(actor, () => mutex.AcquireAsync(Patient));
        Assert.NotNull(await InReceive(actor, () =>
        {
            mutex.Adopt(hold);
            return TryOffThreadAsync(mutex);
        }));

        async Task<bool> NestAsync()
        {
            await using var outer = await mutex.AcquireAsync(Patient);
            await using var inner = await Try(mutex);
            await using var child = await Task.Run(() => Try(mutex));
            return inner is not null && child is not null;
        }
    }

    private static Task<T> InReceive<T>(IActorRef actor, Func<Task<T>> work)
    {
        var started = new TaskCompletionSource<Task<T>>(TaskCreationOptions.RunContinuationsAsynchronously);
        actor.Tell(new Action(() => started.SetResult(work())));
        return started.Task.Unwrap();
    }

    private static Task<T> InReceiveAsync<T>(IActorRef actor, Func<Task<T>> work)
    {
        var done = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        actor.Tell(new Func<Task>(async () => done.SetResult(await work())));
        return done.Task;
    }

    private async Task<ZabMutex> MutexAsync() => new(await Client(Via.Wire), "/m", reentrant: true);

    private IActorRef Start(string dispatcher) => _system.ActorOf(Props.Create<Runner>().WithDispatcher(dispatcher));

    private Task<Hold?> Try(ZabMutex mutex) => mutex.TryAcquireAsync(TimeSpan.Zero, Patient);

    private async Task<Hold?> TryOffThreadAsync(ZabMutex mutex)
    {
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        return await Try(mutex).ConfigureAwait(false);
    }

    public sealed class Runner : ReceiveActor
    {
        public Runner()
        {
            Receive<Action>(static work => work());
            ReceiveAsync<Func<Task>>(static work => work());
        }

        public static IActorRef Spawn(Props props) => Context.ActorOf(props);

        public static void StopSelf() => Context.Stop(Context.Self);

        protected override void PreRestart(Exception reason, object message) =>
            (reason.Data["restarted"] as TaskCompletionSource<object>)?.SetResult(message);
    }
}
