namespace Akka.Zab.Extensions;

/// <summary>
/// The leadership term of a service added with <c>AddLeaderService</c>. Inject it into that service or its
/// dependencies, which are created again for each term.
/// </summary>
public interface ILeadership
{
    /// <summary>
    /// A number that increases with every new leader. Pass it to the resource that only the leader may change, which
    /// must reject a token lower than the highest it has seen.
    /// </summary>
    /// <exception cref="InvalidOperationException">Used outside the scope of a leader service.</exception>
    long FencingToken { get; }

    /// <summary>
    /// Cancelled when leadership is lost. The service's stopping token is cancelled too, and its <c>StopAsync</c> is
    /// called. None of this depends on the thread pool.
    /// </summary>
    /// <exception cref="InvalidOperationException">Used outside the scope of a leader service.</exception>
    CancellationToken Lost { get; }
}
