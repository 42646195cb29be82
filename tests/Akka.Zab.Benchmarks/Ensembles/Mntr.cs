using System.Globalization;
using System.Net;

namespace Akka.Zab.Benchmarks.Ensembles;

/// <summary>Reads a server's metrics with ZooKeeper's <c>mntr</c> command.</summary>
internal static class Mntr
{
    public static Task<long> ReadAsync(int port, string key) =>
        ReadAsync(new IPEndPoint(IPAddress.Loopback, port), key);

    public static async Task<long> ReadAsync(IPEndPoint server, string key)
    {
        var answer = await FourLetterClient.TryAskAsync(server, "mntr", TimeSpan.FromSeconds(5)) ?? "";
        var line = answer.Split('\n').FirstOrDefault(line => line.StartsWith(key + "\t", StringComparison.Ordinal))
            ?? throw new InvalidOperationException($"The server at {server} does not report {key}.");
        return long.Parse(line.AsSpan(key.Length + 1).Trim(), CultureInfo.InvariantCulture);
    }
}
