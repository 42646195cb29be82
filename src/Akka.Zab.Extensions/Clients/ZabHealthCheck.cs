using Akka.Zab.Client;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Akka.Zab.Extensions;

/// <summary>
/// Healthy while the client is connected; degraded while it looks for another server and its session may live;
/// unhealthy before the first connection, when the session has ended, and when no server has been reached for the
/// session timeout. The state comes from the heartbeats; only a chroot, which must exist, takes a request.
/// </summary>
/// <param name="clients">The host's sessions.</param>
/// <param name="sessionTimeout">Their timeout.</param>
/// <param name="reachesPeers">
/// True if the host is a cluster node that reaches other nodes. An outage then only degrades it, because it is probably
/// the servers' own, and would fail the readiness of every node.
/// </param>
internal sealed class ZabHealthCheck(ZabClientProvider clients, TimeSpan sessionTimeout, Func<bool> reachesPeers)
    : IHealthCheck
{
    // A chroot that existed at the last check is not worth delaying a probe for.
    private static readonly TimeSpan RecheckTimeout = TimeSpan.FromMilliseconds(500);

    public async Task<HealthCheckResult> CheckHealthAsync(
        HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        var data = new Dictionary<string, object>();
        if (clients.Sessions.Last is not { } client)
        {
            return Result(
                context.Registration.FailureStatus,
                clients.Monitor.Failure is { } failure
                    ? $"No connection to the ensemble: {failure}"
                    : "No connection to the ensemble yet.");
        }
        var isChrootMissing = client.ChrootPath is not null && IsConnected(client.State)
            && await IsChrootMissingAsync(client, cancellationToken).ConfigureAwait(false);
        // The state is read after the probe, during which the connection may have been lost.
        var state = client.State;
        data["state"] = state.ToString();
        data["session"] = $"0x{client.SessionId:x}";
        data["zxid"] = $"0x{client.Session.LastZxid:x}";
        if (IsConnected(state) && client.ChrootPath is { } chroot)
        {
            if (isChrootMissing) return Result(context.Registration.FailureStatus, ErrorDetails.MissingChroot(chroot));
            if (!client.IsChrootSeen)
                return Result(HealthStatus.Degraded, $"The server has not confirmed that the chroot {chroot} exists.");
        }
        var allWork = clients.ShutdownOrder.Work;
        var overdue = allWork.FirstOrDefault(static work => work.IsOverdue);
        var refused = allWork.FirstOrDefault(static work => work.Refusal is not null);
        // A final failure is only mentioned, because nothing would end that status before the job's next occurrence.
        var failed = allWork.Select(static work => work.Failure).MaxBy(static failure => failure?.IsRetried);
        return state switch
        {
            ConnectionState.Connected when refused is not null => Result(
                HealthStatus.Degraded, $"This process cannot join {refused.Path}: {refused.Refusal}"),
            ConnectionState.Connected when overdue is not null => Result(
                HealthStatus.Degraded, $"The work at {overdue.Path} should have ended, but still runs."),
            ConnectionState.Connected when failed is var (isRetried, text) =>
                Result(isRetried ? HealthStatus.Degraded : HealthStatus.Healthy, text),
            ConnectionState.Connected => Result(HealthStatus.Healthy, "Connected to the ensemble."),
            ConnectionState.ConnectedReadOnly => Result(
                HealthStatus.Degraded, "Connected to a server that has no leader; it answers reads only."),
            // Only a client that does not expire its session by itself stays disconnected for so long.
            ConnectionState.Disconnected when clients.Monitor.DisconnectedFor > sessionTimeout => Result(
                OutageStatus(), $"No server has been reached for the session timeout of {sessionTimeout:c}."),
            ConnectionState.Disconnected => Result(
                HealthStatus.Degraded, "The connection is lost. The client is reconnecting, and its session may still be alive."),
            ConnectionState.Expired => Result(
                OutageStatus(),
                $"The session has expired, and with it its locks and ephemeral znodes. {clients.Monitor.Failure}".TrimEnd()),
            _ => Result(context.Registration.FailureStatus, "The client is closed."),
        };

        HealthStatus OutageStatus() =>
            !clients.Monitor.IsRefused && reachesPeers() ? HealthStatus.Degraded : context.Registration.FailureStatus;

        HealthCheckResult Result(HealthStatus status, string description) => new(status, description, null, data);
    }

    private static bool IsConnected(ConnectionState state) => state is ConnectionState.Connected or ConnectionState.ConnectedReadOnly;

    /// <summary>Returns false also if the server does not answer in time, or the connection is lost.</summary>
    private async Task<bool> IsChrootMissingAsync(ZabClient client, CancellationToken cancellationToken)
    {
        // The client keeps a read for its next connection, so the probe alone would wait for the whole outage.
        var lost = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        using var subscription = client.Session.OnState(state =>
        {
            if (!IsConnected(state)) lost.TrySetResult(false);
        });
        try
        {
            return await Task.WhenAny(client.ProbeMissingChrootAsync(CancellationToken.None), lost.Task).Unwrap()
                .WaitAsync(client.IsChrootSeen ? RecheckTimeout : sessionTimeout / 2, cancellationToken).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            return false;
        }
    }
}
