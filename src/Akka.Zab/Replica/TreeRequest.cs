using Akka.Actor;
using Akka.Zab.Tree;

namespace Akka.Zab.Replica;

/// <summary>
/// Asks a replica for its tree. An actor keeps its last sender even after it has stopped, and the sender of an
/// <c>Ask</c> keeps the reply, so a terminated actor system would keep a whole tree.
/// </summary>
internal sealed class TreeRequest : MinimalActorRef
{
    private readonly IInternalActorRef _replica;
    private TaskCompletionSource<ZnodeTree>? _reply;

    private TreeRequest(IInternalActorRef replica, TaskCompletionSource<ZnodeTree> reply) =>
        (_replica, _reply) = (replica, reply);

    public override IActorRefProvider Provider => _replica.Provider;

    public override ActorPath Path => field ??= Provider.TempPath();

    /// <summary>Returns the committed tree.</summary>
    /// <exception cref="AskTimeoutException">The replica has not answered in time.</exception>
    public static async Task<ZnodeTree> SendAsync(
        IActorRef replica, TimeSpan timeout, CancellationToken cancellationToken = default)
    {
        var reply = new TaskCompletionSource<ZnodeTree>(TaskCreationOptions.RunContinuationsAsynchronously);
        replica.Tell(new GetTree(), new TreeRequest((IInternalActorRef)replica, reply));
        try
        {
            return await reply.Task.WaitAsync(timeout, cancellationToken).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            throw new AskTimeoutException($"The replica has not answered within {timeout}.");
        }
    }

    protected override void TellInternal(object message, IActorRef sender)
    {
        if (message is TreeSnapshot snapshot) Interlocked.Exchange(ref _reply, null)?.SetResult(snapshot.Tree);
    }
}
