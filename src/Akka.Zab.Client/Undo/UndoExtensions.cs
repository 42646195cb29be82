using System.Diagnostics.CodeAnalysis;

namespace Akka.Zab.Client;

/// <summary>
/// Restores an earlier state with new transactions: plan, show the plan, then apply it. Data, ACLs and znode types return;
/// zxids and times are new, and versions and sequence counters continue above their earlier values. Ephemeral znodes
/// are never created, changed or deleted.
/// </summary>
[SuppressMessage("ApiDesign", "RS0026", Justification = "The required parameters tell the overloads apart.")]
public static class UndoExtensions
{
    /// <summary>Plans the return of a subtree to its state at a point, including ancestors that were deleted. Changes nothing.</summary>
    /// <param name="client">The client.</param>
    /// <param name="path">The absolute path of the subtree's root.</param>
    /// <param name="to">The state to restore.</param>
    /// <param name="options">The options; null for the defaults.</param>
    /// <param name="cancellationToken">Cancels the planning.</param>
    /// <exception cref="ArgumentOutOfRangeException">An option is out of range.</exception>
    /// <exception cref="HistoryUnavailableException">The server's history lacks the point or the present.</exception>
    /// <exception cref="NoNodeException">The znode exists neither then nor now.</exception>
    /// <exception cref="ZabException">Any of the common errors listed on <see cref="ZabClient"/>.</exception>
    public static async Task<UndoPlan> PlanUndoAsync(
        this ZabClient client, string path, HistoryPoint to, UndoOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(path);
        return UndoPlanner.Plan(await Reader(client, options, cancellationToken).ReadPathAsync(path, to).ConfigureAwait(false));
    }

    /// <summary>
    /// Plans the reversal of one transaction, and changes nothing. Any later change to one of its znodes is a conflict, unless
    /// that znode is already as it was before. If the transaction set only a znode's data, or only its ACL, a later
    /// change of the other part stays. It is a conflict only if the result would show a value to more clients.
    /// </summary>
    /// <param name="client">The client.</param>
    /// <param name="zxid">The transaction; 1 or more.</param>
    /// <param name="options">The options; null for the defaults.</param>
    /// <param name="cancellationToken">Cancels the planning.</param>
    /// <exception cref="ArgumentOutOfRangeException">The zxid or an option is out of range.</exception>
    /// <exception cref="HistoryUnavailableException">The server's history does not have the transaction and all after it.</exception>
    /// <exception cref="ZabException">Any of the common errors listed on <see cref="ZabClient"/>.</exception>
    public static async Task<UndoPlan> PlanUndoAsync(
        this ZabClient client, long zxid, UndoOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(zxid);
        return UndoPlanner.Plan(await Reader(client, options, cancellationToken).ReadTransactionAsync(zxid).ConfigureAwait(false));
    }

    /// <summary>
    /// Applies a plan, unless one of its znodes has changed since it was made. If a plan of several transactions is
    /// interrupted, plan the same undo again and apply that to finish it.
    /// </summary>
    /// <param name="client">A client with the same identities and chroot as the one that made the plan.</param>
    /// <param name="plan">The plan.</param>
    /// <param name="progress">Receives the number of transactions applied so far.</param>
    /// <param name="cancellationToken">Cancels the undo, which may leave it partly done.</param>
    /// <exception cref="UndoFailedException">The plan has conflicts, a znode has changed, or a request failed.</exception>
    public static Task ApplyUndoAsync(
        this ZabClient client, UndoPlan plan, IProgress<int>? progress = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(client);
        ArgumentNullException.ThrowIfNull(plan);
        return new UndoApplier(client, plan, progress, cancellationToken).ApplyAsync();
    }

    private static UndoReader Reader(ZabClient client, UndoOptions? options, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(client);
        options ??= new UndoOptions();
        ArgumentOutOfRangeException.ThrowIfLessThan(options.MaxRequestBytes, UndoOptions.MinRequestBytes);
        if (!Enum.IsDefined(options.NewZnodes))
            throw new ArgumentOutOfRangeException(nameof(options), "NewZnodes must be Refuse, Keep or Delete.");
        // A second run would bring back what the first has deleted.
        if (options is { LastValues: true, NewZnodes: NewZnodes.Delete })
            throw new ArgumentOutOfRangeException(nameof(options), "LastValues excludes NewZnodes.Delete.");
        return new UndoReader(client, options, cancellationToken);
    }
}
