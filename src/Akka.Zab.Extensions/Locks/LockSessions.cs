using Akka.Zab.Client;

namespace Akka.Zab.Extensions;

/// <summary>Obtains the session for a lock acquisition, within the caller's timeout.</summary>
/// <param name="clients">Where sessions come from.</param>
/// <param name="monitor">Knows whether there is an outage.</param>
/// <param name="connectTimeout">The longest wait during an outage.</param>
/// <param name="time">The clock.</param>
internal sealed class LockSessions(IZabClientProvider clients, ConnectionMonitor monitor, TimeSpan connectTimeout, TimeProvider time)
{
    public ConnectionMonitor Monitor => monitor;

    /// <summary>
    /// Waits for a session. The timeout ends the wait only once every server has failed, so that a free lock is granted
    /// while the connection is still being made.
    /// </summary>
    /// <param name="name">The lock's name, for the error.</param>
    /// <param name="timeout">Zero or more.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="OperationTimeoutException">No server could be reached.</exception>
    public async ValueTask<ZabClient> GetAsync(string name, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var first = clients.GetAsync(cancellationToken);
        if (first.IsCompleted) return await first.ConfigureAwait(false);
        using var done = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var outage = OutageAsync(timeout, done.Token);
        try
        {
            for (var connecting = first.AsTask(); ; connecting = clients.GetAsync(cancellationToken).AsTask())
            {
                await Task.WhenAny(connecting, outage).ConfigureAwait(false);
                // The attempt is shared, so it may have used most of its time before this call.
                if (connecting.IsCompleted && connecting.Exception?.InnerException is not OperationTimeoutException)
                    return await connecting.ConfigureAwait(false);
                if (!outage.IsCompleted) continue;
                var reason = await outage.ConfigureAwait(false);
                throw new OperationTimeoutException().Because(
                    $"No server could be reached, so it is unknown who holds the lock \"{name}\". {reason}");
            }
        }
        finally
        {
            await done.CancelAsync().ConfigureAwait(false);
        }
    }

    private async Task<string> OutageAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        var limit = connectTimeout >= TimeSpan.Zero && connectTimeout < timeout ? connectTimeout : timeout;
        // A timer's delay is limited to 49 days.
        await Task.Delay(limit.TotalMilliseconds > int.MaxValue ? Timeout.InfiniteTimeSpan : limit, time, cancellationToken)
            .ConfigureAwait(false);
        return await monitor.WhenUnreachable().WaitAsync(cancellationToken).ConfigureAwait(false);
    }
}
