using System.Text;

namespace Akka.Zab.Client;

// Membership changes and leadership transfer.
public sealed partial class ZabClient
{
    /// <summary>
    /// Adds, replaces and removes servers of the ensemble in one transaction. Needs <c>akka.zab.reconfig</c> on the
    /// servers, and WRITE on <c>/zookeeper/config</c>.
    /// </summary>
    /// <param name="joining">
    /// Servers as <c>server.ID=HOST:PORT:ELECTION-PORT[:ROLE][;CLIENT]</c>. PORT is that of the server's actor system,
    /// ELECTION-PORT is required but ignored, and ROLE is <c>participant</c> or <c>observer</c>.
    /// </param>
    /// <param name="leaving">Ids of servers to remove.</param>
    /// <param name="fromVersion">The expected configuration version, or -1 for any.</param>
    /// <param name="cancellation">Cancels the wait.</param>
    /// <returns>The new configuration in ZooKeeper's format; the last line has its version.</returns>
    /// <exception cref="ZabException">
    /// <see cref="ZabError.ReconfigDisabled"/>, <see cref="ZabError.ReconfigInProgress"/>,
    /// <see cref="ZabError.NewConfigNoQuorum"/>, <see cref="ZabError.BadVersion"/>,
    /// <see cref="ZabError.BadArguments"/>, <see cref="ZabError.NoAuth"/> and others.
    /// </exception>
    /// <exception cref="ConnectionLossException">
    /// The change may have been applied; check the version in <c>/zookeeper/config</c>. With
    /// <paramref name="fromVersion"/> it is safe to retry.
    /// </exception>
    public Task<string> ReconfigureAsync(
        IReadOnlyList<string> joining, IReadOnlyList<int> leaving, long fromVersion = -1,
        CancellationToken cancellation = default)
    {
        ArgumentNullException.ThrowIfNull(joining);
        ArgumentNullException.ThrowIfNull(leaving);
        return ReconfigureAsync(
            new Reconfigure(
                joining.Count == 0 ? null : string.Join(',', joining),
                leaving.Count == 0 ? null : string.Join(',', leaving), null, fromVersion), cancellation);
    }

    /// <summary>Replaces the whole membership. Otherwise behaves like the incremental overload.</summary>
    /// <param name="members">All servers, with any groups and weights, in ZooKeeper's format.</param>
    /// <param name="fromVersion">The expected configuration version, or -1 for any.</param>
    /// <param name="cancellation">Cancels the wait.</param>
    /// <returns>The configuration after the change.</returns>
    /// <exception cref="ZabException">As for the incremental overload.</exception>
    public Task<string> ReconfigureAsync(
        string members, long fromVersion = -1, CancellationToken cancellation = default)
    {
        ArgumentNullException.ThrowIfNull(members);
        return ReconfigureAsync(new Reconfigure(null, null, members, fromVersion), cancellation);
    }

    /// <summary>
    /// Asks the leader to transfer leadership to another voter. Writes pause for some milliseconds. Needs WRITE on
    /// <c>/zookeeper/config</c>.
    /// </summary>
    /// <param name="to">The id of the intended leader.</param>
    /// <param name="cancellation">Cancels the wait.</param>
    /// <exception cref="ZabException">
    /// <see cref="ZabError.BadArguments"/>: the server is not a voter; <see cref="ZabError.NewConfigNoQuorum"/>: it is
    /// not following the leader, or did not catch up; <see cref="ZabError.NoAuth"/> and others.
    /// </exception>
    /// <exception cref="ConnectionLossException">Leadership may have been transferred; it is safe to retry.</exception>
    public Task TransferLeadershipAsync(int to, CancellationToken cancellation = default) =>
        Ask<DoneReply>(new TransferLeadership(to), null, cancellation);

    private async Task<string> ReconfigureAsync(Reconfigure request, CancellationToken cancellation) =>
        Encoding.UTF8.GetString(
            (await Ask<DataReply>(request, null, cancellation).ConfigureAwait(false)).Data ?? []);
}
