namespace Akka.Zab.Client.Recipes;

/// <summary>Operations that take several requests.</summary>
public static class ZnodeExtensions
{
    /// <summary>Creates a znode and its missing ancestors. Existing znodes are not changed.</summary>
    /// <param name="zab">The client.</param>
    /// <param name="path">An absolute path.</param>
    /// <param name="mode">
    /// The kind of the missing znodes: <see cref="CreateMode.Persistent"/>, or <see cref="CreateMode.Container"/> to
    /// have them deleted when they become empty.
    /// </param>
    /// <param name="cancellation">Cancels the wait.</param>
    /// <remarks>Retried after a connection loss.</remarks>
    /// <exception cref="NoAuthException">The ACLs do not permit it.</exception>
    /// <exception cref="NoChildrenForEphemeralsException">An ancestor is ephemeral.</exception>
    /// <exception cref="SessionExpiredException">
    /// The session has ended; some of the znodes may have been created.
    /// </exception>
    /// <exception cref="BadArgumentsException">The path is invalid.</exception>
    public static async Task CreatePathAsync(
        this ZabClient zab, string path, CreateMode mode = CreateMode.Persistent,
        CancellationToken cancellation = default)
    {
        ArgumentNullException.ThrowIfNull(zab);
        ArgumentNullException.ThrowIfNull(path);
        await zab.EnsureAsync(path, mode, null, cancellation).ConfigureAwait(false);
    }

    /// <summary>
    /// Deletes a znode and everything below it, in one transaction. Above 120,000 znodes or 32 MiB of paths, and on
    /// Apache ZooKeeper, it deletes znode by znode instead, children first, including those that others create meanwhile.
    /// </summary>
    /// <param name="zab">The client.</param>
    /// <param name="path">An absolute path; a znode that does not exist is no error.</param>
    /// <param name="cancellation">Cancels the operation, which may leave it partly done.</param>
    /// <remarks>
    /// <para>
    /// Retried after a connection loss.
    /// </para>
    /// <para>
    /// Needs DELETE on the root's parent, and READ and DELETE on each znode that has children. Watches, quotas and the
    /// history see ordinary deletes.
    /// </para>
    /// </remarks>
    /// <exception cref="NoAuthException">The ACLs do not permit it; some znodes may have been deleted.</exception>
    /// <exception cref="SessionExpiredException">The session has ended; some znodes may have been deleted.</exception>
    public static async Task DeleteTreeAsync(
        this ZabClient zab, string path, CancellationToken cancellation = default)
    {
        ArgumentNullException.ThrowIfNull(zab);
        await zab.DeleteSubtreeAsync(path, cancellation).ConfigureAwait(false);
    }
}
