using System.Globalization;
using System.Text.Json;
using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;
using Microsoft.Extensions.Configuration;

namespace Akka.Zab.Extensions;

/// <summary>From znodes to the keys and values of a configuration. Pure.</summary>
internal static class ConfigurationValues
{
    private static readonly JsonDocumentOptions Lenient = new()
    {
        CommentHandling = JsonCommentHandling.Skip,
        AllowTrailingCommas = true,
    };

    /// <summary>The values of a subtree. Keys ignore case; of two znodes with one key, the later write wins.</summary>
    /// <param name="root">Its root, which is no value itself.</param>
    /// <param name="tree">Its znodes by path, in ordinal order.</param>
    public static Dictionary<string, string?> OfSubtree(string root, IReadOnlyDictionary<string, CachedZnode> tree)
    {
        var values = new Dictionary<string, string?>(tree.Count, StringComparer.OrdinalIgnoreCase);
        var sections = new HashSet<string>(StringComparer.Ordinal).GetAlternateLookup<ReadOnlySpan<char>>();
        var znodes = tree.Where(static pair => !pair.Key.EndsWith($"/{LastingZnode.Keeper}", StringComparison.Ordinal));
        foreach (var (path, _) in znodes) sections.Add(path.AsSpan(0, path.LastIndexOf('/')));
        // Sorting is only worth its cost where two znodes have one key.
        if (Fill(znodes) > values.Count) Fill(znodes.OrderBy(static pair => pair.Value.ModifiedZxid));
        return values;

        int Fill(IEnumerable<KeyValuePair<string, CachedZnode>> inOrder)
        {
            var count = 0;
            foreach (var (path, znode) in inOrder)
            {
                if (path.Length <= root.Length) continue;
                if (znode.Data is not { Length: > 0 } && sections.Contains(path)) continue;
                var key = string.Create(
                    path.Length - root.Length - 1, path,
                    static (chars, path) => path.AsSpan(^chars.Length).Replace(chars, '/', ':'));
                values[key] = ZnodeText.Read(znode.Data);
                count++;
            }
            return count;
        }
    }

    /// <summary>The values of a JSON document.</summary>
    /// <exception cref="FormatException">It is none, or no object; the message is a sentence.</exception>
    public static Dictionary<string, string?> OfJson(string path, byte[]? data)
    {
        try
        {
            using var document = JsonDocument.Parse(ZnodeText.Json(data).ToArray(), Lenient);
            if (document.RootElement.ValueKind != JsonValueKind.Object)
                throw new FormatException($"The data of {path} is JSON, but not an object.");
            var values = new Dictionary<string, string?>(StringComparer.OrdinalIgnoreCase);
            Add(values, "", document.RootElement);
            return values;
        }
        catch (JsonException e)
        {
            throw new FormatException($"The data of {path} is not JSON: {ZnodeText.Fault(e)}", e);
        }
    }

    private static void Add(Dictionary<string, string?> values, string key, JsonElement element)
    {
        switch (element.ValueKind)
        {
            case JsonValueKind.Object:
                var isEmpty = true;
                foreach (var property in element.EnumerateObject())
                {
                    isEmpty = false;
                    Add(values, Below(key, property.Name), property.Value);
                }
                if (isEmpty && key.Length > 0) values[key] = null;
                break;
            case JsonValueKind.Array:
                var index = 0;
                foreach (var item in element.EnumerateArray())
                    Add(values, Below(key, (index++).ToString(CultureInfo.InvariantCulture)), item);
                if (index == 0) values[key] = "";
                break;
            case JsonValueKind.Null:
                values[key] = null;
                break;
            default:
                values[key] = element.ToString();
                break;
        }
    }

    private static string Below(string section, string name) =>
        section.Length == 0 ? name : ConfigurationPath.Combine(section, name);
}
