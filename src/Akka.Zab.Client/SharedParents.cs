namespace Akka.Zab.Client;

/// <summary>
/// The default parents of services and locks, which all applications share. With its default ACL, the first application
/// would lock the others out.
/// </summary>
internal static class SharedParents
{
    /// <summary>
    /// Creates a shared parent with the open ACL if its ancestors are open, where anyone could have done so. Returns
    /// false if the caller must create the znode itself.
    /// </summary>
    /// <param name="zab">The client.</param>
    /// <param name="path">The parent of a container; never that of a lock node, which anyone could then delete.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public static async Task<bool> TryCreateAsync(ZabClient zab, string path, CancellationToken cancellationToken)
    {
        var isShared = path is "/services" or "/locks" or "/locks/mutex" or "/locks/shared" or "/locks/semaphore";
        if (!isShared || zab.DefaultAcl.SequenceEqual(Acl.Open)) return false;
        var parent = ZnodePath.Parent(path);
        if (parent != "/" && !await TryCreateAsync(zab, parent, cancellationToken).ConfigureAwait(false)) return false;
        var reply = await zab.Unordered.CallAsync(new GetAcl(parent), cancellationToken).ConfigureAwait(false);
        if (reply is ErrorReply { Error: ZabError.NoAuth or ZabError.NoNode }) return false;
        if (!ZabClient.Expect<AclReply>(reply, parent).Acl.SequenceEqual(Acl.Open)) return false;
        try
        {
            await zab.EnsureAsync(path, CreateMode.Container, Acl.Open, cancellationToken).ConfigureAwait(false);
            return true;
        }
        catch (InvalidAclException)
        {
            // The servers run with acl.deny-open.
            return false;
        }
    }
}
