using System.Runtime.ExceptionServices;
using System.Threading.Channels;
using Akka.Actor;
using Akka.Event;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Client.Actors;

/// <summary>Keeps an actor listed in a group, with the data of its latest request.</summary>
internal sealed class GroupClaim(ClaimContext context, JoinGroup request, IActorRef firstSender, ILoggingAdapter log)
    : Claim(context)
{
    private readonly Lock _lock = new();
    private readonly Channel<bool> _repeated = Channel.CreateBounded<bool>(1);
    private readonly string _path = Paths.Child(request.Path, request.Name);
    // The first set waits for the write in flight, and the second for the next one.
    private readonly HashSet<IActorRef> _writing = [], _waiting = [request.Member, firstSender];
    private volatile JoinGroup _latest = request with { Data = MessageCopy.Of(request.Data) };
    private bool _isOver;

    protected override bool Repeat(Claim repeat, IActorRef sender)
    {
        lock (_lock)
        {
            if (_isOver) return false;
            _latest = ((GroupClaim)repeat)._latest;
            _waiting.UnionWith([_latest.Member, sender]);
            _repeated.Writer.TryWrite(true);
            return true;
        }
    }

    protected override async Task RunAsync(CancellationToken stop)
    {
        var first = TakeLatest();
        var presence = new ZabPresence(Context.Sessions.Source.GetAsync, _path, first.Data, Context.Options.Time);
        await using var _ = presence.ConfigureAwait(false);
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(stop);
        Task[] loops = [WatchAsync(presence, ending.Token), UpdateAsync(presence, first.Data, ending.Token)];
        var ended = await Task.WhenAny(loops).ConfigureAwait(false);
        await ending.CancelAsync().ConfigureAwait(false);
        await Task.WhenAll(loops).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var failure = stop.IsCancellationRequested ? null : ended.Exception?.InnerException;
        lock (_lock)
        {
            _isOver = true;
            if (failure is not null || IsAbandoned) _waiting.Add(_latest.Member);
        }
        Answer(new Status.Failure(failure ?? Withdrawn($"The listing {_path}"), TakeLatest()));
    }

    /// <summary>Throws the first failure that retries do not cure, and logs the others.</summary>
    private async Task WatchAsync(ZabPresence presence, CancellationToken stop)
    {
        var reported = new FailureFilter();
        await foreach (var state in presence.ReadStatesAsync(stop).ConfigureAwait(false))
        {
            if (state.IsThere) reported.Reset();
            if (state.Failure is not { } failure) continue;
            if (ZabPresence.IsRefusal(failure)) ExceptionDispatchInfo.Throw(failure);
            if (RetryRules.IsTransient(failure) || !reported.IsNew(failure)) continue;
            var reason = failure is NodeExistsException
                ? "The name is taken. An earlier session of this member frees it soon; otherwise choose another name."
                : failure.Message;
            log.Warning("Could not create the listing {0}; retrying: {1}", _path, reason);
        }
    }

    private async Task UpdateAsync(ZabPresence presence, byte[]? written, CancellationToken stop)
    {
        await presence.WhenThereAsync(stop).ConfigureAwait(false);
        var joined = new GroupJoined(_latest.Path, _latest.Name);
        Answer(joined);
        while (await _repeated.Reader.ReadAsync(stop).ConfigureAwait(false))
        {
            var update = TakeLatest();
            try
            {
                if (!update.Data.AsSpan().SequenceEqual(written))
                    await WriteAsync(presence, update.Data, stop).ConfigureAwait(false);
                written = update.Data;
                await presence.WhenThereAsync(stop).ConfigureAwait(false);
                Answer(joined);
            }
            catch (ZabException refusal) when (presence.IsThere)
            {
                Answer(new Status.Failure(refusal, update));
            }
        }
    }

    private Task WriteAsync(ZabPresence presence, byte[]? data, CancellationToken stop)
    {
        var policy = new RetryPolicy(RetryScope.Transient)
        {
            Report = failure => log.Warning("Could not update the listing {0}; retrying: {1}", _path, failure.Message),
        };
        return Context.Sessions.Source.RetryAsync(_ => presence.SetDataAsync(data, stop), policy, stop);
    }

    private JoinGroup TakeLatest()
    {
        lock (_lock)
        {
            _writing.UnionWith(_waiting);
            _waiting.Clear();
            return _latest;
        }
    }

    private void Answer(object answer)
    {
        foreach (var recipient in _writing) recipient.Answer(answer, Context.Self);
        _writing.Clear();
    }
}
