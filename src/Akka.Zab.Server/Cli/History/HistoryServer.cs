using Akka.Zab.Client;
using Akka.Zab.Client.Transport;

namespace Akka.Zab.Server.Cli.History;

/// <summary>Chooses the server for a history command. Each server has its own history, and one that was down or replaced has less.</summary>
internal static class HistoryServer
{
    /// <summary>How long a command waits for the servers' answers, which is what a server that is down costs.</summary>
    public static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(2);

    /// <summary>Sorts a connection string, beginning with the server whose history reaches furthest back without a gap.</summary>
    /// <param name="servers">The connection string.</param>
    /// <param name="connect">Opens a session with the servers of a connection string.</param>
    /// <param name="timeout">How long the servers may take to answer.</param>
    /// <param name="stop">Cancels the choice.</param>
    public static async Task<string> SortAsync(
        string servers, Func<string, CancellationToken, Task<ZabClient>> connect, TimeSpan timeout, CancellationToken stop)
    {
        var (addresses, chroot) = ConnectString.Parse(servers);
        if (addresses.Count == 1) return servers;
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter(timeout);
        var starts = await Task.WhenAll(addresses.Select(address => CompleteSinceAsync(address + chroot)));
        return string.Join(',', addresses.Zip(starts).OrderBy(static pair => pair.Second).Select(static pair => pair.First)) + chroot;

        async Task<long> CompleteSinceAsync(string server)
        {
            try
            {
                await using var client = await connect(server, limit.Token);
                var range = await client.GetHistoryRangeAsync(limit.Token);
                return (range.Gaps is [.., var gap] ? gap.After : range.Oldest).Zxid;
            }
            catch (Exception e) when (e is ZabException or OperationCanceledException)
            {
                return long.MaxValue;
            }
        }
    }
}
