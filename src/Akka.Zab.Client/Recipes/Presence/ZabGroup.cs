using System.Runtime.CompilerServices;
using Akka.Zab.Client.Diagnostics;

namespace Akka.Zab.Client.Recipes;

/// <summary>A member of a group.</summary>
/// <param name="Name">Its name, unique in the group.</param>
/// <param name="Data">The member's data. Successive lists of a watch share the array, so do not change it.</param>
/// <param name="FencingToken">Larger than that of every earlier member of the name.</param>
public sealed record GroupMember(string Name, byte[] Data, long FencingToken);

/// <summary>Group membership: a client that joins is a member until it leaves or its session ends.</summary>
public sealed class ZabGroup
{
    private readonly SessionSource _source;
    private readonly string _path;

    /// <summary>Creates a group that ends with one session.</summary>
    /// <param name="zab">The client.</param>
    /// <param name="path">
    /// A znode used only by this group; created if missing, and deleted some time after its last use.
    /// </param>
    /// <exception cref="ArgumentException">The path is not absolute, or is the root.</exception>
    public ZabGroup(ZabClient zab, string path)
        : this(new SessionSource(zab), path)
    {
    }

    /// <summary>Creates a group that outlasts sessions, as <see cref="ZabSessions"/> describes.</summary>
    /// <remarks>Pass a <see cref="ZabSessions"/>, or a host's <c>IZabClientProvider.GetAsync</c>.</remarks>
    /// <inheritdoc cref="ZabGroup(ZabClient, string)"/>
    [OverloadResolutionPriority(-1)]
    public ZabGroup(Func<CancellationToken, ValueTask<ZabClient>> clients, string path)
        : this(new SessionSource(clients), path)
    {
    }

    internal ZabGroup(SessionSource source, string path)
    {
        _source = source;
        _path = Paths.Check(path);
    }

    /// <summary>Receives the names of unreadable members, which are left out unless no other is readable.</summary>
    internal Action<string>? OnUnreadable { get; init; }

    /// <summary>Joins the group. Dispose the result to leave.</summary>
    /// <param name="name">The member's name: one component of a path.</param>
    /// <param name="data">The member's data; null for none.</param>
    /// <param name="cancellation">Cancels the wait; a membership that was created meanwhile is removed.</param>
    /// <remarks>
    /// After a connection loss, checks whether the join succeeded. The membership does not return after an expiry, and
    /// a restarted process finds its name taken until its previous session expires. To list a live process, use a
    /// <see cref="ZabPresence"/> below the group's path, which handles both.
    /// </remarks>
    /// <exception cref="NodeExistsException">
    /// The name is taken. Wait until that member leaves, or choose another name.
    /// </exception>
    /// <exception cref="ConnectionLossException">
    /// The connection was lost, and the ACLs do not allow this client to check whether it has joined.
    /// </exception>
    /// <exception cref="SessionExpiredException">The session has ended; this client is not a member.</exception>
    /// <exception cref="NoAuthException">The ACLs do not allow this client to join.</exception>
    /// <exception cref="ArgumentException">The name is not one component of a path.</exception>
    public Task<Hold> JoinAsync(string name, byte[]? data = null, CancellationToken cancellation = default) =>
        JoinAtAsync(Paths.Child(_path, Paths.CheckName(name)), data ?? [], cancellation);

    /// <summary>Updates a member's data. Calls that overlap take effect in their order.</summary>
    /// <param name="membership">The hold returned by <see cref="JoinAsync"/>.</param>
    /// <param name="data">The new data.</param>
    /// <param name="cancellation">Cancels the wait; the update may still be applied.</param>
    /// <exception cref="NoNodeException">
    /// The membership has ended. A later member with the same name is not affected.
    /// </exception>
    /// <exception cref="ConnectionLossException">The update may have been applied; it is safe to retry.</exception>
    /// <exception cref="SessionExpiredException">The session has ended, and with it the membership.</exception>
    public Task UpdateAsync(Hold membership, byte[] data, CancellationToken cancellation = default)
    {
        ArgumentNullException.ThrowIfNull(membership);
        return UpdateInTurnAsync(_source.Only ?? membership.Client, membership, MessageCopy.Of(data), cancellation);
    }

    /// <summary>The members, in ordinal order of their names.</summary>
    /// <param name="cancellation">Cancels the wait.</param>
    /// <exception cref="SessionExpiredException">The session has ended.</exception>
    /// <exception cref="NoAuthException">The ACLs do not allow this client to read the znode.</exception>
    public Task<IReadOnlyList<GroupMember>> GetMembersAsync(CancellationToken cancellation = default) =>
        _source.RunAsync(zab => ListAsync(zab, cancellation), cancellation);

    /// <summary>
    /// Yields the current members, then a new list whenever a member joins, leaves or updates its data.
    /// </summary>
    /// <remarks>Each new session yields the members again.</remarks>
    /// <param name="cancellation">Ends the operation.</param>
    /// <exception cref="SessionExpiredException">The session has ended.</exception>
    /// <exception cref="NoAuthException">The ACLs do not allow this client to read the znode.</exception>
    public IAsyncEnumerable<IReadOnlyList<GroupMember>> WatchAsync(CancellationToken cancellation = default) =>
        _source.Only is { } zab ? FollowAsync(zab, cancellation) : _source.WatchAsync(FollowAsync, cancellation);

    private async Task<Hold> JoinAtAsync(string member, byte[] data, CancellationToken cancellation)
    {
        var zab = await _source.GetAsync(cancellation).ConfigureAwait(false);
        var hold = await MeasuredHold.WaitAsync(
            zab, "group", _path, this, (_, token) => NameHold.TakeAsync(zab, member, data, token), cancellation)
            .ConfigureAwait(false);
        return hold.KeepThroughOutages();
    }

    // An update can take several requests, as it does on Apache ZooKeeper, so a later one could overtake it.
    private static async Task UpdateInTurnAsync(
        ZabClient zab, Hold membership, byte[] data, CancellationToken cancellationToken)
    {
        using var turn = await PathTurn.TakeAsync(zab, membership.Path, cancellationToken).ConfigureAwait(false);
        await new OwnedZnode(zab, membership.Path, membership.FencingToken).SetDataAsync(data, cancellationToken)
            .ConfigureAwait(false);
    }

    private async Task<IReadOnlyList<GroupMember>> ListAsync(ZabClient zab, CancellationToken cancellation)
    {
        var list = await zab.Unordered.CallAsync(new GetChildren(_path), cancellation).ConfigureAwait(false);
        if (list is ErrorReply { Error: ZabError.NoNode }) return [];
        var names = ZabClient.Expect<ChildrenReply>(list, _path).Names;
        var replies = await ReadAsync(zab, names, isAll: true, cancellation).ConfigureAwait(false);
        return [.. names.Zip(replies, static (name, data) => data is null ? null : Member(name, data))
            .OfType<GroupMember>()];
    }

    private async IAsyncEnumerable<IReadOnlyList<GroupMember>> FollowAsync(
        ZabClient zab, [EnumeratorCancellation] CancellationToken cancellation)
    {
        using var children = new ChildWatch(zab.Persistent, _path);
        using var recheck = new Recheck(zab, () =>
        {
            children.Invalidate();
            children.Listener.Wake();
        });
        var members = new SortedDictionary<string, (GroupMember Member, long ModifiedZxid)>(StringComparer.Ordinal);
        for (var isFirst = true; ; isFirst = false)
        {
            var hasChanged = isFirst;
            var changed = await children.ReadAsync(cancellation).ConfigureAwait(false);
            foreach (var name in changed)
                if (!children.Names.Contains(name)) hasChanged |= members.Remove(name);
            var present = changed.Where(children.Names.Contains).ToList();
            var replies = await ReadAsync(zab.Persistent, present, isFirst, cancellation).ConfigureAwait(false);
            foreach (var (name, data) in present.Zip(replies))
            {
                if (data is null) hasChanged |= members.Remove(name);
                else if (!members.TryGetValue(name, out var known) || known.ModifiedZxid != data.Stat.ModifiedZxid)
                    (members[name], hasChanged) = ((Member(name, data), data.Stat.ModifiedZxid), true);
            }
            recheck.Schedule(members.Values.Select(static known => known.Member.Data.Length));
            if (hasChanged) yield return [.. members.Values.Select(static known => known.Member)];
            await children.Listener.NextAsync(cancellation).ConfigureAwait(false);
            // The transaction's other events arrive before this reply, so the members of a session leave together.
            await zab.Persistent.CallAsync(new Exists(_path), cancellation).ConfigureAwait(false);
        }
    }

    private static GroupMember Member(string name, DataReply data) => new(name, data.Data ?? [], data.Stat.CreatedZxid);

    /// <summary>Reads members concurrently; null for those that have left.</summary>
    private async Task<DataReply?[]> ReadAsync(
        ZabClient reader, IReadOnlyList<string> names, bool isAll, CancellationToken cancellation)
    {
        var refusals = names.Contains(LastingZnode.Keeper) ? 1 : 0;
        return await Task.WhenAll(names.Select(ReadOneAsync)).ConfigureAwait(false);

        async Task<DataReply?> ReadOneAsync(string name)
        {
            try
            {
                var data = await reader.TryReadAsync<DataReply>(new GetData(Paths.Child(_path, name)), cancellation)
                    .ConfigureAwait(false);
                return name == LastingZnode.Keeper && data is { Stat.EphemeralOwner: 0 } ? null : data;
            }
            catch (NoAuthException) when (name == LastingZnode.Keeper)
            {
                return null;
            }
            catch (NoAuthException)
                when (OnUnreadable is not null && (!isAll || Interlocked.Increment(ref refusals) < names.Count))
            {
                OnUnreadable(name);
                return null;
            }
        }
    }
}
