using Akka.Zab.Protocol;

namespace Akka.Zab.Server.Cli.Status;

/// <summary>A server's report, with its id and its view of the membership, which only the word <c>conf</c> shows.</summary>
/// <param name="Report">The report.</param>
/// <param name="Id">The server id; null if it is unknown.</param>
/// <param name="Ensemble">The membership; null if it is unknown, or the server is standalone.</param>
internal sealed record MemberReport(ServerReport Report, int? Id = null, Ensemble? Ensemble = null)
{
    /// <summary>The line that names the server's data folder; null if it is unknown.</summary>
    public string? DataFolder { get; init; }

    /// <summary>Reads the answer to <c>conf</c>.</summary>
    public static MemberReport FromConf(ServerReport report, string conf)
    {
        var lines = conf.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        var id = lines.FirstOrDefault(static line => line.StartsWith("serverId=", StringComparison.Ordinal))?.Split('=')[1];
        if (id is null || !EnsembleText.TryParseNumber(id, 0, ServerSet.Greatest, out var number)) return new MemberReport(report);
        var members = string.Join('\n', lines.SkipWhile(static line => line != "membership:").Skip(1));
        // The version comes last. A truncated list would have smaller quorums.
        var isComplete = lines[^1].StartsWith("version=", StringComparison.Ordinal);
        return new MemberReport(
            report, number, isComplete && EnsembleText.TryParse(members, out var ensemble) ? ensemble : null)
        {
            DataFolder = Array.Find(lines, static line => line.StartsWith("dataDir=", StringComparison.Ordinal)),
        };
    }
}
