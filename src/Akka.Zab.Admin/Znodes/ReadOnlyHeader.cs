using Akka.Zab.Client;
using Microsoft.AspNetCore.Http;

namespace Akka.Zab.Admin.Znodes;

/// <summary>The header of a response that comes from a server without a leader, and so may be stale.</summary>
internal static class ReadOnlyHeader
{
    private const string Name = "Zab-Read-Only";

    /// <summary>True if the response has the header.</summary>
    public static bool IsSet(HttpResponse response) => response.Headers.ContainsKey(Name);

    /// <summary>
    /// Runs a read, and sets the header if the client was read-only at any time meanwhile, also if the read fails.
    /// The state after the read would not tell, because the server can find a leader right after it has answered.
    /// </summary>
    public static async Task<T> TrackAsync<T>(HttpResponse response, ZabClient zab, Func<Task<T>> read)
    {
        var wasReadOnly = false;
        try
        {
            using var _ = zab.Session.OnState(state => wasReadOnly |= state == ConnectionState.ConnectedReadOnly);
            var result = await read().ConfigureAwait(false);
            // A long poll of a session that has lost its server ends with the state from before the outage.
            wasReadOnly |= zab.State == ConnectionState.Disconnected;
            return result;
        }
        finally
        {
            if (wasReadOnly) response.Headers[Name] = "true";
            else response.Headers.Remove(Name);
        }
    }
}
