using System.Diagnostics;
using Akka.Actor;
using Akka.Zab.Client;
using Akka.Zab.Client.Actors;

namespace Akka.Zab.Benchmarks.Recipes;

/// <summary>A load that is set up on one ensemble.</summary>
internal interface ILoadRun : IAsyncDisposable
{
    /// <summary>Runs the load for about this long, and returns its operations per second.</summary>
    Task<double> MeasureAsync(double seconds);
}

/// <summary>Owns the clients of one of our loads, and times the operations that the load's set-up adds.</summary>
internal sealed class LoadRun(string[] hosts, string path) : ILoadRun
{
    private readonly List<ZabClient> _clients = [];
    private ActorSystem? _system;

    /// <summary>A znode that only this load uses.</summary>
    public string Path => path;

    /// <summary>The address of a follower.</summary>
    public string Host => hosts[0];

    public ActorSystem Actors => _system ??= ActorSystem.Create("load", "akka.loglevel = WARNING");

    /// <summary>One operation for each concurrent caller, which repeats it.</summary>
    public List<Func<Task>> Operations { get; } = [];

    /// <summary>Untimed work before each operation of a load with one caller.</summary>
    public Func<Task>? Prepare { get; set; }

    /// <summary>Untimed work after each measurement, such as a check of its result.</summary>
    public Func<Task>? Finish { get; set; }

    /// <summary>The operations that have completed in all measurements.</summary>
    public long Completed { get; private set; }

    public static async Task<LoadRun> OpenAsync(string[] hosts, string path, Func<LoadRun, Task> setUp)
    {
        var run = new LoadRun(hosts, path);
        try
        {
            await setUp(run).WaitAsync(Hang.Limit);
            return run;
        }
        catch
        {
            await run.DisposeAsync();
            throw;
        }
    }

    /// <exception cref="InvalidDataException">The load has a wrong result.</exception>
    public static void Require(bool isRight, string failure)
    {
        if (!isRight) throw new InvalidDataException(failure);
    }

    /// <summary>Opens a session. Successive numbers go to successive servers, and 0 to a follower.</summary>
    public async Task<ZabClient> ConnectAsync(int number = 0)
    {
        _clients.Add(await ZabClient.ConnectAsync(hosts[number % hosts.Length]));
        return _clients[^1];
    }

    /// <summary>Starts a client actor with its own session at a follower.</summary>
    public async Task<IActorRef> StartClientActorAsync()
    {
        var zab = ZabClientActor.Start(Actors, Host);
        await zab.Ask<StatReply>(new Exists("/"));
        return zab;
    }

    public async Task<double> MeasureAsync(double seconds)
    {
        var (watch, untimed) = (Stopwatch.StartNew(), TimeSpan.Zero);
        var counts = await Task.WhenAll(Operations.Select(operation => Task.Run(() => RepeatAsync(operation))))
            .WaitAsync(TimeSpan.FromSeconds(seconds) + Hang.Limit);
        var perSecond = counts.Sum() / (watch.Elapsed - untimed).TotalSeconds;
        Completed += counts.Sum();
        if (Finish is not null) await Finish().WaitAsync(Hang.Limit);
        return perSecond;

        async Task<long> RepeatAsync(Func<Task> operation)
        {
            var count = 0L;
            do
            {
                if (Prepare is not null)
                {
                    var before = watch.Elapsed;
                    await Prepare();
                    untimed += watch.Elapsed - before;
                }
                await operation();
                count++;
            }
            while (watch.Elapsed.TotalSeconds < seconds);
            return count;
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_system is not null) await _system.Terminate();
        foreach (var zab in _clients) await zab.DisposeAsync();
    }
}
