using Akka.Actor;
using Akka.Event;
using Akka.Persistence;
using Akka.Zab.Client.Remoting;

namespace Akka.Zab.History;

/// <summary>
/// Deletes snapshots that the journal no longer refers to, one at a time. A failed deletion is retried until it succeeds, because
/// each snapshot can be as large as the tree.
/// </summary>
internal sealed class SnapshotCleaner(IActorRef store, string persistenceId, TimeSpan retry) : UntypedActor, IWithTimers
{
    private readonly LimitedLog log = new(Context.GetLogger(), TimeProvider.System);
    private readonly Queue<int> numbers = new();

    /// <param name="store">The snapshot store.</param>
    /// <param name="persistenceId">The persistence id of the journal.</param>
    /// <param name="retry">The delay after a failed deletion.</param>
    public static Props Props(IActorRef store, string persistenceId, TimeSpan retry) =>
        Actor.Props.Create(() => new SnapshotCleaner(store, persistenceId, retry));

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Delete delete:
                var idle = numbers.Count == 0;
                foreach (var number in delete.Numbers)
                    numbers.Enqueue(number);
                if (idle)
                    DeleteNext();
                break;
            case DeleteSnapshotsSuccess:
                numbers.Dequeue();
                if (numbers.Count == 0)
                    log.End(nameof(Delete), "The old snapshots are deleted.");
                DeleteNext();
                break;
            case DeleteSnapshotsFailure failure:
                log.Warn(
                    nameof(Delete),
                    $"The old snapshot {numbers.Peek()} could not be deleted, and takes up space: "
                    + $"{failure.Cause.Message} Retrying every {retry.TotalSeconds} s.");
                // Move it to the back, so that it does not block the others.
                numbers.Enqueue(numbers.Dequeue());
                Timers.StartSingleTimer(TryAgain.Instance, TryAgain.Instance, retry);
                break;
            case TryAgain:
                DeleteNext();
                break;
        }
    }

    private void DeleteNext()
    {
        if (numbers.TryPeek(out var number))
            store.Tell(new DeleteSnapshots(SnapshotNames.For(persistenceId, number), SnapshotNames.All), Self);
    }

    /// <summary>From the parent: the numbers of the snapshots to delete.</summary>
    internal sealed record Delete(int[] Numbers);

    /// <summary>To itself: the retry delay has elapsed.</summary>
    private sealed record TryAgain
    {
        public static TryAgain Instance { get; } = new();
    }
}
