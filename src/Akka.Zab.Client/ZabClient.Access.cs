namespace Akka.Zab.Client;

// ACLs and authentication.
public sealed partial class ZabClient
{
    /// <summary>
    /// Reads a znode's ACL and stat. Without ADMIN permission, <c>digest</c> ids show only the user name.
    /// </summary>
    /// <param name="path">The znode's absolute path.</param>
    /// <param name="cancellation">Cancels the wait.</param>
    /// <exception cref="NoNodeException">The znode does not exist.</exception>
    /// <exception cref="ZabException">Any of the common errors listed on <see cref="ZabClient"/>.</exception>
    public async Task<AclReply> GetAclAsync(string path, CancellationToken cancellation = default) =>
        await Ask<AclReply>(new GetAcl(path), path, cancellation).ConfigureAwait(false);

    /// <summary>Sets the ACL of a znode.</summary>
    /// <param name="path">The znode's absolute path.</param>
    /// <param name="acl">The new ACL; not empty.</param>
    /// <param name="version">The expected version of the ACL (<see cref="Stat.AclVersion"/>), or -1 for any.</param>
    /// <param name="cancellation">Cancels the wait.</param>
    /// <returns>The new stat.</returns>
    /// <exception cref="NoNodeException">The znode does not exist.</exception>
    /// <exception cref="BadVersionException">The ACL has a different version.</exception>
    /// <exception cref="InvalidAclException">The ACL is empty or invalid.</exception>
    /// <exception cref="ConnectionLossException">
    /// The ACL may have been set. If you passed an expected version and a read still shows it, the ACL was not set.
    /// </exception>
    /// <exception cref="ZabException">Any of the common errors listed on <see cref="ZabClient"/>.</exception>
    public async Task<Stat> SetAclAsync(
        string path, IReadOnlyList<Acl> acl, int version = -1, CancellationToken cancellation = default) =>
        (await Ask<StatReply>(new SetAcl(path, acl, version), path, cancellation).ConfigureAwait(false)).Stat;

    /// <summary>
    /// Adds credentials to the current connection. The client keeps them and sends them again after every reconnect.
    /// </summary>
    /// <param name="scheme">The scheme: <c>digest</c>.</param>
    /// <param name="credentials">
    /// The credentials in the scheme's format; <c>user:password</c> for <c>digest</c>.
    /// </param>
    /// <param name="cancellation">Cancels the wait.</param>
    /// <exception cref="AuthFailedException">
    /// The credentials were rejected; some servers also close the connection. The identities of a connection may have
    /// 64 KiB together; a <c>digest</c> login takes its user name and 29 bytes.
    /// </exception>
    /// <exception cref="ConnectionLossException">
    /// The connection was lost before the response, and the credentials were not kept. It is safe to retry.
    /// </exception>
    public Task AddAuthAsync(string scheme, byte[] credentials, CancellationToken cancellation = default) =>
        Ask<DoneReply>(new AddAuth(scheme, credentials), null, cancellation);

    /// <summary>Returns the identities of this connection; for <c>digest</c>, only the user names.</summary>
    /// <param name="cancellation">Cancels the wait.</param>
    /// <exception cref="ZabException">Any of the common errors listed on <see cref="ZabClient"/>.</exception>
    public async Task<IReadOnlyList<Identity>> WhoAmIAsync(CancellationToken cancellation = default) =>
        (await Ask<WhoAmIReply>(new WhoAmI(), null, cancellation).ConfigureAwait(false)).Identities;
}
