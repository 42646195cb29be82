using System.Collections.Concurrent;
using System.Runtime.ExceptionServices;

namespace Akka.Zab.Client.Recipes;

/// <summary>
/// A session's next create of an ephemeral znode with a chosen name. After a lost reply, a create is recognised by its
/// session, so two of one path must not be in flight. The calls that wait for their turn share one answer.
/// </summary>
internal sealed class SharedCreate
{
    private readonly TaskCompletionSource<Exception?> _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly byte[] _data;
    private readonly MissingParents _parents;

    private SharedCreate(byte[] data, MissingParents parents) => (_data, _parents) = (data, parents);

    /// <summary>Creates the znode, even across an outage. The caller must not change the data.</summary>
    /// <remarks>The token ends no wait. It shows that the caller has left, so that another one gets the name.</remarks>
    /// <exception cref="NodeExistsException">The name is taken, possibly by a concurrent call.</exception>
    public static async Task<CreatedReply> CreateAsync(
        ZabClient zab, string path, byte[] data, MissingParents parents, CancellationToken abandoned)
    {
        var own = new SharedCreate(data, parents);
        var unsent = zab.Session.Shared<ConcurrentDictionary<string, SharedCreate>>();
        while (unsent.GetOrAdd(path, own) is var next && next != own)
        {
            var failure = await next._ended.Task.ConfigureAwait(false);
            abandoned.ThrowIfCancellationRequested();
            if (failure is OperationCanceledException) continue;
            if (failure is null or NodeExistsException) throw new NodeExistsException(path);
            // A refusal may be due to the other call's arguments, such as the size of its data.
            if (next._parents == parents && next._data.SequenceEqual(data)) ExceptionDispatchInfo.Throw(failure);
        }
        try
        {
            using var turn = await PathTurn.TakeAsync(zab.Persistent, path, default).ConfigureAwait(false);
            // The answer to a create in flight may describe a state from before a later call.
            unsent.TryRemove(path, out _);
            abandoned.ThrowIfCancellationRequested();
            var options = new CreateOptions { Mode = CreateMode.Ephemeral, Parents = parents, Protected = true };
            var created = await zab.Persistent.CreateAsync(path, data, options, default).ConfigureAwait(false);
            if (abandoned.IsCancellationRequested)
            {
                await new OwnedZnode(zab, path, created.Stat.CreatedZxid).DeleteAsync()
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                throw new OperationCanceledException(abandoned);
            }
            own._ended.SetResult(null);
            return created;
        }
        catch (Exception e)
        {
            own._ended.SetResult(e);
            throw;
        }
    }
}
