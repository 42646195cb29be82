namespace Akka.Zab.Client;

/// <summary>Why a server cannot answer a history query.</summary>
public enum HistoryUnavailableReason
{
    /// <summary>The server is an Apache ZooKeeper, or a release of Akka.Zab without history.</summary>
    Unsupported = 0,

    /// <summary>History is switched off on the server.</summary>
    Disabled = 1,

    /// <summary>The point is older than the retained history.</summary>
    NotRetained = 2,

    /// <summary>The server lacks the transactions at that point, for example because it caught up from a snapshot.</summary>
    Gap = 3,

    /// <summary>The zxid has not been committed yet.</summary>
    Future = 4,

    /// <summary>The history's files cannot be read, or do not have the latest writes.</summary>
    Unreadable = 5,

    /// <summary>No transaction has this zxid.</summary>
    NoSuchTransaction = 6,
}

/// <summary>The connected server cannot answer a history query. The message says why, and what to do.</summary>
public sealed class HistoryUnavailableException : ZabException
{
    /// <summary>Creates the exception.</summary>
    /// <param name="reason">The cause.</param>
    /// <param name="message">The explanation.</param>
    public HistoryUnavailableException(HistoryUnavailableReason reason, string message)
        : base(reason == HistoryUnavailableReason.Unsupported ? ZabError.Unimplemented : ZabError.ChangesForgotten, null, message, null) =>
        Reason = reason;

    /// <summary>The cause.</summary>
    public HistoryUnavailableReason Reason { get; }
}
