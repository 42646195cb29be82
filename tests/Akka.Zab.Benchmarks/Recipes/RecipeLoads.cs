using Akka.Zab.Client.Recipes;
using static Akka.Zab.Benchmarks.Recipes.LoadRun;

namespace Akka.Zab.Benchmarks.Recipes;

/// <summary>Sets up the loads that call a recipe's methods.</summary>
internal static class RecipeLoads
{
    public const string Service = "orders";

    /// <summary>The most takes after which a backlog is restored.</summary>
    private const int RefillEvery = 100;

    // Each client has one caller, because more of Curator's would only conflict.
    public static async Task CounterAsync(LoadRun run, int clients)
    {
        for (var i = 0; i < clients; i++)
        {
            var counter = new ZabCounter(await run.ConnectAsync(i), run.Path);
            run.Operations.Add(() => counter.AddAsync());
            run.Finish = async () => Require(await counter.AddAsync(0) == run.Completed, "The sum is wrong.");
        }
    }

    public static async Task IdsAsync(LoadRun run, int clients)
    {
        var issued = new HashSet<long>();
        for (var i = 0; i < clients; i++)
        {
            var ids = new ZabIds(await run.ConnectAsync(i), run.Path);
            run.Operations.Add(async () =>
            {
                var id = await ids.NextAsync();
                lock (issued) Require(issued.Add(id), "An id was issued twice.");
            });
        }
    }

    public static async Task BacklogAsync(LoadRun run, int backlog)
    {
        var (putAsync, takeAsync) = await OpenQueueAsync(run, backlog, bytes: 100);
        var taken = 0;
        run.Prepare = async () =>
        {
            if (taken < Math.Min(backlog, RefillEvery)) return;
            await putAsync(taken);
            taken = 0;
        };
        run.Operations.Add(() =>
        {
            taken++;
            return takeAsync();
        });
    }

    // The producer puts one item at a time, and is at most ten items ahead.
    public static async Task RelayAsync(LoadRun run, int bytes)
    {
        var (putAsync, takeAsync) = await OpenQueueAsync(run, backlog: 10, bytes);
        var producing = Task.CompletedTask;
        run.Operations.Add(async () =>
        {
            await takeAsync();
            producing = PutAfterAsync(producing);
        });
        run.Finish = () => producing;

        async Task PutAfterAsync(Task previous)
        {
            await previous;
            await putAsync(1);
        }
    }

    public static async Task UpdateAsync(LoadRun run, int bytes)
    {
        var (group, data) = (new ZabGroup(await run.ConnectAsync(), run.Path), new byte[bytes]);
        var membership = await group.JoinAsync("member");
        run.Operations.Add(() =>
        {
            data[0]++;
            return group.UpdateAsync(membership, data);
        });
        run.Finish = async () => Require(
            await group.GetMembersAsync() is [var member] && member.Data.SequenceEqual(data), "An update is lost.");
    }

    public static async Task MemberAsync(LoadRun run, int bytes)
    {
        var (group, data) = (new ZabGroup(await run.ConnectAsync(), run.Path), new byte[bytes]);
        run.Operations.Add(async () => await (await group.JoinAsync("member", data)).DisposeAsync());
        run.Finish = async () => Require(await group.GetMembersAsync() is [], "The member has not left.");
    }

    public static async Task RegistryAsync(LoadRun run, int instances)
    {
        var registry = await RegisterAsync(run, instances);
        run.Operations.Add(async () =>
            Require((await registry.GetInstancesAsync(Service)).Count == instances, "An instance is missing."));
    }

    public static async Task<ZabServiceRegistry> RegisterAsync(LoadRun run, int instances)
    {
        var registry = new ZabServiceRegistry(await run.ConnectAsync(), run.Path);
        await Task.WhenAll(Enumerable.Range(0, instances).Select(i =>
            registry.RegisterAsync(Service, new ServiceInstance($"{i}", new Uri($"http://127.0.0.1:{8000 + i}")))));
        return registry;
    }

    /// <summary>
    /// Fills a queue, and takes one further item. A take then acknowledges the held item and gets the next, which is
    /// the cycle between two calls of Curator's consumer.
    /// </summary>
    private static async Task<(Func<int, Task> Put, Func<Task> Take)> OpenQueueAsync(
        LoadRun run, int backlog, int bytes)
    {
        var producer = new ZabQueue(await run.ConnectAsync(), run.Path);
        var consumer = new ZabQueue(await run.ConnectAsync(), run.Path);
        var (put, taken) = (0, 0);
        // The first item creates the queue. Concurrent puts that had to wait for that would be reordered.
        await PutAsync(1);
        await PutAsync(backlog);
        var held = await consumer.TakeAsync();
        return (PutAsync, TakeAsync);

        Task PutAsync(int count) => Task.WhenAll(Enumerable.Range(0, count).Select(_ =>
        {
            var item = new byte[bytes];
            BitConverter.TryWriteBytes(item, put++);
            return producer.EnqueueAsync(item);
        }));

        async Task TakeAsync()
        {
            await held.AcknowledgeAsync();
            await held.DisposeAsync();
            held = await consumer.TakeAsync();
            Require(BitConverter.ToInt32(held.Data) == ++taken, "An item is lost, repeated or out of order.");
        }
    }
}
