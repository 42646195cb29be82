using Akka.Configuration;

namespace Akka.Zab.Client.Recipes;

/// <summary>The failures that a recipe outlasts. Each scope includes those before it.</summary>
internal enum RetryScope
{
    /// <summary>The end of a session, if another follows.</summary>
    Expiry,

    /// <summary>Outages, failed connect functions, lost connections, read-only servers and throttling.</summary>
    Transient,

    /// <summary>The deletion of the recipe's znodes, but not of the chroot.</summary>
    Deletion,

    /// <summary>Writes that lost a race, or that a quota or a full server refused.</summary>
    RefusedWrite,

    /// <summary>Every exception; for background work that has no caller to throw to.</summary>
    All,
}

/// <summary>The state of the session in which an attempt failed.</summary>
internal enum SessionFate
{
    /// <summary>No session could be opened, and the source has not had one yet.</summary>
    NeverOpened,

    /// <summary>No further session could be opened.</summary>
    NotOpened,

    /// <summary>The session is alive.</summary>
    Alive,

    /// <summary>The session has ended, and the source may have another.</summary>
    Ended,

    /// <summary>The source has no other session.</summary>
    Last,
}

/// <summary>What follows a failed attempt.</summary>
internal enum RetryAction
{
    /// <summary>The failure is thrown.</summary>
    Fail,

    /// <summary>The next attempt starts after a pause.</summary>
    Retry,

    /// <summary>The next attempt starts at once, in a new session.</summary>
    NextSession,
}

/// <summary>Decides which failures recipes retry.</summary>
internal static class RetryRules
{
    /// <summary>Returns the narrowest scope that retries a failure, given a session to retry it in.</summary>
    public static RetryScope ScopeOf(Exception failure) => (failure as ZabException)?.Error switch
    {
        ZabError.SessionExpired => RetryScope.Expiry,
        ZabError.OperationTimeout or ZabError.ConnectionLoss or ZabError.NotReadOnly or ZabError.ThrottledOp =>
            RetryScope.Transient,
        ZabError.NoNode => RetryScope.Deletion,
        ZabError.BadVersion or ZabError.NodeExists or ZabError.QuotaExceeded or ZabError.SystemError =>
            RetryScope.RefusedWrite,
        _ => RetryScope.All,
    };

    /// <summary>True for a failure that a later attempt or another session cures without anybody's help.</summary>
    public static bool IsTransient(Exception failure) => ScopeOf(failure) <= RetryScope.Transient;

    /// <summary>True for a failure of a connect function that no later attempt cures.</summary>
    /// <param name="failure">The failure.</param>
    /// <param name="isFirst">True if the function has never succeeded, so that its settings may be wrong.</param>
    public static bool EndsConnecting(Exception failure, bool isFirst) => failure switch
    {
        ZabException => ScopeOf(failure) == RetryScope.All,
        ObjectDisposedException => true,
        _ => isFirst && failure is ArgumentException or ConfigurationException,
    };

    /// <summary>True if the decision depends on whether the chroot exists, which takes a request to find out.</summary>
    public static bool DependsOnChroot(Exception failure, RetryScope scope) =>
        ScopeOf(failure) == RetryScope.Deletion && scope is >= RetryScope.Deletion and < RetryScope.All;

    public static RetryAction Decide(Exception failure, RetryScope scope, SessionFate session, bool isChrootMissing)
    {
        return (ScopeOf(failure), session) switch
        {
            (_, SessionFate.NeverOpened or SessionFate.NotOpened) => RetryFrom(
                EndsConnecting(failure, session == SessionFate.NeverOpened) ? RetryScope.All : RetryScope.Transient),
            (RetryScope.Expiry, SessionFate.Ended) => RetryAction.NextSession,
            (RetryScope.Expiry, SessionFate.Last) => RetryFrom(RetryScope.All),
            (RetryScope.Deletion, _) when isChrootMissing => RetryFrom(RetryScope.All),
            var (needed, _) => RetryFrom(needed),
        };

        RetryAction RetryFrom(RetryScope needed) => scope >= needed ? RetryAction.Retry : RetryAction.Fail;
    }
}
