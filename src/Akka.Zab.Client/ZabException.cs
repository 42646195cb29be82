namespace Akka.Zab.Client;

/// <summary>
/// A request failed. Most errors have their own subclass, such as <see cref="NoNodeException"/>; the others use this
/// class directly. <see cref="Error"/> has the code.
/// </summary>
public class ZabException : Exception
{
    private string? _detailedMessage;

    /// <summary>Creates the exception; see also <see cref="For"/>.</summary>
    /// <param name="error">The error code.</param>
    /// <param name="path">The path of the request, if it has one.</param>
    public ZabException(ZabError error, string? path = null) : base(Describe(error, path))
    {
        Error = error;
        Path = path;
    }

    private protected ZabException(ZabError error, string? path, string message, Exception? inner)
        : base(message, inner)
    {
        Error = error;
        Path = path;
    }

    /// <summary>The error code.</summary>
    public ZabError Error { get; }

    /// <summary>The path of the request, if it has one.</summary>
    public string? Path { get; }

    /// <inheritdoc/>
    public override string Message => _detailedMessage ?? base.Message;

    /// <summary>Creates the exception of the subclass that matches an error code.</summary>
    /// <param name="error">The error code.</param>
    /// <param name="path">The path of the request, if it has one.</param>
    public static ZabException For(ZabError error, string? path = null) => error switch
    {
        ZabError.NoNode => new NoNodeException(path),
        ZabError.NodeExists => new NodeExistsException(path),
        ZabError.BadVersion => new BadVersionException(path),
        ZabError.NotEmpty => new NotEmptyException(path),
        ZabError.NoChildrenForEphemerals => new NoChildrenForEphemeralsException(path),
        ZabError.NoAuth => new NoAuthException(path),
        ZabError.AuthFailed => new AuthFailedException(path),
        ZabError.InvalidAcl => new InvalidAclException(path),
        ZabError.BadArguments => new BadArgumentsException(path),
        ZabError.Unimplemented => new UnimplementedException(path),
        ZabError.ConnectionLoss => new ConnectionLossException(path),
        ZabError.OperationTimeout => new OperationTimeoutException(path),
        ZabError.SessionExpired => new SessionExpiredException(path),
        ZabError.QuotaExceeded => new QuotaExceededException(path),
        ZabError.ThrottledOp => new ThrottledException(path),
        _ => new ZabException(error, path),
    };

    /// <summary>Replaces the general sentence of the error by one that names the cause, if there is one.</summary>
    internal ZabException Because(string? cause)
    {
        if (cause is not null) _detailedMessage = base.Message.Replace(Describe(Error, null), cause, StringComparison.Ordinal);
        (InnerException as ZabException)?.Because(cause);
        return this;
    }

    private protected static string Describe(ZabError error, string? path)
    {
        var sentence = error switch
        {
            ZabError.ConnectionLoss =>
                "The connection was lost before the answer came. The request may or may not have been done.",
            ZabError.OperationTimeout => "No server answered in time.",
            ZabError.NoNode => "The znode does not exist.",
            ZabError.NodeExists => "The znode exists already.",
            ZabError.SystemError =>
                "The server refused the write: either the tree is at its memory limit, or the data files of a single "
                + "server are missing. 'zab status' says which, and what to do.",
            ZabError.QuotaExceeded => QuotaDetails.Refusal,
            ZabError.ThrottledOp => "More requests are in flight than the server allows. This one was not executed.",
            ZabError.NotEmpty => "The znode has children.",
            ZabError.BadVersion => "The znode has another version than expected.",
            ZabError.NoAuth => "The ACL does not permit it.",
            ZabError.NoChildrenForEphemerals => "An ephemeral znode cannot have children.",
            ZabError.BadArguments => "A path or another argument is invalid.",
            ZabError.InvalidAcl => "The ACL is invalid.",
            ZabError.SessionExpired => "The session has expired or was closed.",
            ZabError.AuthFailed => "The credentials were refused.",
            ZabError.SessionClosedRequireAuth => ErrorDetails.LoginRequired,
            ZabError.NewConfigNoQuorum =>
                "Too few servers of the new ensemble follow the leader and have caught up.",
            ZabError.ReconfigInProgress => "An earlier change of the ensemble is not committed yet.",
            ZabError.ReconfigDisabled => "The ensemble cannot be changed, because akka.zab.reconfig is off on the servers.",
            ZabError.ChangesForgotten => "The server no longer has the changes since that zxid. Read the znodes again.",
            ZabError.Unimplemented => "The server does not support this operation.",
            _ => $"The request failed: {error}.",
        };
        return path is null ? sentence : $"{path}: {sentence}";
    }
}

/// <summary>
/// A transaction failed and changed nothing. <see cref="ZabException.Error"/>, <see cref="ZabException.Path"/> and the
/// inner exception describe the operation that failed.
/// </summary>
public sealed class ZabMultiException : ZabException
{
    /// <summary>Creates the exception.</summary>
    /// <param name="error">The error of the operation that failed.</param>
    /// <param name="results">An answer for each operation; see <see cref="MultiReply"/>.</param>
    /// <param name="path">The znode of the operation that failed.</param>
    public ZabMultiException(ZabError error, IReadOnlyList<Reply> results, string? path)
        : base(error, path, Describe(error, results, path), For(error, path))
    {
        Results = results;
        Operation = Find(results, error);
    }

    /// <summary>An answer for each operation, in order.</summary>
    public IReadOnlyList<Reply> Results { get; }

    /// <summary>The zero-based index of the operation that failed; -1 if the server did not report it.</summary>
    public int Operation { get; }

    private static int Find(IReadOnlyList<Reply> results, ZabError error)
    {
        ArgumentNullException.ThrowIfNull(results);
        for (var i = 0; i < results.Count; i++)
            if (results[i] is ErrorReply failed && failed.Error == error) return i;
        return -1;
    }

    private static string Describe(ZabError error, IReadOnlyList<Reply> results, string? path) =>
        $"Operation {Find(results, error) + 1} of {results.Count} failed, so nothing was done. {Describe(error, path)}";
}
