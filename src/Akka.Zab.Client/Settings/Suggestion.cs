using Akka.Configuration;

namespace Akka.Zab.Client;

/// <summary>Suggests the intended name for a misspelt one.</summary>
internal static class Suggestion
{
    /// <summary>Returns the closest name in <paramref name="known"/>; null if none is close.</summary>
    /// <param name="typed">The name as it was typed.</param>
    /// <param name="known">The valid names; the first wins a tie.</param>
    public static string? For(string typed, IEnumerable<string> known)
    {
        string[] names = [.. known];
        var plain = Plain(typed);
        if (plain.Length == 0) return null;
        string? best = null;
        var least = plain.Length <= 4 ? 2 : 3 + (plain.Length / 8);
        foreach (var name in names)
        {
            var distance = Distance(plain, Plain(name));
            if (distance >= least) continue;
            (best, least) = (name, distance);
        }
        // Prefixes and suffixes match too: provider suggests provider-name, and netty suggests dot-netty.
        return best ?? (plain.Length < 4 ? null : names.FirstOrDefault(name =>
            Plain(name).StartsWith(plain, StringComparison.Ordinal) || Plain(name).EndsWith(plain, StringComparison.Ordinal)));
    }

    /// <summary>Returns the closest setting, as a path within a section; null if none is close.</summary>
    /// <param name="typed">The key as it was typed.</param>
    /// <param name="isSection">True if the key was written as a section.</param>
    /// <param name="section">The section in the reference configuration.</param>
    public static string? ForSetting(string typed, bool isSection, Config section)
    {
        var near = section.AsEnumerable().ToDictionary(item => item.Key, item => item.Value.IsObject());
        if (For(typed, near.Keys) is { } name)
        {
            if (isSection || !near[name]) return name;
            // clientPort = 2181 suggests client-port.port.
            var inside = section.GetConfig(name).AsEnumerable().Select(item => item.Key);
            return inside.FirstOrDefault(key => Plain(typed).EndsWith(Plain(key), StringComparison.Ordinal)) is { } key
                ? $"{name}.{key}" : name;
        }
        var below = near.Where(item => item.Value).Select(item => item.Key)
            .SelectMany(parent => section.GetConfig(parent).AsEnumerable().Select(item => (Parent: parent, item.Key)))
            .ToArray();
        var found = For(typed, [.. below.Select(item => item.Key)]);
        return found is null ? null : below.Where(item => item.Key == found).Select(item => $"{item.Parent}.{found}").First();
    }

    // Normalizes a name, so that tickTime, TICK_TIME and tick-time are equal.
    private static string Plain(string name) => string.Concat(name.Where(char.IsLetterOrDigit)).ToLowerInvariant();

    /// <summary>The edit distance, counting substitutions, deletions, insertions and adjacent transpositions.</summary>
    private static int Distance(string one, string other)
    {
        if (Math.Abs(one.Length - other.Length) > 8) return int.MaxValue;
        var costs = new int[one.Length + 1, other.Length + 1];
        for (var i = 0; i <= one.Length; i++)
        {
            for (var j = 0; j <= other.Length; j++)
            {
                if (i == 0 || j == 0)
                {
                    costs[i, j] = i + j;
                    continue;
                }
                var isSame = one[i - 1] == other[j - 1];
                costs[i, j] = Math.Min(
                    Math.Min(costs[i - 1, j], costs[i, j - 1]) + 1, costs[i - 1, j - 1] + (isSame ? 0 : 1));
                if (i > 1 && j > 1 && one[i - 1] == other[j - 2] && one[i - 2] == other[j - 1])
                    costs[i, j] = Math.Min(costs[i, j], costs[i - 2, j - 2] + 1);
            }
        }
        return costs[one.Length, other.Length];
    }
}
