using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;

namespace Akka.Zab.Client.Recipes;

/// <summary>
/// Finds what an update has made of each element of a list: an unchanged one by its value, and a changed one by its
/// key. An equal index proves nothing, because the element may have been replaced, or the list sorted.
/// </summary>
internal sealed class ListSuccessors
{
    private static readonly string[] KeyNames = ["Id", "Key", "Name"];

    private readonly int?[] _successors;
    private readonly bool[] _isUnclear;

    /// <param name="stored">The elements before the update, with all their fields.</param>
    /// <param name="known">The same elements as the type writes them.</param>
    /// <param name="updated">The elements after the update.</param>
    /// <param name="type">The type of the elements.</param>
    public ListSuccessors(JsonElement[] stored, JsonNode?[] known, JsonArray updated, JsonTypeInfo type)
    {
        _successors = new int?[stored.Length];
        _isUnclear = new bool[stored.Length];
        var unpaired = Enumerable.Range(0, updated.Count).ToHashSet();
        var byValue = IndexesBy(updated, TextOf);
        foreach (var equal in IndexesBy(known, TextOf))
        {
            foreach (var (before, after) in equal.Zip(byValue[equal.Key])) Pair(before, after);
            // Of elements that differ only in unknown fields, the update may have kept any.
            var isMixed = equal.Any(index => !JsonElement.DeepEquals(stored[index], stored[equal.First()]));
            if (!isMixed || !byValue.Contains(equal.Key) || byValue[equal.Key].Count() == equal.Count()) continue;
            foreach (var index in equal) _isUnclear[index] = true;
        }
        var byKey = IndexesBy(updated, element => KeyOf(element, type));
        foreach (var same in IndexesBy(known, element => KeyOf(element, type)))
        {
            if (same.Key is not null && same.ToArray() is [var before] && byKey[same.Key].ToArray() is [var after])
                Pair(before, after);
        }
        // Beside a new element, a missing one may have been removed, or may have got another key.
        for (var i = 0; i < stored.Length; i++) _isUnclear[i] |= _successors[i] is null && unpaired.Count > 0;

        void Pair(int before, int after)
        {
            _successors[before] = after;
            unpaired.Remove(after);
        }
    }

    /// <summary>Returns an element's index after the update; null if it was removed.</summary>
    public int? Of(int index) => _successors[index];

    /// <summary>True if <see cref="Of"/> would be a guess.</summary>
    public bool IsUnclear(int index) => _isUnclear[index];

    private static ILookup<string?, int> IndexesBy(IEnumerable<JsonNode?> elements, Func<JsonNode?, string?> textOf) =>
        elements.Index().ToLookup(element => textOf(element.Item), static element => element.Index);

    private static string TextOf(JsonNode? node) => node?.ToJsonString() ?? "null";

    /// <summary>Returns an object's Id, Key or Name; null if it has none, or that has no value.</summary>
    private static string? KeyOf(JsonNode? element, JsonTypeInfo type)
    {
        if (element is not JsonObject fields || type.Derived(name => fields[name]?.ToString()) is not { } derived)
            return null;
        var key = KeyNames.Select(derived.FindProperty).FirstOrDefault(static property => property is not null);
        return key is null ? null : fields[key.Name]?.ToJsonString();
    }
}
