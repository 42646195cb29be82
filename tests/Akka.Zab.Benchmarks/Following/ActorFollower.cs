using System.Diagnostics;
using System.Globalization;
using System.Threading.Channels;
using Akka.Actor;
using Akka.Zab.Client;
using Akka.Zab.Client.Actors;

namespace Akka.Zab.Benchmarks.Following;

/// <summary>Answers the commands of <see cref="FollowRun"/> with an actor that sends <see cref="Follow"/>.</summary>
internal sealed class ActorFollower : IAsyncDisposable
{
    private readonly ActorSystem _system = ActorSystem.Create("follower", "akka.loglevel = WARNING");
    private readonly Channel<(long Time, int Changes)> _arrivals = Channel.CreateUnbounded<(long, int)>();
    private ZabClient? _writer;
    private IActorRef? _zab;
    private Follow? _follow;

    public Task<double[]> RunAsync(string command) => command.Split(' ') switch
    {
        ["open", var host, var root] => OpenAsync(host, root),
        ["write", var seconds, .. var paths] => WriteAsync(double.Parse(seconds, CultureInfo.InvariantCulture), paths),
        _ => CloseAsync(),
    };

    public async ValueTask DisposeAsync()
    {
        await _system.Terminate();
        if (_writer is not null) await _writer.DisposeAsync();
    }

    private async Task<double[]> OpenAsync(string host, string root)
    {
        _writer ??= await ZabClient.ConnectAsync(host);
        _zab ??= ZabClientActor.Start(_system, host);
        await _zab.Ask<StatReply>(new Exists("/"));
        _follow = new Follow(root, _system.ActorOf(Props.Create(() => new Follower(_arrivals.Writer))));
        var start = Stopwatch.GetTimestamp();
        _zab.Tell(_follow, ActorRefs.NoSender);
        var (time, znodes) = await _arrivals.Reader.ReadAsync();
        return [Stopwatch.GetElapsedTime(start, time).TotalMilliseconds, znodes];
    }

    private async Task<double[]> CloseAsync()
    {
        await _zab.Ask<DoneReply>(new Unfollow(_follow!.Path, _follow.Follower));
        _system.Stop(_follow.Follower);
        _follow = null;
        return [0];
    }

    private async Task<double[]> WriteAsync(double seconds, string[] paths)
    {
        var (delays, data, count) = (new double[1 << 20], new byte[100], 0);
        var (bytes, cpu) = (GC.GetTotalAllocatedBytes(precise: true), Environment.CpuUsage.TotalTime);
        for (var watch = Stopwatch.StartNew(); watch.Elapsed.TotalSeconds < seconds; count++)
        {
            var sent = Stopwatch.GetTimestamp();
            await _writer!.SetDataAsync(paths[count % paths.Length], data);
            var seen = _follow is null ? Stopwatch.GetTimestamp() : (await _arrivals.Reader.ReadAsync()).Time;
            delays[count] = Stopwatch.GetElapsedTime(sent, seen).TotalMilliseconds;
        }
        (bytes, cpu) = (GC.GetTotalAllocatedBytes(precise: true) - bytes, Environment.CpuUsage.TotalTime - cpu);
        Array.Sort(delays, 0, count);
        return [delays[count / 2], delays[count * 99 / 100], cpu.TotalMicroseconds / count, (double)bytes / count];
    }

    /// <summary>Finds out what has changed, as Curator's listener is told.</summary>
    private sealed class Follower(ChannelWriter<(long, int)> arrivals) : UntypedActor
    {
        private FollowedState? _last;

        protected override void OnReceive(object message)
        {
            if (message is Status.Failure failure) arrivals.TryComplete(failure.Cause);
            if (message is not FollowedState state) return;
            var changes = _last is null ? state.Znodes.Count : state.ChangesSince(_last).Count;
            _last = state;
            arrivals.TryWrite((Stopwatch.GetTimestamp(), changes));
        }
    }
}
