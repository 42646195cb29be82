using System.Runtime.CompilerServices;
using Akka.Zab.Client.Diagnostics;

namespace Akka.Zab.Client.Recipes;

/// <summary>A member of a group.</summary>
/// <param name="Name">Its name, unique in the group.</param>
/// <param name="Data">The member's data; do not change it.</param>
/// <param name="FencingToken">Larger than that of every earlier member of the name.</param>
public sealed record GroupMember(string Name, byte[] Data, long FencingToken);

/// <summary>Group membership: a client that joins is a member until it leaves or its session ends.</summary>
/// <param name="zab">The client.</param>
/// <param name="path">
/// A znode used only by this group; created if missing, and deleted some time after its last use.
/// </param>
/// <exception cref="ArgumentException">The path is not absolute, or is the root.</exception>
public sealed class ZabGroup(ZabClient zab, string path)
{
    private readonly string _path = Paths.Check(zab, path);

    /// <summary>Joins the group. Dispose the result to leave.</summary>
    /// <param name="name">The member's name: one component of a path.</param>
    /// <param name="data">The member's data; null for none.</param>
    /// <param name="cancellation">Cancels the wait; a membership that was created meanwhile is removed.</param>
    /// <remarks>After a connection loss, checks whether the join succeeded.</remarks>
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
        MeasuredHold.WaitAsync(
            zab, "group", _path, (Zab: zab, Path: Paths.Child(_path, Paths.CheckName(name)), Data: data ?? []),
            static async Task<Hold> (joining, cancelled) =>
                await NameHold.TakeAsync(joining.Zab, joining.Path, joining.Data, cancelled).ConfigureAwait(false),
            cancellation);

    /// <summary>Updates a member's data.</summary>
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
        return NameHold.SetOwnAsync(zab, membership.Path, membership.FencingToken, data, cancellation);
    }

    /// <summary>The members, in ordinal order of their names.</summary>
    /// <param name="cancellation">Cancels the wait.</param>
    /// <exception cref="SessionExpiredException">The session has ended.</exception>
    /// <exception cref="NoAuthException">The ACLs do not allow this client to read the znode.</exception>
    public async Task<IReadOnlyList<GroupMember>> GetMembersAsync(CancellationToken cancellation = default)
    {
        var list = await zab.Unordered.CallAsync(new GetChildren(_path), cancellation).ConfigureAwait(false);
        if (list is ErrorReply { Error: ZabError.NoNode }) return [];
        var names = ZabClient.Expect<ChildrenReply>(list, _path).Names;
        return await ReadAsync(names, watch: false, cancellation).ConfigureAwait(false);
    }

    /// <summary>
    /// Yields the current members, then a new list whenever a member joins, leaves or updates its data.
    /// </summary>
    /// <param name="cancellation">Ends the operation.</param>
    /// <exception cref="SessionExpiredException">The session has ended.</exception>
    /// <exception cref="NoAuthException">The ACLs do not allow this client to read the znode.</exception>
    public async IAsyncEnumerable<IReadOnlyList<GroupMember>> WatchAsync(
        [EnumeratorCancellation] CancellationToken cancellation = default)
    {
        using var listener = zab.Hub.Listen(_path, recursive: true);
        List<(string, long, long)>? last = null;
        while (true)
        {
            var members = await ReadWatchedAsync(cancellation).ConfigureAwait(false);
            var state = members.Members.Zip(members.Versions, static (member, version) =>
                (member.Name, member.FencingToken, version)).ToList();
            if (last is null || !last.SequenceEqual(state))
            {
                last = state;
                yield return members.Members;
            }
            await listener.NextAsync(cancellation).ConfigureAwait(false);
        }
    }

    private async Task<(IReadOnlyList<GroupMember> Members, IReadOnlyList<long> Versions)> ReadWatchedAsync(
        CancellationToken cancellation)
    {
        var children = await zab.ReadWatchedAsync<ChildrenReply>(new GetChildren(_path, Watch: true), cancellation)
            .ConfigureAwait(false);
        if (children is null) return ([], []);
        var versions = new List<long>();
        return (await ReadAsync(children.Names, watch: true, cancellation, versions).ConfigureAwait(false), versions);
    }

    private async Task<IReadOnlyList<GroupMember>> ReadAsync(
        IReadOnlyList<string> names, bool watch, CancellationToken cancellation, List<long>? versions = null)
    {
        var reader = watch ? zab.Persistent : zab.Unordered;
        // All at once: they travel together.
        var reading = names.Select(name =>
            reader.CallAsync(new GetData(Paths.Child(_path, name), watch), cancellation)).ToArray();
        var members = new List<GroupMember>(names.Count);
        for (var i = 0; i < reading.Length; i++)
        {
            var reply = await reading[i].ConfigureAwait(false);
            if (reply is ErrorReply { Error: not ZabError.NoNode } error) throw error.ToException(_path);
            if (reply is not DataReply data) continue; // gone in between
            members.Add(new GroupMember(names[i], data.Data ?? [], data.Stat.CreatedZxid));
            versions?.Add(data.Stat.ModifiedZxid);
        }
        return members;
    }
}
