using Akka.Zab.Client;

namespace Akka.Zab.Nemesis;

/// <summary>
/// Pipelines sets, sequential creates, transactions and subtree deletes through a <see cref="ZabClient"/>, 1 % of them
/// invalid, and records their results.
/// </summary>
/// <param name="id">Names the writer's znode.</param>
/// <param name="random">Chooses the calls.</param>
/// <param name="pauseMs">Returns the pause before the next burst of calls.</param>
internal sealed class PipelinedWriter(int id, Random random, Func<int> pauseMs)
{
    private const int Window = 64;
    private const int MaxBurst = 8;

    private readonly List<WriteCall> _calls = [];
    private int _losses;
    private int _issued;
    private int _answered;
    private string? _subtreeToDelete;

    public string Path { get; } = $"/writer{id}";

    public int Issued => Volatile.Read(ref _issued);

    public int Answered => Volatile.Read(ref _answered);

    /// <summary>The calls in call order. Read it after the run.</summary>
    public IReadOnlyList<WriteCall> Calls => _calls;

    /// <summary>Writes until it is stopped, with a new client whenever the session expires.</summary>
    public async Task RunAsync(string servers, ZabClientOptions options, CancellationToken stop)
    {
        // After a local expiry, a write of the old session could still overtake one of the next.
        options = options with { ExpireSessionLocally = false, ConnectTimeout = Timeout.InfiniteTimeSpan };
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
        using var counting = client.Session.OnState(state =>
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
        var results = await Task.WhenAll(calls);
        // The client may fail its calls before it reports the expiry.
        var hasExpired = await client.CallAsync(new Exists(Path), CancellationToken.None)
            is ErrorReply { Error: ZabError.SessionExpired };
        _calls.AddRange(results.Select(call => call with { HasSessionExpired = hasExpired }));
    }

    public void Count(Tally tally)
    {
        tally.AddWork("ZabClient connections lost", _losses);
        tally.AddWork("ZabClient writes acknowledged", _calls.Count(call => call.Reply is not ErrorReply));
        tally.AddWork("ZabClient writes in flight at a connection loss", _calls.Count(call => call.Losses > 0));
        tally.AddWork("ZabClient writes with an unknown outcome", _calls.Count(call => call.IsUnknown));
        foreach (var failure in _calls.Select(call => call.Reply).OfType<ErrorReply>())
            tally.AddWork($"ZabClient writes that failed with {failure.Error}", 1);
    }

    private async Task<WriteCall> CallAsync(ZabClient client)
    {
        var number = Interlocked.Increment(ref _issued);
        var isInvalid = random.Next(100) == 0 && _subtreeToDelete is null;
        var (losses, zxidSeen) = (Volatile.Read(ref _losses), client.Session.LastZxid);
        Reply reply;
        try
        {
            reply = await SendAsync(client, number, isInvalid);
        }
        catch (ZabException e)
        {
            reply = new ErrorReply(e.Error);
        }
        Interlocked.Increment(ref _answered);
        return new WriteCall(id, number, isInvalid, reply)
        {
            Session = client.SessionId,
            ZxidSeen = zxidSeen,
            Losses = Volatile.Read(ref _losses) - losses,
        };
    }

    private async Task<Reply> SendAsync(ZabClient client, int number, bool isInvalid)
    {
        if (_subtreeToDelete is { } subtree)
        {
            _subtreeToDelete = null;
            return await client.CallAsync(new DeleteTree(subtree), CancellationToken.None);
        }
        var tag = WriteCall.Tag(id, number);
        var version = isInvalid ? int.MaxValue : -1;
        var create = new Create($"{Path}/n-", tag, Acl.Open, CreateMode.PersistentSequential);
        return random.Next(isInvalid ? 2 : 4) switch
        {
            0 => new StatReply(await client.SetDataAsync(Path, tag, version)),
            1 => new MultiReply(await client.MultiAsync([create, new SetData(Path, tag, version)])),
            2 => new MultiReply(await client.MultiAsync([create, new SetData(Path, tag), .. NewSubtree(number + 1)])),
            _ => await client.CreateAsync(create.Path, tag, create.Mode),
        };
    }

    private WriteRequest[] NewSubtree(int deletingCall)
    {
        var root = _subtreeToDelete = WriteCall.Subtree(id, deletingCall);
        return
        [
            new CheckAbsent(root), new Create(root, null, Acl.Open), new RaiseSequence(root, deletingCall),
            new SetAcl(root, Acl.Open), new Create($"{root}/n", null, Acl.Open, CreateMode.PersistentSequential),
        ];
    }
}
