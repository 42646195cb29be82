using System.Runtime.CompilerServices;

namespace Akka.Zab.Client.Recipes;

/// <summary>
/// Lets several parties start and finish a computation together: none starts before all have entered, and none leaves
/// before all are done. A party whose session ends counts as done.
/// </summary>
/// <remarks>
/// Scales to hundreds of parties, not tens of thousands: the last to enter writes to every party's znode in one
/// transaction. An object is one party, so each task needs its own. With <see cref="ZabSessions"/>, an entry waits
/// for a session, and the round ends with that session: its calls throw, and the party can enter again.
/// </remarks>
public sealed class ZabDoubleBarrier
{
    private readonly SessionSource _source;
    private readonly string _path;
    private readonly int _parties;
    private readonly string _kind;
    private BarrierRound? _round;

    /// <summary>Creates a party that ends with one session.</summary>
    /// <param name="zab">The client.</param>
    /// <param name="path">A znode used only by this computation. Use a new one for each run, and delete it.</param>
    /// <param name="parties">The number of parties; at least 1, and the same for all.</param>
    /// <param name="name">
    /// The party's name: one path component. Objects with the same name count as one party, so a process that replaces
    /// a crashed one is counted once, even while the old session is alive; the party remains present until that session
    /// ends. Null for a unique party.
    /// </param>
    /// <exception cref="ArgumentException">
    /// The path is not absolute, or is the root; the number of parties is below 1; or the name is not one path
    /// component.
    /// </exception>
    public ZabDoubleBarrier(ZabClient zab, string path, int parties, string? name = null)
        : this(new SessionSource(zab), path, parties, name)
    {
    }

    /// <summary>Creates a party that outlasts sessions, as <see cref="ZabSessions"/> describes.</summary>
    /// <remarks>Pass a <see cref="ZabSessions"/>, or a host's <c>IZabClientProvider.GetAsync</c>.</remarks>
    /// <inheritdoc cref="ZabDoubleBarrier(ZabClient, string, int, string?)"/>
    [OverloadResolutionPriority(-1)]
    public ZabDoubleBarrier(
        Func<CancellationToken, ValueTask<ZabClient>> clients, string path, int parties, string? name = null)
        : this(new SessionSource(clients), path, parties, name)
    {
    }

    private ZabDoubleBarrier(SessionSource source, string path, int parties, string? name)
    {
        _source = source;
        ArgumentOutOfRangeException.ThrowIfLessThan(parties, 1);
        if (name is not null) Paths.CheckName(name);
        _path = Paths.Check(path);
        _parties = parties;
        // The kind in a node's name ends at the first dash.
        _kind = name?.Replace("%", "%25", StringComparison.Ordinal).Replace("-", "%2D", StringComparison.Ordinal)
            ?? Guid.NewGuid().ToString("N");
    }

    /// <summary>Waits until all parties have entered.</summary>
    /// <param name="cancellation">
    /// Withdraws this party. If all parties had already entered, the call returns normally. While disconnected that
    /// cannot be determined, so the call waits for a reconnect or the end of the session.
    /// </param>
    /// <remarks>
    /// Continues after a connection loss. Once the barrier has opened, a party passes while a counted one still works.
    /// Later, only a party passes that was counted and has not left: the same object, or one with its name.
    /// </remarks>
    /// <exception cref="InvalidOperationException">
    /// This object is entering or has entered, or the computation at this path has ended.
    /// </exception>
    /// <exception cref="NoNodeException">The party's znode was deleted while it waited; it is not counted.</exception>
    /// <exception cref="OperationCanceledException">The party has withdrawn, and is not counted.</exception>
    /// <exception cref="SessionExpiredException">
    /// The session has ended; if this party was counted, it counts as done.
    /// </exception>
    /// <exception cref="NoAuthException">The ACLs do not allow this client to take part.</exception>
    public async Task EnterAsync(CancellationToken cancellation = default)
    {
        cancellation.ThrowIfCancellationRequested();
        var zab = await _source.WaitAsync(Task.FromResult, cancellation).ConfigureAwait(false);
        if (_source.Renews && Volatile.Read(ref _round) is { HasExpired: true } expired) TryEnd(expired);
        var round = new BarrierRound(zab, _path, _parties);
        if (Interlocked.CompareExchange(ref _round, round, null) is not null)
        {
            throw new InvalidOperationException(
                "This party has entered the barrier already. Create a ZabDoubleBarrier object for each party.");
        }
        try
        {
            await round.EnterAsync(_kind, cancellation).ConfigureAwait(false);
        }
        catch
        {
            TryEnd(round);
            throw;
        }
    }

    /// <summary>Marks this party as done, and waits until all parties are.</summary>
    /// <param name="cancellation">Cancels the wait; this party stays done.</param>
    /// <remarks>Continues after a connection loss.</remarks>
    /// <exception cref="InvalidOperationException">This object has not entered.</exception>
    /// <exception cref="SessionExpiredException">The session has ended; this party counts as done.</exception>
    /// <exception cref="NoAuthException">The ACLs do not allow this client to take part.</exception>
    public async Task LeaveAsync(CancellationToken cancellation = default)
    {
        var round = Volatile.Read(ref _round);
        if (round?.HasJoined != true || !TryEnd(round))
            throw new InvalidOperationException("This party has not entered the barrier.");
        await round.LeaveAsync(cancellation).ConfigureAwait(false);
    }

    private bool TryEnd(BarrierRound round) => Interlocked.CompareExchange(ref _round, null, round) == round;
}
