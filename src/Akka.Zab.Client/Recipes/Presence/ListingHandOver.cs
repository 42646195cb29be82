namespace Akka.Zab.Client.Recipes;

/// <summary>
/// Moves an ephemeral znode to the next session, if only its client has given the old one up. The old session is
/// closed after that, or after disposal, so readers never see a live process as gone.
/// </summary>
internal sealed class ListingHandOver : IDisposable
{
    private readonly TaskCompletionSource _done = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly OutagePolicy _outage;
    private readonly string _path;
    private readonly long _createdZxid;

    /// <param name="owner">The client whose session owns the znode.</param>
    /// <param name="path">The znode's path.</param>
    /// <param name="createdZxid">The transaction that created it.</param>
    public ListingHandOver(ZabClient owner, string path, long createdZxid)
    {
        _outage = owner.Session.Outage;
        _path = path;
        _createdZxid = createdZxid;
        _outage.ExpectHandOver(_done.Task);
    }

    /// <summary>Replaces the znode with one of a new session, in one transaction.</summary>
    /// <returns>
    /// The creating zxid; null if the znode is gone, or cannot be replaced. Apache ZooKeeper cannot check that the
    /// znode at the path is still the same.
    /// </returns>
    /// <exception cref="ZabException">A transient failure, after which the call can be repeated.</exception>
    public async Task<long?> TryMoveAsync(ZabClient zab, byte[] data)
    {
        var worker = zab.Persistent;
        while (_outage.HasGivenUp)
        {
            try
            {
                var results = await worker.MultiAsync(
                [
                    new CheckAccess(_path, Permissions.Read, _createdZxid), new Delete(_path),
                    new Create(_path, data, zab.DefaultAcl, CreateMode.Ephemeral),
                ]).ConfigureAwait(false);
                return ((CreatedReply)results[^1]).Stat.CreatedZxid;
            }
            catch (ConnectionLossException)
            {
                if (await new OwnedZnode(worker, _path).FindAsync(default).ConfigureAwait(false) is { } moved)
                    return moved.CreatedZxid;
            }
            catch (ZabException e) when (!RetryRules.IsTransient(e))
            {
                break;
            }
        }
        return null;
    }

    public void Dispose() => _done.TrySetResult();
}
