using Akka.Zab.Client;

namespace Akka.Zab.Nemesis;

/// <summary>
/// Pipelines sets, sequential creates and transactions through a <see cref="ZabClient"/>, 1 % of them invalid, and
/// records their results.
/// </summary>
/// <param name="id">Names the writer's znode.</param>
/// <param name="random">Chooses the calls.</param>
/// <param name="pauseMs">Returns the pause before the next burst of calls.</param>
internal sealed class PipelinedWriter(int id, Random random, Func<int> pauseMs)
{
    const int Window = 64;
    const int MaxBurst = 8;

    readonly List<WriteCall> _calls = [];
    int _losses;
    int _interrupted;
    int _issued;
    int _answered;

    public string Path { get; } = $"/writer{id}";

    public int Issued => Volatile.Read(ref _issued);

    public int Answered => Volatile.Read(ref _answered);

    /// <summary>The calls in call order. Read it after the run.</summary>
    public IReadOnlyList<WriteCall> Calls => _calls;

    /// <summary>Writes until it is stopped, with a new client whenever the session expires.</summary>
    public async Task RunAsync(string servers, CancellationToken stop)
    {
        // After a local expiry, a write of the old session could still overtake one of the next.
        var options = new ZabClientOptions { ExpireSessionLocally = false, ConnectTimeout = Timeout.InfiniteTimeSpan };
        while (!stop.IsCancellationRequested)
        {
            try
            {
                await using var client = await ZabClient.ConnectAsync(servers, options, stop);
                await RunAsync(client, stop);
            }
            catch (Exception e) when (e is ZabException or OperationCanceledException)
            {
                // A fault or the end of the round has interrupted the setup.
            }
        }
    }

    /// <summary>Writes until it is stopped or the session expires, and waits for every result.</summary>
    public async Task RunAsync(ZabClient client, CancellationToken stop)
    {
        if (Issued == 0) await client.SetOrCreateAsync(Path, null, cancellation: CancellationToken.None);
        using var counting = client.Hub.OnState(state =>
        {
            if (state == ConnectionState.Disconnected) Interlocked.Increment(ref _losses);
        });
        var calls = new List<Task<WriteCall>>();
        while (!stop.IsCancellationRequested && client.State != ConnectionState.Expired)
        {
            for (var left = random.Next(MaxBurst) + 1; left > 0 && Issued - Answered < Window; left--)
                calls.Add(CallAsync(client));
            await Task.Delay(pauseMs(), stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        _calls.AddRange(await Task.WhenAll(calls));
    }

    public void Count(Tally tally)
    {
        tally.AddWork("ZabClient connections lost", _losses);
        tally.AddWork("ZabClient writes acknowledged", _calls.Count(call => call.Reply is not ErrorReply));
        tally.AddWork("ZabClient writes in flight at a connection loss", _interrupted);
        tally.AddWork("ZabClient writes with an unknown outcome", _calls.Count(call => call.IsUnknown));
        foreach (var failure in _calls.Select(call => call.Reply).OfType<ErrorReply>())
            tally.AddWork($"ZabClient writes that failed with {failure.Error}", 1);
    }

    async Task<WriteCall> CallAsync(ZabClient client)
    {
        var number = Interlocked.Increment(ref _issued);
        var isInvalid = random.Next(100) == 0;
        var losses = Volatile.Read(ref _losses);
        Reply reply;
        try
        {
            reply = await SendAsync(client, WriteCall.Tag(id, number), isInvalid);
        }
        catch (ZabException e)
        {
            reply = new ErrorReply(e.Error);
        }
        if (Volatile.Read(ref _losses) != losses) Interlocked.Increment(ref _interrupted);
        Interlocked.Increment(ref _answered);
        return new WriteCall(id, number, isInvalid, reply);
    }

    async Task<Reply> SendAsync(ZabClient client, byte[] tag, bool isInvalid)
    {
        var version = isInvalid ? int.MaxValue : -1;
        var create = new Create($"{Path}/n-", tag, Acl.Open, CreateMode.PersistentSequential);
        return random.Next(isInvalid ? 2 : 3) switch
        {
            0 => new StatReply(await client.SetDataAsync(Path, tag, version)),
            1 => new MultiReply(await client.MultiAsync([create, new SetData(Path, tag, version)])),
            _ => await client.CreateAsync(create.Path, tag, create.Mode),
        };
    }
}
