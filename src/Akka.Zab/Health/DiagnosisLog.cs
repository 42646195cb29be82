using Akka.Zab.Client.Remoting;

namespace Akka.Zab.Health;

/// <summary>Logs the findings that last, and their ends.</summary>
internal sealed class DiagnosisLog(LimitedLog log)
{
    private const string Verdict = "verdict";

    /// <summary>An election or a quick restart is over sooner.</summary>
    private static readonly TimeSpan Lasting = TimeSpan.FromSeconds(5);

    private readonly Dictionary<string, (TimeSpan Since, string What)> _open = [];

    public void Update(Diagnosis diagnosis, TimeSpan now)
    {
        var current = diagnosis.Findings.Where(static finding => finding.ConcernsQuorum).DistinctBy(KeyOf)
            .ToDictionary(KeyOf, static finding => (finding.What, finding.Next));
        if (diagnosis.CanWrite != true) current[Verdict] = (diagnosis.Verdict, diagnosis.Detail);
        foreach (var (key, (_, what)) in _open.Where(open => !current.ContainsKey(open.Key)))
        {
            _open.Remove(key);
            log.End(key, key == Verdict ? $"The ensemble can write. {diagnosis.Verdict}." : $"No longer true: {what}.");
        }
        foreach (var (key, (what, next)) in current)
        {
            var since = _open.TryGetValue(key, out var open) ? open.Since : now;
            _open[key] = (since, what);
            if (now - since >= Lasting) log.Warn(key, $"{what}. {next}");
        }
    }

    // A very slow journal counts as stalled during a part of each write.
    private static string KeyOf(Finding finding) =>
        $"{(finding.Kind == FindingKind.JournalSlow ? FindingKind.JournalStalled : finding.Kind)} "
        + string.Join(' ', finding.Servers);
}
