namespace Akka.Zab.Client;

/// <summary>Sets of values by key, with additions and removals in constant time.</summary>
internal sealed class SetIndex<TKey, TValue> where TKey : notnull
{
    private readonly Dictionary<TKey, HashSet<TValue>> _sets = [];

    public IReadOnlyCollection<TValue> this[TKey key] =>
        _sets.TryGetValue(key, out var set) ? set : Array.Empty<TValue>();

    public bool IsEmpty => _sets.Count == 0;

    public IEnumerable<TValue> Values => _sets.Values.SelectMany(static set => set);

    public void Add(TKey key, TValue value)
    {
        if (!_sets.TryGetValue(key, out var set)) _sets[key] = set = [];
        set.Add(value);
    }

    public void Remove(TKey key, TValue value)
    {
        if (_sets.TryGetValue(key, out var set) && set.Remove(value) && set.Count == 0) _sets.Remove(key);
    }
}
