using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;
using Akka.Zab.Client.Diagnostics;

namespace Akka.Zab.Client.Recipes;

/// <summary>The owner of a name.</summary>
/// <param name="Name">The name.</param>
/// <param name="Owner">The owner's id.</param>
/// <param name="IsKept">True if the name outlives sessions, until it is given up.</param>
/// <param name="FencingToken">Larger than that of every earlier owner of the name.</param>
public sealed record NameOwner(string Name, string Owner, bool IsKept, long FencingToken);

/// <summary>
/// Unique names: one that you choose, or the next one with a prefix. A claimed name lasts as long as the session; a
/// kept name lasts until it is given up.
/// </summary>
/// <remarks>
/// Names with a prefix are numbered from 1, and are never reused unless the recipe's znode is deleted. A connection
/// loss can only skip a number.
/// </remarks>
public sealed class ZabNames
{
    private readonly SessionSource _source;
    private readonly string _path;
    private readonly string _names;
    private readonly string _numbers;
    private readonly string _owner;
    private readonly byte[] _ownerData;

    /// <summary>Creates an owner of names that ends with one session.</summary>
    /// <param name="zab">The client whose session owns the claimed names.</param>
    /// <param name="path">A znode used only by these names; created if missing.</param>
    /// <param name="owner">
    /// The owner's id, visible to others. It identifies the owner of kept names, so it must be unique and stay the same
    /// across restarts.
    /// </param>
    /// <exception cref="ArgumentException">The path is not absolute, or is the root.</exception>
    public ZabNames(ZabClient zab, string path, string owner)
        : this(new SessionSource(zab), path, owner)
    {
    }

    /// <summary>Creates an owner of names that outlasts sessions, as <see cref="ZabSessions"/> describes.</summary>
    /// <remarks>Pass a <see cref="ZabSessions"/>, or a host's <c>IZabClientProvider.GetAsync</c>.</remarks>
    /// <inheritdoc cref="ZabNames(ZabClient, string, string)"/>
    [OverloadResolutionPriority(-1)]
    public ZabNames(Func<CancellationToken, ValueTask<ZabClient>> clients, string path, string owner)
        : this(new SessionSource(clients), path, owner)
    {
    }

    private ZabNames(SessionSource source, string path, string owner)
    {
        _source = source;
        _path = Paths.Check(path);
        (_names, _numbers) = (path + "/names", path + "/numbers");
        _owner = owner ?? throw new ArgumentNullException(nameof(owner));
        _ownerData = Encoding.UTF8.GetBytes(owner);
    }

    /// <summary>Claims a name for this session. Dispose the result to release it.</summary>
    /// <param name="name">The name: one component of a path.</param>
    /// <param name="cancellation">Cancels the wait; a name that was claimed meanwhile is released.</param>
    /// <returns>The hold, or null if the name is taken, even by this client.</returns>
    /// <remarks>After a connection loss, checks whether the claim succeeded.</remarks>
    /// <exception cref="ArgumentException">The name is not one component of a path.</exception>
    /// <exception cref="ConnectionLossException">
    /// The connection was lost, and the ACLs do not allow this client to check whether it has the name.
    /// </exception>
    /// <exception cref="SessionExpiredException">The session has ended; nothing is claimed.</exception>
    /// <exception cref="NoAuthException">The ACLs do not allow this client to claim names.</exception>
    public Task<NameHold?> TryClaimAsync(string name, CancellationToken cancellation = default) =>
        ClaimAsync(TakeAsync, At(name), cancellation);

    /// <summary>Claims the next name with a prefix: <c>worker-1</c>, <c>worker-2</c>, ...</summary>
    /// <param name="prefix">The prefix; not empty. Each prefix has its own counter.</param>
    /// <param name="cancellation">Cancels the wait; a name that was claimed meanwhile is released.</param>
    /// <exception cref="ArgumentException">The prefix cannot begin a component of a path.</exception>
    /// <exception cref="ConnectionLossException">
    /// The connection was lost, and the ACLs do not allow this client to check whether it has the name. Retry to get
    /// another; the session may then own one extra name.
    /// </exception>
    /// <exception cref="SessionExpiredException">The session has ended; nothing is claimed.</exception>
    /// <exception cref="NoAuthException">The ACLs do not allow this client to claim names.</exception>
    public Task<NameHold> ClaimNextAsync(string prefix, CancellationToken cancellation = default) =>
        ClaimAsync(TakeNextAsync, Paths.CheckName(prefix), cancellation);

    /// <summary>Keeps a name until it is given up, independently of the session. Idempotent.</summary>
    /// <param name="name">The name: one component of a path.</param>
    /// <param name="cancellation">Cancels the wait; the name may still be kept.</param>
    /// <returns>The ownership, or null if another owner keeps the name or any client has claimed it.</returns>
    /// <remarks>
    /// Retried after a connection loss; the stored owner id shows whether the first attempt succeeded.
    /// </remarks>
    /// <exception cref="ArgumentException">The name is not one component of a path.</exception>
    /// <exception cref="SessionExpiredException">
    /// The session has ended; the name may have been kept. Retry with a new client.
    /// </exception>
    /// <exception cref="NoAuthException">
    /// The ACLs do not allow this client to keep names or read their owners.
    /// </exception>
    public Task<NameOwner?> TryKeepAsync(string name, CancellationToken cancellation = default)
    {
        return KeepInSessionAsync(At(name));

        async Task<NameOwner?> KeepInSessionAsync(string at)
        {
            var zab = await _source.GetAsync(cancellation).ConfigureAwait(false);
            return await KeepAsync(zab, at, since: 0, cancellation).ConfigureAwait(false);
        }
    }

    /// <summary>Keeps the next name with a prefix until it is given up, independently of the session.</summary>
    /// <param name="prefix">The prefix; not empty. Each prefix has its own counter.</param>
    /// <param name="cancellation">Cancels the wait; a name may be kept without being returned.</param>
    /// <exception cref="ArgumentException">The prefix cannot begin a component of a path.</exception>
    /// <exception cref="SessionExpiredException">
    /// The session has ended; a name may be kept without being returned.
    /// </exception>
    /// <exception cref="NoAuthException">
    /// The ACLs do not allow this client to keep names or read their owners.
    /// </exception>
    public async Task<NameOwner> KeepNextAsync(string prefix, CancellationToken cancellation = default)
    {
        Paths.CheckName(prefix);
        var zab = await _source.GetAsync(cancellation).ConfigureAwait(false);
        while (true)
        {
            var (at, drawn) = await DrawAsync(zab, prefix, cancellation).ConfigureAwait(false);
            // What this owner has kept before by that name is not what it asks for now.
            if (await KeepAsync(zab, at, drawn, cancellation).ConfigureAwait(false) is { } kept) return kept;
        }
    }

    /// <summary>Gives up a name that this owner keeps. Does nothing if it does not keep the name.</summary>
    /// <param name="name">The name.</param>
    /// <param name="cancellation">Cancels the wait; the name may still be given up.</param>
    /// <remarks>Retried after a connection loss. Another owner's name is never deleted.</remarks>
    /// <exception cref="ArgumentException">The name is not one component of a path.</exception>
    /// <exception cref="SessionExpiredException">
    /// The session has ended; the name may have been given up. Retry with a new client.
    /// </exception>
    /// <exception cref="NoAuthException">
    /// The ACLs do not allow this client to give up the name or read its owner.
    /// </exception>
    public async Task GiveUpAsync(string name, CancellationToken cancellation = default)
    {
        var at = At(name);
        var zab = await _source.GetAsync(cancellation).ConfigureAwait(false);
        while (true)
        {
            await zab.SyncAsync(cancellation).ConfigureAwait(false);
            if (await ReadAsync(zab, at, cancellation).ConfigureAwait(false) is not { } there) return;
            if (!IsMine(there)) return;
            try
            {
                await zab.DeleteAsync(at, there.Stat.Version, cancellation).ConfigureAwait(false);
                return;
            }
            catch (ZabException e) when (e.Error is ZabError.NoNode or ZabError.BadVersion or ZabError.ConnectionLoss)
            {
                // Look again whether it is there, and whose.
            }
        }
    }

    /// <summary>Reads the owner of a name from the connected server; null if the name is free.</summary>
    /// <param name="name">The name.</param>
    /// <param name="cancellation">Cancels the wait.</param>
    /// <exception cref="ArgumentException">The name is not one component of a path.</exception>
    /// <exception cref="SessionExpiredException">The session has ended.</exception>
    /// <exception cref="NoAuthException">The ACLs do not allow this client to read the znode.</exception>
    public async Task<NameOwner?> FindAsync(string name, CancellationToken cancellation = default) =>
        await _source.RunAsync(zab => ReadAsync(zab, At(name), cancellation), cancellation).ConfigureAwait(false)
            is { } there ? Owner(name, there) : null;

    private async Task<T> ClaimAsync<T>(
        Func<ZabClient, string, CancellationToken, Task<T>> take, string name, CancellationToken cancellation)
        where T : Hold?
    {
        var zab = await _source.GetAsync(cancellation).ConfigureAwait(false);
        return await MeasuredHold.WaitAsync(zab, "name", _path, name, (at, token) => take(zab, at, token), cancellation)
            .ConfigureAwait(false);
    }

    private async Task<NameHold?> TakeAsync(ZabClient zab, string at, CancellationToken cancellation)
    {
        try
        {
            return await NameHold.TakeAsync(zab, at, _ownerData, cancellation).ConfigureAwait(false);
        }
        catch (NodeExistsException)
        {
            return null;
        }
    }

    private async Task<NameHold> TakeNextAsync(ZabClient zab, string prefix, CancellationToken cancellation)
    {
        while (true)
        {
            var (at, _) = await DrawAsync(zab, prefix, cancellation).ConfigureAwait(false);
            // Somebody may have chosen just this name.
            if (await TakeAsync(zab, at, cancellation).ConfigureAwait(false) is { } taken) return taken;
        }
    }

    /// <summary>Draws the next number of a series, which is the version of its znode.</summary>
    /// <returns>The znode of the name with it, and the zxid of the draw.</returns>
    private async Task<(string At, long Zxid)> DrawAsync(ZabClient zab, string prefix, CancellationToken cancellation)
    {
        var series = Paths.Child(_numbers, prefix);
        while (true)
        {
            try
            {
                var drawn = await zab.SetDataAsync(series, [], -1, cancellation).ConfigureAwait(false);
                var number = drawn.Version.ToString(CultureInfo.InvariantCulture);
                return (Paths.Child(_names, prefix + number), drawn.ModifiedZxid);
            }
            catch (NoNodeException)
            {
                await zab.CreatePathAsync(series, CreateMode.Persistent, cancellation).ConfigureAwait(false);
            }
            catch (ConnectionLossException)
            {
                // The number that may have been drawn is not used.
            }
        }
    }

    private async Task<NameOwner?> KeepAsync(ZabClient zab, string at, long since, CancellationToken cancellation)
    {
        var name = at[(_names.Length + 1)..];
        while (true)
        {
            try
            {
                var options = new CreateOptions { Parents = MissingParents.CreateContainers };
                var created = await zab.CreateAsync(at, _ownerData, options, cancellation).ConfigureAwait(false);
                return new NameOwner(name, _owner, IsKept: true, created.Stat.CreatedZxid);
            }
            catch (NodeExistsException)
            {
                await zab.SyncAsync(cancellation).ConfigureAwait(false);
                if (await ReadAsync(zab, at, cancellation).ConfigureAwait(false) is not { } there) continue; // gone
                return IsMine(there) && there.Stat.CreatedZxid > since ? Owner(name, there) : null;
            }
            catch (ConnectionLossException)
            {
                // Kept or not: to try again tells.
            }
        }
    }

    private static Task<DataReply?> ReadAsync(ZabClient zab, string at, CancellationToken cancellation) =>
        zab.TryReadAsync<DataReply>(new GetData(at), cancellation);

    private bool IsMine(DataReply there) =>
        there.Stat.EphemeralOwner == 0 && there.Data.AsSpan().SequenceEqual(_ownerData);

    private static NameOwner Owner(string name, DataReply there) => new(
        name, Encoding.UTF8.GetString(there.Data ?? []), there.Stat.EphemeralOwner == 0, there.Stat.CreatedZxid);

    private string At(string name) => Paths.Child(_names, Paths.CheckName(name));
}
