using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Akka.Actor;

namespace Akka.Zab.Client;

// Watches, and the streams of watch events and connection states.
public sealed partial class ZabClient
{
    /// <summary>
    /// Sets a persistent watch, which lasts until it is removed or the session ends. After a reconnect, the server
    /// replays what the watch has missed, within the limits of <see cref="ResumeWatchAsync"/>. If it cannot,
    /// <see cref="ReadWatchEventsAsync"/> throws, and subscribers receive <see cref="Actors.WatchEventsMissed"/>.
    /// </summary>
    /// <param name="path">The znode's absolute path; it need not exist.</param>
    /// <param name="mode">What the watch covers.</param>
    /// <param name="cancellation">Cancels the wait.</param>
    /// <exception cref="ZabException">Any of the common errors listed on <see cref="ZabClient"/>.</exception>
    public Task AddWatchAsync(
        string path, AddWatchMode mode = AddWatchMode.Persistent, CancellationToken cancellation = default) =>
        Ask<DoneReply>(new AddWatch(path, mode), path, cancellation);

    /// <summary>
    /// Sets a persistent watch and first replays its events since a zxid, so that none is missed after an expiry or
    /// when another process takes over. The events are delivered like those of other watches. Servers retain the latest
    /// 16,384 transactions, but at most 16 MiB of them, or 1/64 of <c>akka.zab.memory.available</c> if that is less. A
    /// server has none from before the snapshot that it last loaded.
    /// </summary>
    /// <param name="path">The znode's absolute path; it need not exist.</param>
    /// <param name="sinceZxid">
    /// The last transaction that you have processed completely. A transaction's events share one zxid, so after an
    /// event pass its zxid minus one, and expect repeats.
    /// </param>
    /// <param name="mode">What the watch covers.</param>
    /// <param name="cancellation">Cancels the wait.</param>
    /// <exception cref="UnimplementedException">The server is an Apache ZooKeeper.</exception>
    /// <exception cref="ConnectionLossException">
    /// The watch may have been set and some events delivered; a retry delivers them again.
    /// </exception>
    /// <exception cref="ZabException">
    /// <see cref="ZabError.ChangesForgotten"/>: the zxid is too old, so read everything again. Also the common errors
    /// listed on <see cref="ZabClient"/>.
    /// </exception>
    public Task ResumeWatchAsync(
        string path, long sinceZxid, AddWatchMode mode = AddWatchMode.Persistent,
        CancellationToken cancellation = default) =>
        Ask<DoneReply>(new ResumeWatch(path, mode, sinceZxid), path, cancellation);

    /// <summary>Removes watches that you have set with this client.</summary>
    /// <remarks>
    /// Recipes and client actors in the same session keep theirs. Their events still reach <see cref="Subscribe"/> and
    /// a running <see cref="ReadWatchEventsAsync"/>.
    /// </remarks>
    /// <param name="path">The watched path.</param>
    /// <param name="type">The kind of watch to remove.</param>
    /// <param name="cancellation">Cancels the wait.</param>
    /// <exception cref="ConnectionLossException">The watches may still be set.</exception>
    /// <exception cref="ZabException">
    /// <see cref="ZabError.NoWatcher"/>: you had no such watch. Also the common errors listed on
    /// <see cref="ZabClient"/>.
    /// </exception>
    public Task RemoveWatchesAsync(
        string path, WatchType type = WatchType.Any, CancellationToken cancellation = default) =>
        Ask<DoneReply>(new RemoveWatches(path, type), path, cancellation);

    /// <summary>
    /// Sends <paramref name="subscriber"/> the current connection state, then every <see cref="WatchEvent"/> and
    /// <see cref="ConnectionStateChanged"/>, until that actor stops.
    /// </summary>
    /// <param name="subscriber">An actor.</param>
    /// <remarks>
    /// Subscribing again, as after a restart, only repeats the current state. An event is in the mailbox before the
    /// call that shows its change completes, unless the mailbox is full. A full mailbox does not delay the client: its
    /// messages wait in order, and each becomes a dead letter after the mailbox's push timeout. Events are
    /// also kept for <see cref="ReadWatchEventsAsync"/>, but only the last 100,000 until it is first called.
    /// </remarks>
    public void Subscribe(IActorRef subscriber)
    {
        ArgumentNullException.ThrowIfNull(subscriber);
        ActorSubscriber.Subscribe(subscriber, _session);
    }

    /// <summary>
    /// Yields watch events, starting with the oldest unread one, until the session expires or is closed. Each event
    /// goes to only one of several concurrent readers, so use a single reader. While there is none, only the events of
    /// your own watches are kept, not those of recipes.
    /// </summary>
    /// <param name="cancellation">Ends the stream.</param>
    /// <exception cref="OperationCanceledException">The stream was cancelled.</exception>
    /// <exception cref="ZabException">
    /// <see cref="ZabError.ChangesForgotten"/>: events may be missing, so read the znodes again. The next reader gets
    /// the later events. Either a persistent watch could not be resumed after a reconnect, as always on Apache
    /// ZooKeeper. Or this is the first reader of a client with a subscribed actor, which keeps only the last 100,000.
    /// </exception>
    public async IAsyncEnumerable<WatchEvent> ReadWatchEventsAsync(
        [EnumeratorCancellation] CancellationToken cancellation = default)
    {
        using var use = _session.Outage.Use();
        await foreach (var fired in Hub.ReadEventsAsync(cancellation).ConfigureAwait(false)) yield return fired;
    }

    /// <summary>
    /// Yields the current connection state, then every change. The last state is <see cref="ConnectionState.Expired"/>
    /// or <see cref="ConnectionState.Closed"/>.
    /// </summary>
    /// <param name="cancellation">Ends the stream.</param>
    /// <exception cref="OperationCanceledException">The stream was cancelled. No other exception is thrown.</exception>
    public async IAsyncEnumerable<ConnectionState> ReadStatesAsync(
        [EnumeratorCancellation] CancellationToken cancellation = default)
    {
        var states = Channel.CreateUnbounded<ConnectionState>();
        using var told = _session.OnState(state => states.Writer.TryWrite(state));
        await foreach (var state in states.Reader.ReadAllAsync(cancellation).ConfigureAwait(false))
        {
            yield return state;
            if (state is ConnectionState.Expired or ConnectionState.Closed) yield break;
        }
    }
}
