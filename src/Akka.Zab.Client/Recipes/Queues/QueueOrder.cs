using System.Globalization;

namespace Akka.Zab.Client.Recipes;

/// <summary>The unclaimed items of a <see cref="ZabQueue"/>, by name, in the order of their delivery.</summary>
internal sealed class QueueOrder
{
    private const int PriorityLength = 3, DueStart = 4, DueLength = 15, SequenceLength = 10;

    private readonly SortedSet<string> _ready = new(Comparer<string>.Create(ByTurn));
    private readonly SortedSet<string> _delayed = new(Comparer<string>.Create(ByDue));

    /// <summary>When the next delayed item is due, in Unix milliseconds; null if there is none.</summary>
    public long? NextDue => _delayed.Min is { } name ? DueOf(name) : null;

    /// <summary>Returns an item's name without its sequence number.</summary>
    public static string PrefixOf(int priority, long due, string id) =>
        string.Create(CultureInfo.InvariantCulture, $"{priority:D3}-{due:D15}-{id}-");

    /// <summary>True for <c>PRIORITY-DUE-ID-SEQUENCE</c>; other children are not items.</summary>
    public static bool IsItem(string name) =>
        name.Length >= 63 && name[3] == '-' && name[19] == '-' && name[52] == '-'
        && !name.AsSpan(0, PriorityLength).ContainsAnyExceptInRange('0', '9')
        && !name.AsSpan(DueStart, DueLength).ContainsAnyExceptInRange('0', '9');

    public void Set(string name, bool isAvailable)
    {
        if (!IsItem(name)) return;
        _ready.Remove(name);
        if (isAvailable) _delayed.Add(name);
        else _delayed.Remove(name);
    }

    /// <summary>Returns the item to deliver at a time in Unix milliseconds; null if none is due.</summary>
    public string? First(long now)
    {
        while (NextDue <= now) MoveFirst(_delayed, _ready);
        // The clock may have gone back.
        while (_ready.Min is { } name && DueOf(name) > now) MoveFirst(_ready, _delayed);
        return _ready.Min;
    }

    private static void MoveFirst(SortedSet<string> from, SortedSet<string> to)
    {
        to.Add(from.Min!);
        from.Remove(from.Min!);
    }

    private static long DueOf(string name) =>
        long.Parse(name.AsSpan(DueStart, DueLength), CultureInfo.InvariantCulture);

    private static int ByDue(string x, string y) =>
        string.CompareOrdinal(x, DueStart, y, DueStart, DueLength) is not 0 and var order ? order : ByTurn(x, y);

    private static int ByTurn(string x, string y)
    {
        var order = string.CompareOrdinal(x, 0, y, 0, PriorityLength);
        if (order == 0) order = x.AsSpan()[^SequenceLength..].SequenceCompareTo(y.AsSpan()[^SequenceLength..]);
        return order != 0 ? order : string.CompareOrdinal(x, y);
    }
}
