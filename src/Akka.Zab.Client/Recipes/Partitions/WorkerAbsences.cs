using System.Globalization;
using System.Text;

namespace Akka.Zab.Client.Recipes;

/// <summary>
/// The departed workers that keep their shares. They are stored, as lines of <c>TIME NAME</c>, so that a change of
/// coordinator does not restart their grace periods.
/// </summary>
/// <param name="Since">When each was first missed, in Unix milliseconds of the servers' clock.</param>
internal sealed record WorkerAbsences(IReadOnlyDictionary<string, long> Since)
{
    /// <summary>Parses a znode's data, and skips invalid lines.</summary>
    public static WorkerAbsences Parse(byte[]? data)
    {
        var since = new Dictionary<string, long>(StringComparer.Ordinal);
        foreach (var line in Encoding.UTF8.GetString(data ?? []).Split('\n'))
        {
            if (line.Split(' ', 2) is [var digits, var name]
                && long.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var time))
                since[name] = time;
        }
        return new WorkerAbsences(since);
    }

    /// <summary>Returns the missing workers whose grace period has not ended. A future time counts as now.</summary>
    public WorkerAbsences Next(IEnumerable<string> missing, long now, TimeSpan gracePeriod) => new(missing
        .Select(name => (Name: name, Time: Math.Min(now, Since.GetValueOrDefault(name, now))))
        .Where(absence => now - absence.Time < (long)gracePeriod.TotalMilliseconds)
        .ToDictionary(StringComparer.Ordinal));

    /// <summary>The time until the first grace period ends; infinite if there is none.</summary>
    public TimeSpan UntilFirstEnds(long now, TimeSpan gracePeriod) => Since.Count == 0
        ? Timeout.InfiniteTimeSpan
        : TimeSpan.FromMilliseconds(Math.Max(0, Since.Values.Min() + (long)gracePeriod.TotalMilliseconds - now));

    public byte[] ToBytes() => Encoding.UTF8.GetBytes(string.Concat(Since
        .OrderBy(static absence => absence.Key, StringComparer.Ordinal)
        .Select(static absence => string.Create(CultureInfo.InvariantCulture, $"{absence.Value} {absence.Key}\n"))));
}
