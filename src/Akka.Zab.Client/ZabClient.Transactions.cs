namespace Akka.Zab.Client;

/// <summary>Transactions and multi-reads.</summary>
public sealed partial class ZabClient
{
    /// <summary>Begins a transaction: add operations to it, and commit it. Nothing is sent before that.</summary>
    public ZabTransaction Transaction() => new(this);

    /// <summary>
    /// Executes operations as one atomic transaction. <see cref="Transaction"/> offers a builder for this.
    /// </summary>
    /// <param name="operations">
    /// <see cref="Create"/>, <see cref="Delete"/>, <see cref="SetData"/>, <see cref="Check"/>.
    /// </param>
    /// <param name="cancellation">Cancels the wait.</param>
    /// <returns>An answer for each operation, in order.</returns>
    /// <exception cref="ZabMultiException">An operation failed; nothing was changed.</exception>
    /// <exception cref="ConnectionLossException">
    /// The transaction may have been applied, completely or not at all.
    /// </exception>
    /// <exception cref="ZabException">Any of the common errors listed on <see cref="ZabClient"/>.</exception>
    public async Task<IReadOnlyList<Reply>> MultiAsync(
        IReadOnlyList<WriteRequest> operations, CancellationToken cancellation = default)
    {
        ArgumentNullException.ThrowIfNull(operations);
        var multi = new Multi(operations);
        var reply = Expect<MultiReply>(await CallAsync(multi, cancellation).ConfigureAwait(false), null);
        if (reply.Error == ZabError.Ok) return reply.Results;
        if (FailedOperation(multi, reply) is not { } failed) throw new ZabMultiException(reply.Error, reply.Results, null);
        throw new ZabMultiException(reply.Error, reply.Results, RequestValidation.PathOf(failed))
            .Because(reply.Error == ZabError.NoNode && await IsChrootMissingAsync(cancellation).ConfigureAwait(false)
                ? ErrorDetails.MissingChroot(_options.Chroot)
                : ErrorDetails.CauseOf(failed, reply.Error));
    }

    /// <summary>Several reads of one state of the tree.</summary>
    /// <param name="operations">
    /// <see cref="GetData"/> and <see cref="GetChildren"/> requests; they set no watches.
    /// </param>
    /// <param name="cancellation">Cancels the wait.</param>
    /// <returns>An answer for each, in order; an <see cref="ErrorReply"/> for one that failed.</returns>
    /// <exception cref="ZabException">Any of the common errors listed on <see cref="ZabClient"/>.</exception>
    public async Task<IReadOnlyList<Reply>> MultiReadAsync(
        IReadOnlyList<ReadRequest> operations, CancellationToken cancellation = default)
    {
        ArgumentNullException.ThrowIfNull(operations);
        return (await Ask<MultiReply>(new MultiRead(operations), null, cancellation).ConfigureAwait(false)).Results;
    }

    private static WriteRequest? FailedOperation(Multi multi, MultiReply reply)
    {
        for (var i = 0; i < reply.Results.Count && i < multi.Operations.Count; i++)
            if (reply.Results[i] is ErrorReply { Error: var error } && error == reply.Error) return multi.Operations[i];
        return null;
    }
}
