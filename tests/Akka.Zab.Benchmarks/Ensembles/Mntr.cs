using System.Globalization;

namespace Akka.Zab.Benchmarks.Ensembles;

/// <summary>Reads a server's metrics with ZooKeeper's <c>mntr</c> command.</summary>
internal static class Mntr
{
    public static async Task<long> ReadAsync(int port, string key)
    {
        var answer = await FourLetterClient.TryAskAsync(port, "mntr") ?? "";
        var line = answer.Split('\n').FirstOrDefault(line => line.StartsWith(key + "\t", StringComparison.Ordinal))
            ?? throw new InvalidOperationException($"The server at port {port} does not report {key}.");
        return long.Parse(line.AsSpan(key.Length + 1).Trim(), CultureInfo.InvariantCulture);
    }
}
