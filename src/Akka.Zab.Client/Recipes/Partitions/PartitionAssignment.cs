using System.Globalization;
using System.Text;

namespace Akka.Zab.Client.Recipes;

/// <summary>
/// The partitions that each worker should own. It is stored as text: <c>partitions 12</c>, then a line such as
/// <c>0-2,7 name</c> for each worker.
/// </summary>
/// <param name="Count">The number of partitions.</param>
/// <param name="Shares">The partitions by worker name, in ascending order. No partition is in two shares.</param>
internal sealed record PartitionAssignment(int Count, IReadOnlyDictionary<string, int[]> Shares)
{
    /// <summary>The most partitions. Their numbers take at most 300 KB, which leaves a znode room for names.</summary>
    public const int MaxCount = 50_000;

    private const string Header = "partitions ";

    public static PartitionAssignment Empty(int count) => new(count, new Dictionary<string, int[]>());

    /// <summary>Parses a znode's data; returns null if it is not an assignment.</summary>
    public static PartitionAssignment? Parse(byte[]? data)
    {
        var lines = Encoding.UTF8.GetString(data ?? []).Split('\n', StringSplitOptions.RemoveEmptyEntries);
        if (lines.Length == 0 || !lines[0].StartsWith(Header, StringComparison.Ordinal)) return null;
        if (ParseNumber(lines[0].AsSpan(Header.Length)) is not (> 0 and <= MaxCount and var count)) return null;
        var isAssigned = new bool[count];
        var shares = new Dictionary<string, int[]>(StringComparer.Ordinal);
        foreach (var line in lines.Skip(1))
        {
            if (line.Split(' ', 2) is not [var ranges, { Length: > 0 } name]) return null;
            if (ParseShare(ranges, isAssigned) is not { } share || !shares.TryAdd(name, share)) return null;
        }
        return new PartitionAssignment(count, shares);
    }

    /// <summary>Gives a worker a share, and removes its partitions from the other shares.</summary>
    public PartitionAssignment WithShare(string name, int[] share)
    {
        var moved = share.ToHashSet();
        var shares = Shares.ToDictionary(
            static other => other.Key, other => Array.FindAll(other.Value, partition => !moved.Contains(partition)));
        // The share may date from a higher count.
        shares[name] = Array.FindAll(share, partition => partition < Count);
        return this with { Shares = shares };
    }

    public byte[] ToBytes()
    {
        var text = new StringBuilder(Header).Append(Count).Append('\n');
        foreach (var (name, share) in Shares.OrderBy(static share => share.Key, StringComparer.Ordinal))
            text.AppendJoin(',', Ranges(share, '-')).Append(' ').Append(name).Append('\n');
        return Encoding.UTF8.GetBytes(text.ToString());
    }

    /// <summary>Writes ascending numbers as ranges, such as <c>0-2</c> and <c>7</c>.</summary>
    public static IEnumerable<string> Ranges(int[] numbers, char dash)
    {
        for (var i = 0; i < numbers.Length; i++)
        {
            var first = i;
            while (i + 1 < numbers.Length && numbers[i + 1] == numbers[i] + 1) i++;
            yield return i > first ? $"{numbers[first]}{dash}{numbers[i]}" : $"{numbers[i]}";
        }
    }

    /// <summary>Parses ranges and marks their partitions; returns null if one is invalid or already marked.</summary>
    public static int[]? ParseShare(string ranges, bool[] isAssigned)
    {
        var share = new List<int>();
        foreach (var range in ranges.Split(',', StringSplitOptions.RemoveEmptyEntries))
        {
            var ends = range.Split('-', 2);
            var (first, last) = (ParseNumber(ends[0]), ParseNumber(ends[^1]));
            if (first < 0 || last < first || last >= isAssigned.Length) return null;
            for (var partition = first; partition <= last; partition++)
            {
                if (isAssigned[partition]) return null;
                isAssigned[partition] = true;
                share.Add(partition);
            }
        }
        return [.. share.Order()];
    }

    private static int ParseNumber(ReadOnlySpan<char> text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : -1;
}
