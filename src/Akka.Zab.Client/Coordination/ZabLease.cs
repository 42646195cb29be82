using System.Text;
using Akka.Actor;
using Akka.Coordination;
using Akka.Event;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Client.Coordination;

/// <summary>
/// An Akka.Coordination lease stored in the ensemble, for the split-brain resolver's lease-majority, the cluster
/// singleton and sharding. Configuration:
/// <code>
/// my-lease {
///   lease-class = "Akka.Zab.Client.Coordination.ZabLease, Akka.Zab.Client"
///   servers = []           # addresses of actor systems; empty for what akka.zab.client says
///   connect-string = ""    # or, over ZooKeeper's protocol: host:port,host:port/chroot
///   path = "/leases"       # the znode that the leases are in
///   session-timeout = 10s  # when its owner dies, the lease is free after this; unless given, that of akka.zab.client
/// }
/// </code>
/// </summary>
/// <remarks>
/// The lease is an ephemeral znode whose data is the owner's name. <see cref="CheckLease"/> returns true only while the
/// lease is certainly held. It returns false once the session has ended, the leader has answered no request sent within
/// the last half of the session timeout, or the znode has been deleted. A process that was paused for longer sees false
/// as soon as it resumes. A restarted owner takes over the lease of its previous run, so two running processes must
/// never use the same owner name. Neither <see cref="CheckLease"/> nor the lease-lost callback needs the thread pool.
/// <para>
/// All leases of an actor system that use the same servers share one session, which is closed with the actor system.
/// <c>heartbeat-timeout</c> and <c>heartbeat-interval</c> have no effect, because the session has its own heartbeat.
/// Session timeouts of at least three server ticks are safe.
/// </para>
/// </remarks>
public sealed class ZabLease : Lease
{
    private readonly ZabSessions _sessions;
    private readonly ILoggingAdapter _log;
    private readonly SemaphoreSlim _one = new(1);
    private readonly string _folder;
    private readonly string _path;
    private volatile LeaseHold? _hold;
    private Action<Exception?>? _lost;

    /// <summary>
    /// Called by Akka.NET. Connects and checks right away that a lease can be created, so that problems are logged
    /// before the lease is needed.
    /// </summary>
    /// <param name="settings">The lease settings.</param>
    /// <param name="system">The actor system.</param>
    /// <exception cref="ArgumentException"><c>path</c> is not absolute, or is the root.</exception>
    public ZabLease(LeaseSettings settings, ExtendedActorSystem system) : this(
        settings ?? throw new ArgumentNullException(nameof(settings)),
        SharedClients.Get(system).SessionsOf(settings.LeaseConfig), Logging.GetLogger(system, typeof(ZabLease))) =>
        TryAsync(_folder).Forget();

    internal ZabLease(LeaseSettings settings, ZabSessions sessions, ILoggingAdapter log) : base(settings)
    {
        (_sessions, _log) = (sessions, log);
        _folder = Paths.Check(settings.LeaseConfig.GetString("path", "/leases"));
        // A name may be an address or have slashes in it.
        _path = Paths.Child(_folder, Uri.EscapeDataString(settings.LeaseName));
    }

    /// <inheritdoc/>
    public override bool CheckLease() => _hold?.IsHeld == true;

    /// <inheritdoc/>
    /// <exception cref="LeaseTimeoutException">
    /// No response within <c>lease-operation-timeout</c>. A lease that is acquired later is released.
    /// </exception>
    /// <exception cref="LeaseException">
    /// The servers rejected the request, or the session has ended; the next call uses a new session.
    /// </exception>
    public override Task<bool> Acquire() => AcquireAsync(null);

    /// <inheritdoc/>
    /// <exception cref="LeaseTimeoutException">
    /// No response within <c>lease-operation-timeout</c>. A lease that is acquired later is released.
    /// </exception>
    /// <exception cref="LeaseException">
    /// The servers rejected the request, or the session has ended; the next call uses a new session.
    /// </exception>
    public override Task<bool> Acquire(Action<Exception?> leaseLostCallback) => AcquireAsync(leaseLostCallback);

    /// <inheritdoc/>
    /// <exception cref="LeaseTimeoutException">
    /// No response within <c>lease-operation-timeout</c>. The lease no longer counts as held, and the release continues
    /// in the background.
    /// </exception>
    /// <exception cref="LeaseException">
    /// The servers rejected the request. The lease no longer counts as held, and becomes free when the session ends.
    /// </exception>
    public override async Task<bool> Release()
    {
        // Not held any more as far as this owner is concerned, whenever the ensemble learns it.
        if (Interlocked.Exchange(ref _hold, null) is not { } hold) return true;
        var releasing = ReleaseInTurnAsync(hold);
        releasing.Forget();
        try
        {
            await releasing.WaitAsync(Settings.TimeoutSettings.OperationTimeout).ConfigureAwait(false);
            return true;
        }
        catch (TimeoutException e)
        {
            throw new LeaseTimeoutException($"Lease {Settings.LeaseName} could not be released in time.", e);
        }
        catch (ZabException e)
        {
            throw new LeaseException($"Lease {Settings.LeaseName} could not be released: {e.Message}", e);
        }
    }

    private async Task<bool> AcquireAsync(Action<Exception?>? lost)
    {
        var attempt = new Attempt();
        var acquiring = TakeAsync(lost, attempt);
        acquiring.Forget();
        try
        {
            return await acquiring.WaitAsync(Settings.TimeoutSettings.OperationTimeout).ConfigureAwait(false);
        }
        catch (TimeoutException e) when (attempt.GiveUp())
        {
            throw new LeaseTimeoutException($"Lease {Settings.LeaseName} could not be acquired in time.", e);
        }
        catch (TimeoutException)
        {
            // It came at the last moment.
            return await acquiring.ConfigureAwait(false);
        }
        catch (Exception e) when (e is ZabException or ArgumentException or ObjectDisposedException)
        {
            throw new LeaseException($"Lease {Settings.LeaseName} could not be acquired: {e.Message}", e);
        }
    }

    private async Task<bool> TakeAsync(Action<Exception?>? lost, Attempt attempt)
    {
        await _one.WaitAsync().ConfigureAwait(false);
        try
        {
            if (attempt.IsGivenUp) return false;
            _lost = lost ?? _lost;
            if (CheckLease()) return attempt.Succeed();
            // What was lost may still be there, if nobody but the clock has taken it away.
            await ReleaseAsync(Interlocked.Exchange(ref _hold, null)).ConfigureAwait(false);
            var zab = await _sessions.GetAsync().ConfigureAwait(false);
            if (await TakeNameAsync(zab, attempt).ConfigureAwait(false) is not { } created) return false;
            // Akka's singleton manager ignores a loss that is reported before the result, and would run without the lease.
            await NameHold.ConfirmAsync(zab, _path, created, CancellationToken.None).ConfigureAwait(false);
            var hold = new LeaseHold(zab, _path, created);
            if (!attempt.Succeed())
            {
                // Nobody knows that it is held.
                await ReleaseAsync(hold).ConfigureAwait(false);
                return false;
            }
            _hold = hold;
            hold.Lost.Register(OnLost, hold);
            return true;
        }
        finally
        {
            _one.Release();
        }
    }

    private async Task ReleaseInTurnAsync(LeaseHold hold)
    {
        await _one.WaitAsync().ConfigureAwait(false);
        try
        {
            await hold.DisposeAsync().ConfigureAwait(false);
        }
        finally
        {
            _one.Release();
        }
    }

    private static Task ReleaseAsync(LeaseHold? hold) => hold?.DisposeAsync().AsTask() ?? Task.CompletedTask;

    private void OnLost(object? hold)
    {
        if (ReferenceEquals(_hold, hold)) _lost?.Invoke(null);
    }

    /// <summary>Creates the znode and returns its zxid; null if another owner has it, or the caller has stopped waiting.</summary>
    private async Task<long?> TakeNameAsync(ZabClient zab, Attempt attempt)
    {
        var owner = Encoding.UTF8.GetBytes(Settings.OwnerName);
        while (!attempt.IsGivenUp)
        {
            try
            {
                return await NameHold.CreateAsync(zab, _path, owner, default, MissingParents.Create).ConfigureAwait(false);
            }
            catch (NodeExistsException)
            {
                var reply = await zab.Unordered.CallAsync(new GetData(_path), default).ConfigureAwait(false);
                if (reply is ErrorReply { Error: ZabError.NoNode }) continue;
                var there = ZabClient.Expect<DataReply>(reply, _path);
                if (there.Stat.EphemeralOwner == zab.SessionId) return there.Stat.CreatedZxid;
                if (!there.Data.AsSpan().SequenceEqual(owner)) return null;
                // It is from an earlier session of this owner, which the servers have not expired yet.
                await LeaseHold.TryDeleteAsync(zab, _path, there.Stat.CreatedZxid).ConfigureAwait(false);
            }
        }
        return null;
    }

    private async Task TryAsync(string folder)
    {
        try
        {
            var zab = await _sessions.GetAsync().ConfigureAwait(false);
            await zab.CreatePathAsync(folder).ConfigureAwait(false);
            var trial = await zab.CreateAsync($"{folder}/trial-", null, CreateMode.EphemeralSequential)
                .ConfigureAwait(false);
            await zab.DeleteAsync(trial.Path).ConfigureAwait(false);
        }
        catch (ObjectDisposedException)
        {
            // The actor system has ended.
        }
        catch (Exception e) when (e is ZabException or ArgumentException or Configuration.ConfigurationException)
        {
            _log.Warning("Lease {0} cannot be used: {1}", Settings.LeaseName, e.Message);
        }
    }

    /// <summary>Whoever asks for the lease waits only so long; who comes first, the answer or the end of it?</summary>
    private sealed class Attempt
    {
        private const int Succeeded = 1, GivenUp = 2;
        private int _state;

        public bool IsGivenUp => Volatile.Read(ref _state) == GivenUp;

        public bool Succeed() => Interlocked.CompareExchange(ref _state, Succeeded, 0) != GivenUp;

        public bool GiveUp() => Interlocked.CompareExchange(ref _state, GivenUp, 0) != Succeeded;
    }
}
