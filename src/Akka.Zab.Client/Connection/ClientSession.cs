using System.Collections.Concurrent;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Client;

/// <summary>The state of a session, which its <see cref="SessionMachine"/>, its client and its recipes share.</summary>
internal sealed class ClientSession
{
    private readonly List<Action<ConnectionState>> _states = [];
    private readonly ConcurrentDictionary<Type, object> _shared = new(concurrencyLevel: 1, capacity: 7);
    private volatile ConnectionState _state = ConnectionState.Disconnected;
    private long _lastZxid;
    private long _stateSince;
    private volatile bool _wasDisconnected;

    public ClientSession(TimeProvider time) =>
        (Time, Lease, Hub) = (time is BootClock ? TimeProvider.System : time, new(time), new(this));

    /// <summary>Guards the state and the <see cref="Hub"/>, so that a new listener misses no change.</summary>
    public Lock Lock { get; } = new();

    public WatchHub Hub { get; }

    /// <summary>The clock for the waits of recipes, which like .NET's timers need not count sleep.</summary>
    public TimeProvider Time { get; }

    /// <summary>The state of the connection, as last told.</summary>
    public ConnectionState State => _state;

    /// <summary>True once the session has expired or was closed.</summary>
    public bool IsOver => State is ConnectionState.Expired or ConnectionState.Closed;

    /// <summary>The time since <see cref="State"/> last changed.</summary>
    public TimeSpan TimeInState => Time.GetElapsedTime(Volatile.Read(ref _stateSince));

    /// <summary>The highest zxid that the client has seen: whatever it asks for later has a higher one.</summary>
    public long LastZxid
    {
        get => Volatile.Read(ref _lastZxid);
        set => Volatile.Write(ref _lastZxid, value);
    }

    /// <summary>Writes to the log of the client's actor system or host, from any thread.</summary>
    public Action<string>? LogWarning { get; set; }

    /// <summary>The id of the session that was opened last.</summary>
    public long Id { get; set; }

    /// <summary>The server's request limit at the last <see cref="WhoAmI"/>, in bytes; 0 if it is unknown.</summary>
    public int RequestLimit { get; set; }

    /// <summary>The connection's credentials at the last <see cref="WhoAmI"/>.</summary>
    public AddAuth[] Credentials { get; set; } = [];

    /// <summary>The time for which the session certainly lives.</summary>
    public SessionLease Lease { get; }

    /// <summary>What a long outage does to the session. Every listener counts as a recipe that uses it.</summary>
    public OutagePolicy Outage { get; } = new();

    /// <summary>Why the connection or session has ended; null while connected, or if the servers ended it.</summary>
    public string? Reason { get; private set; }

    /// <summary>Completes with null at the first connection, or with the reason why there will be none.</summary>
    public TaskCompletionSource<ErrorReply?> FirstConnection { get; } =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Completes when the session is over and all calls have ended.</summary>
    public TaskCompletionSource Ended { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Returns the session's only instance of a type, which lives as long as this object.</summary>
    /// <param name="create">Creates it. If first calls race, all results but one are dropped.</param>
    public T Shared<T>(Func<ClientSession, T> create) where T : class =>
        (T)(_shared.TryGetValue(typeof(T), out var found) ? found : _shared.GetOrAdd(typeof(T), create(this)));

    public T Shared<T>() where T : class, new() => Shared(static _ => new T());

    /// <summary>
    /// Lets the cleanup of an ended attempt continue. If an outage may have ended it, the next attempts wait for the
    /// cleanup, or they would take its node for a holder. The connection can be back before the cleanup starts.
    /// </summary>
    public void CleanUp(Task cleanup)
    {
        if (State == ConnectionState.Disconnected || (_wasDisconnected && TimeInState < Lease.SessionTimeout))
            Outage.Defer(cleanup);
        else cleanup.Forget();
    }

    /// <summary>Calls <paramref name="told"/> with the present state and with every one that follows.</summary>
    /// <param name="told">Must be quick, and must not call the session or its hub.</param>
    /// <returns>What ends it.</returns>
    public IDisposable OnState(Action<ConnectionState> told)
    {
        lock (Lock)
        {
            _states.Add(told);
            told(State);
        }
        return new StateSubscription(this, told);
    }

    /// <summary>
    /// Lets the events so far reach every mailbox that has room, and the tokens of lost holds, so that they precede
    /// the next reply. Only the session's thread calls this.
    /// </summary>
    public void Flush()
    {
        Lease.Losses.Wait();
        Hub.FlushOutboxes();
    }

    /// <summary>Enters a state. If the session ends, its holds are lost first.</summary>
    public void Changed(ConnectionState state, string? reason = null)
    {
        if (state is ConnectionState.Expired or ConnectionState.Closed) Lease.End();
        else Lease.Losses.Wait();
        lock (Lock)
        {
            Reason = reason;
            Volatile.Write(ref _stateSince, Time.GetTimestamp());
            _wasDisconnected |= state == ConnectionState.Disconnected;
            _state = state;
            Hub.Changed(state, _states);
        }
    }

    private sealed class StateSubscription(ClientSession session, Action<ConnectionState> told) : IDisposable
    {
        public void Dispose()
        {
            lock (session.Lock) session._states.Remove(told);
        }
    }
}
