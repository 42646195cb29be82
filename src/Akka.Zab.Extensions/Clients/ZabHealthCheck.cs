using Akka.Zab.Client;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Akka.Zab.Extensions;

/// <summary>
/// Healthy while the client is connected; degraded while it looks for another server and its session may live;
/// unhealthy before the first connection, when the session has ended, and when no server has been reached for the
/// session timeout. It asks nobody: the client knows by its heartbeats.
/// </summary>
internal sealed class ZabHealthCheck(ZabClientProvider clients, TimeSpan sessionTimeout) : IHealthCheck
{
    public Task<HealthCheckResult> CheckHealthAsync(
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
        var state = client.State;
        data["state"] = state.ToString();
        data["session"] = $"0x{client.SessionId:x}";
        data["zxid"] = $"0x{client.Hub.LastZxid:x}";
        return state switch
        {
            ConnectionState.Connected => Result(HealthStatus.Healthy, "Connected to the ensemble."),
            ConnectionState.ConnectedReadOnly => Result(
                HealthStatus.Degraded, "Connected to a server that has no leader; it answers reads only."),
            // Only a client that does not expire its session by itself stays disconnected for so long.
            ConnectionState.Disconnected when clients.Monitor.DisconnectedFor > sessionTimeout => Result(
                context.Registration.FailureStatus, $"No server has been reached for the session timeout of {sessionTimeout:c}."),
            ConnectionState.Disconnected => Result(
                HealthStatus.Degraded, "The connection is lost. The client is reconnecting, and its session may still be alive."),
            ConnectionState.Expired => Result(
                context.Registration.FailureStatus,
                $"The session has expired, and with it its locks and ephemeral znodes. {clients.Monitor.Failure}".TrimEnd()),
            _ => Result(context.Registration.FailureStatus, "The client is closed."),
        };

        Task<HealthCheckResult> Result(HealthStatus status, string description) =>
            Task.FromResult(new HealthCheckResult(status, description, null, data));
    }
}
