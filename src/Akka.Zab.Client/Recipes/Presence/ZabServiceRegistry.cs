using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Text.Json;

namespace Akka.Zab.Client.Recipes;

/// <summary>A service registry. An instance is listed until the session that registered it ends.</summary>
public sealed class ZabServiceRegistry
{
    private const int MaxLoggedEntries = 100;

    private readonly SessionSource _source;
    private readonly string _path;
    private readonly TimeProvider _time;
    private readonly ConcurrentDictionary<string, bool> _ignored = [];

    /// <summary>Creates a registry that ends with one session.</summary>
    /// <param name="zab">The client.</param>
    /// <param name="path">A znode used only by this registry, such as <c>/services</c>; created if missing.</param>
    /// <param name="time">The clock; null for the system clock.</param>
    /// <exception cref="ArgumentException">The path is not absolute, or is the root.</exception>
    public ZabServiceRegistry(ZabClient zab, string path, TimeProvider? time = null)
        : this(new SessionSource(zab), path, time)
    {
    }

    /// <summary>Creates a registry that outlasts sessions, as <see cref="ZabSessions"/> describes.</summary>
    /// <remarks>Pass a <see cref="ZabSessions"/>, or a host's <c>IZabClientProvider.GetAsync</c>.</remarks>
    /// <inheritdoc cref="ZabServiceRegistry(ZabClient, string, TimeProvider?)"/>
    [OverloadResolutionPriority(-1)]
    public ZabServiceRegistry(
        Func<CancellationToken, ValueTask<ZabClient>> clients, string path, TimeProvider? time = null)
        : this(new SessionSource(clients), path, time)
    {
    }

    private ZabServiceRegistry(SessionSource source, string path, TimeProvider? time)
    {
        _source = source;
        _path = Paths.Check(path);
        _time = time ?? TimeProvider.System;
    }

    /// <summary>Registers an instance. Dispose the result to deregister it.</summary>
    /// <param name="service">The service: one component of a path.</param>
    /// <param name="instance">The instance.</param>
    /// <param name="health">
    /// A health check that is called periodically; null if the instance is always healthy. A check that has not
    /// returned after two intervals, and at least 3 s, is cancelled and counts as unhealthy.
    /// </param>
    /// <param name="interval">The interval between health checks. Default 5 s.</param>
    /// <param name="cancellation">Cancels the operation.</param>
    /// <remarks>
    /// <para>
    /// After a connection loss, checks whether the registration succeeded.
    /// </para>
    /// <para>
    /// A health check that throws counts as unhealthy. Each one that still hangs doubles the time until the next.
    /// </para>
    /// </remarks>
    /// <exception cref="NodeExistsException">
    /// The id is taken. Wait until that instance's session ends, or choose another id.
    /// </exception>
    /// <exception cref="ConnectionLossException">
    /// The connection was lost, and the ACLs do not allow this client to check whether it is registered.
    /// </exception>
    /// <exception cref="SessionExpiredException">The session has ended; the instance is not registered.</exception>
    /// <exception cref="NoAuthException">The ACLs do not allow this client to register.</exception>
    /// <exception cref="ArgumentException">
    /// The service or the id of the instance cannot be a component of a path.
    /// </exception>
    public async Task<ServiceRegistration> RegisterAsync(
        string service, ServiceInstance instance, Func<CancellationToken, Task<bool>>? health = null,
        TimeSpan? interval = null, CancellationToken cancellation = default)
    {
        ArgumentNullException.ThrowIfNull(instance);
        if (health is not null && interval is { } every && every != Timeout.InfiniteTimeSpan)
        {
            ArgumentOutOfRangeException.ThrowIfLessThan(every, TimeSpan.FromMilliseconds(1), nameof(interval));
            ArgumentOutOfRangeException.ThrowIfGreaterThan(every, TimeSpan.FromMilliseconds(uint.MaxValue - 1L), nameof(interval));
        }
        var group = Group(service);
        instance = instance.Copy();
        var check = health is null
            ? null
            : new InstanceHealth(health, interval ?? TimeSpan.FromSeconds(5), _time, _source.Warn);
        if (check is not null)
        {
            var healthy = await check.CheckAsync(cancellation).ConfigureAwait(false);
            instance = instance with { Healthy = healthy };
        }
        var membership = await group.JoinAsync(instance.Id, Write(instance), cancellation).ConfigureAwait(false);
        return new ServiceRegistration(
            (data, cancelled) => group.UpdateAsync(membership, data, cancelled), membership, membership.Lost, instance,
            check, membership.Client.Session.Ended.Task);
    }

    /// <summary>The instances of a service, in ordinal order of their ids.</summary>
    /// <remarks>
    /// An entry that was written by hand needs only an absolute address. An invalid or unreadable one is logged and
    /// left out. So is an entry of Curator's service discovery, whose address lacks the scheme and the port.
    /// </remarks>
    /// <param name="service">The service.</param>
    /// <param name="cancellation">Cancels the wait.</param>
    /// <exception cref="SessionExpiredException">The session has ended.</exception>
    /// <exception cref="NoAuthException">The ACLs do not allow this client to read any instance.</exception>
    public async Task<IReadOnlyList<ServiceInstance>> GetInstancesAsync(
        string service, CancellationToken cancellation = default) =>
        [.. (await Group(service).GetMembersAsync(cancellation).ConfigureAwait(false))
            .Select(member => Read(service, member)).OfType<ServiceInstance>()];

    /// <summary>
    /// Yields the current instances of a service, then a new list whenever one is added, removed or updated.
    /// </summary>
    /// <param name="service">The service.</param>
    /// <param name="cancellation">Ends the operation.</param>
    /// <exception cref="SessionExpiredException">The session has ended.</exception>
    /// <exception cref="NoAuthException">The ACLs do not allow this client to read any instance.</exception>
    public async IAsyncEnumerable<IReadOnlyList<ServiceInstance>> WatchAsync(
        string service, [EnumeratorCancellation] CancellationToken cancellation = default)
    {
        // An unchanged member is the same object in each list, so it is parsed once.
        var parsed = new ConditionalWeakTable<GroupMember, ServiceInstance?>();
        await foreach (var members in Group(service).WatchAsync(cancellation).ConfigureAwait(false))
        {
            yield return [.. members.Select(member => parsed.GetValue(member, added => Read(service, added)))
                .OfType<ServiceInstance>()];
        }
    }

    /// <summary>An instance that is listed with every session, not only with this registry's.</summary>
    /// <exception cref="ArgumentException">
    /// The registry's path is none, or the service or the id of the instance cannot be a component of one.
    /// </exception>
    internal static ZabPresence Presence(
        Func<CancellationToken, ValueTask<ZabClient>> clients, string registry, string service,
        ServiceInstance instance, TimeProvider? time = null) =>
        new(clients, PathOf(Paths.Check(registry), service, instance.Id), Write(instance), time);

    internal static byte[] Write(ServiceInstance instance) =>
        JsonSerializer.SerializeToUtf8Bytes(instance, ServiceInstanceJson.Default.ServiceInstance);

    private static string PathOf(string registry, string service, string id) =>
        Paths.Child(Paths.Child(registry, Paths.CheckName(service)), Paths.CheckName(id));

    private ZabGroup Group(string service) =>
        new(_source, Paths.Child(_path, service)) { OnUnreadable = name => Ignore(service, name) };

    private ServiceInstance? Read(string service, GroupMember member)
    {
        var instance = Parse(member.Name, member.Data);
        if (instance is null) Ignore(service, member.Name);
        return instance;
    }

    private void Ignore(string service, string name)
    {
        // Lookups are frequent, so each entry is logged once.
        var entry = PathOf(_path, service, name);
        if (_ignored.Count < MaxLoggedEntries && _ignored.TryAdd(entry, true))
            _source.Warn($"{entry} is ignored: it is unreadable, or is not JSON with an address like http://host:80.");
    }

    /// <summary>Parses an instance's znode, whose name is the default id; null if it is not an instance.</summary>
    internal static ServiceInstance? Parse(string name, byte[]? data)
    {
        StoredInstance? stored;
        try
        {
            stored = JsonSerializer.Deserialize(ZnodeText.Json(data), ServiceInstanceJson.Default.StoredInstance);
        }
        catch (JsonException)
        {
            return null;
        }
        if (stored?.Address is null || !stored.HasWholeAddress || !double.IsFinite(stored.Weight ?? 1)) return null;
        return new ServiceInstance(stored.Id ?? name, stored.Address)
        {
            Weight = stored.Weight ?? 1,
            Metadata = (stored.Metadata ?? []).Where(static entry => entry.Value is not null).ToDictionary()!,
            Healthy = stored.Healthy ?? true,
        };
    }
}

/// <summary>The registration of a service instance.</summary>
public sealed class ServiceRegistration : IAsyncDisposable
{
    private readonly Func<byte[], CancellationToken, Task> _say;
    private readonly IAsyncDisposable _listed;
    private readonly CancellationTokenSource _stop = new();
    private readonly Task? _ended;
    private readonly SemaphoreSlim _one = new(1);
    private readonly bool _isChecked;
    private readonly Task _checking;
    private volatile ServiceInstance _said;
    private int _disposed;

    /// <param name="say">Changes the data that the list has of it.</param>
    /// <param name="listed">Disposed of, it is off the list.</param>
    /// <param name="lost">Cancelled when it may be off the list.</param>
    /// <param name="instance">What the list has of it.</param>
    /// <param name="health">Asked again and again whether it can serve; null if it always can.</param>
    /// <param name="ended">Ends the health checks. A lost registration may still be listed, so it needs them.</param>
    internal ServiceRegistration(
        Func<byte[], CancellationToken, Task> say, IAsyncDisposable listed, CancellationToken lost,
        ServiceInstance instance, InstanceHealth? health, Task? ended = null)
    {
        _say = say;
        _listed = listed;
        Lost = lost;
        _said = instance.Copy();
        _ended = ended;
        _isChecked = health is not null;
        _checking = health is null ? Task.CompletedTask : CheckAsync(health);
    }

    /// <summary>
    /// Cancelled like <see cref="Hold.Lost"/>. If the session survives, the instance stays listed and its health is
    /// checked until you dispose it.
    /// </summary>
    public CancellationToken Lost { get; }

    /// <summary>Updates the registered instance.</summary>
    /// <param name="instance">
    /// The instance, with the same id. If a health check was given, its result overrides the instance's health.
    /// </param>
    /// <param name="cancellation">Cancels the wait; the update may still be applied.</param>
    /// <exception cref="NoNodeException">
    /// The instance is no longer registered. A later instance with the same id is not affected.
    /// </exception>
    /// <exception cref="ConnectionLossException">The update may have been applied; it is safe to retry.</exception>
    /// <exception cref="SessionExpiredException">The session has ended, and with it the registration.</exception>
    public Task UpdateAsync(ServiceInstance instance, CancellationToken cancellation = default)
    {
        ArgumentNullException.ThrowIfNull(instance);
        var copy = instance.Copy();
        return SayAsync(said => _isChecked ? copy with { Healthy = said.Healthy } : copy, cancellation);
    }

    /// <summary>Deregisters the instance.</summary>
    /// <remarks>
    /// While disconnected, waits for a reconnect or for the end of the session, which also deregisters it.
    /// </remarks>
    /// <exception cref="NoAuthException">
    /// The ACLs do not allow this client to delete the znode; the instance stays registered until the session ends.
    /// </exception>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _disposed, 1) != 0) return;
        await _stop.CancelAsync().ConfigureAwait(false);
        await _checking.ConfigureAwait(false);
        await _listed.DisposeAsync().ConfigureAwait(false);
        _stop.Dispose();
    }

    // One after the other: else what the one says would be taken back by what the other has not heard of.
    private async Task SayAsync(Func<ServiceInstance, ServiceInstance> change, CancellationToken cancellation)
    {
        await _one.WaitAsync(cancellation).ConfigureAwait(false);
        try
        {
            var instance = change(_said);
            await _say(ZabServiceRegistry.Write(instance), cancellation).ConfigureAwait(false);
            _said = instance;
        }
        finally
        {
            _one.Release();
        }
    }

    private async Task CheckAsync(InstanceHealth health)
    {
        var hasFailed = false;
        try
        {
            using var timer = health.CreateTimer();
            for (Task? tick = null; ;)
            {
                tick ??= timer.WaitForNextTickAsync(_stop.Token).AsTask();
                await health.WaitAsync(tick).ConfigureAwait(false);
                if (_ended?.IsCompleted == true) return;
                if (tick.IsCompleted) tick = null;
                else if (_said.Healthy && !hasFailed) continue;
                var healthy = await health.CheckAsync(_stop.Token).ConfigureAwait(false);
                // A write that failed may have been applied, so the next result is written even if it is unchanged.
                if (healthy == _said.Healthy && !hasFailed) continue;
                try
                {
                    await SayAsync(said => said with { Healthy = healthy }, _stop.Token).ConfigureAwait(false);
                    hasFailed = false;
                }
                catch (Exception e) when (e is ObjectDisposedException || (e is NoNodeException && IsLost()))
                {
                    return;
                }
                catch (Exception e) when (e is not OperationCanceledException || !_stop.IsCancellationRequested)
                {
                    if (!hasFailed) health.Warn($"The health of instance {_said.Id} is not updated yet: {e.Message}");
                    hasFailed = true;
                }
            }
        }
        catch (OperationCanceledException)
        {
            // The instance is being deregistered.
        }
        catch (ArgumentOutOfRangeException)
        {
            health.Warn($"The health of instance {_said.Id} is no longer checked: its interval is out of range.");
        }

        bool IsLost() => Lost.IsCancellationRequested;
    }
}
