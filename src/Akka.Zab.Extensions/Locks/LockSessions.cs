using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Extensions;

/// <summary>Obtains the sessions for a lock acquisition, within the caller's timeout.</summary>
/// <param name="clients">Where sessions come from.</param>
/// <param name="monitor">Knows whether there is an outage.</param>
/// <param name="connectTimeout">The longest wait during an outage.</param>
/// <param name="time">The clock.</param>
internal sealed class LockSessions(
    IZabClientProvider clients, ConnectionMonitor monitor, TimeSpan connectTimeout, TimeProvider time)
{
    public ConnectionMonitor Monitor => monitor;

    /// <summary>Ends the wait for a session only once every server has failed, however short the timeout.</summary>
    public TimedSessions Timed => field ??= new(new SessionSource(clients.GetAsync), time, WhenUnreachableAsync)
    {
        IsFatal = static failure => failure is not OperationTimeoutException,
    };

    private async Task<string> WhenUnreachableAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        var limit = connectTimeout >= TimeSpan.Zero && connectTimeout < timeout ? connectTimeout : timeout;
        await TimedSessions.DelayAsync(limit, time, cancellationToken).ConfigureAwait(false);
        return await monitor.WhenUnreachable().WaitAsync(cancellationToken).ConfigureAwait(false);
    }
}
