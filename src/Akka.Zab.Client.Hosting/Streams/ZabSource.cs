using System.Diagnostics.CodeAnalysis;
using System.Threading.Channels;
using Akka.Actor;
using Akka.Event;
using Akka.Streams.Dsl;
using Akka.Zab.Client;
using Akka.Zab.Client.Actors;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Hosting;

/// <summary>
/// Akka.Streams sources of every creation, deletion and data change in a subtree: in order and once each, across reconnects and
/// expiries. Each materialization has its own session, and materializes the zxid after which it reports changes.
/// </summary>
/// <remarks>
/// At most 4,096 events are buffered for a slow consumer; the rest are replayed from the servers, which retain their
/// latest 16,384 transactions, but at most 16 MiB of them.
/// If they no longer have the next one, the stream fails with a <see cref="ZabException"/> whose error is
/// <see cref="ZabError.ChangesForgotten"/>. It also fails if its first connection does, and with <see cref="UnimplementedException"/>
/// on Apache ZooKeeper. Later outages only delay it. A zxid that the servers have not reached fails like a forgotten
/// one.
/// <para>
/// A transaction's events share one zxid. To continue after an event, pass its zxid minus one, and expect repeats.
/// </para>
/// </remarks>
[SuppressMessage("ApiDesign", "RS0026", Justification = "The overloads differ in their required parameters.")]
public static class ZabSource
{
    /// <summary>Returns the changes of a subtree, from the servers of <c>akka.zab.client</c> or the embedded member.</summary>
    /// <param name="system">The actor system to connect from.</param>
    /// <param name="path">The root of the subtree; it need not exist.</param>
    /// <param name="sinceZxid">The last transaction that you have processed completely; null to start at the present.</param>
    /// <exception cref="ArgumentException">The path is invalid, or the zxid is negative.</exception>
    public static Source<WatchEvent, Task<long>> Changes(ActorSystem system, string path, long? sinceZxid = null)
    {
        ArgumentNullException.ThrowIfNull(system);
        return Changes(system, token => ZabClient.ConnectAsync(system, token), path, sinceZxid);
    }

    /// <summary>Returns the changes of a subtree, from a list of servers.</summary>
    /// <param name="system">The actor system to connect from.</param>
    /// <param name="servers">A connection string, or a comma-separated list of actor system addresses.</param>
    /// <param name="path">The root of the subtree; it need not exist.</param>
    /// <param name="sinceZxid">The last transaction that you have processed completely; null to start at the present.</param>
    /// <param name="options">The options of the session; null for the defaults.</param>
    /// <exception cref="ArgumentException">The list, the path or an option is invalid, or the zxid is negative.</exception>
    public static Source<WatchEvent, Task<long>> Changes(
        ActorSystem system, string servers, string path, long? sinceZxid = null, ZabClientOptions? options = null) =>
        Changes(system, ZabClientActor.Connector(system, servers, options), path, sinceZxid);

    private static Source<WatchEvent, Task<long>> Changes(
        ActorSystem system, Func<CancellationToken, Task<ZabClient>> connect, string path, long? sinceZxid)
    {
        ArgumentNullException.ThrowIfNull(path);
        if (PathSyntax.Describe(path) is { } fault)
            throw new ArgumentException($"\"{path}\" is not the path of a znode. {fault}", nameof(path));
        ArgumentOutOfRangeException.ThrowIfNegative(sinceZxid ?? 0, nameof(sinceZxid));
        return Source.Setup((_, _) =>
        {
            var output = Channel.CreateBounded<WatchEvent>(1);
            return ChannelSource.FromReader(output.Reader).SelectError(Unwrap).WatchTermination((_, terminated) =>
            {
                var feed = new ChangeFeed(connect, path, sinceZxid, Logging.GetLogger(system, typeof(ZabSource)));
                RunAsync(feed, output.Writer, terminated).Forget();
                return feed.Started;
            });
        }).MapMaterializedValue(static started => started.Unwrap());
    }

    // ChannelSource wraps the cause, which would keep a catch or a Recover from matching it.
    private static Exception Unwrap(Exception failure) =>
        failure is AggregateException or ChannelClosedException && failure.InnerException is { } cause
            ? Unwrap(cause)
            : failure;

    private static async Task RunAsync(ChangeFeed feed, ChannelWriter<WatchEvent> output, Task terminated)
    {
        using var stop = new CancellationTokenSource();
        var running = Task.Run(() => feed.RunAsync(output, stop.Token));
        await terminated.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await stop.CancelAsync().ConfigureAwait(false);
        await running.ConfigureAwait(false);
    }
}
