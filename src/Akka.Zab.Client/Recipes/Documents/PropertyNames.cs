using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Akka.Zab.Client.Recipes;

/// <summary>
/// Spells a document's field names as its type does, because the serializer silently skips one in another case. Its
/// option for that cannot be changed on the caller's <see cref="JsonTypeInfo"/>.
/// </summary>
internal static class PropertyNames
{
    /// <summary>Replaces only the names, so that errors keep their positions. Returns invalid JSON unchanged.</summary>
    public static byte[] Respell(byte[] json, JsonTypeInfo type)
    {
        if (json.Length == 0) return json;
        try
        {
            using var document = type.Parse(json);
            var (result, copied) = (new List<byte>(json.Length), 0);
            foreach (var (field, name) in FindMisspelled(document.RootElement, type))
            {
                // The document refers to the array that it was parsed from.
                var stored = JsonMarshal.GetRawUtf8PropertyName(field);
                json.AsSpan().Overlaps(stored, out var start);
                result.AddRange(json.AsSpan(copied..start));
                result.AddRange(JsonEncodedText.Encode(name).EncodedUtf8Bytes);
                copied = start + stored.Length;
            }
            result.AddRange(json.AsSpan(copied));
            return [.. result];
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            // The serializer reports the fault. The second exception is that of a name that is not UTF-8.
            return json;
        }
    }

    /// <summary>Returns the fields in the order of the document.</summary>
    private static IEnumerable<(JsonProperty Field, string Name)> FindMisspelled(JsonElement value, JsonTypeInfo? type)
    {
        var discriminator = type?.PolymorphismOptions?.TypeDiscriminatorPropertyName;
        if (type is not null && value.ValueKind == JsonValueKind.Object) type = type.Derived(value);
        return (value.ValueKind, type?.Kind) switch
        {
            (JsonValueKind.Array, JsonTypeInfoKind.Enumerable) =>
                value.EnumerateArray().SelectMany(element => FindMisspelled(element, type!.ElementContract())),
            (JsonValueKind.Object, JsonTypeInfoKind.Dictionary) =>
                value.EnumerateObject().SelectMany(entry => FindMisspelled(entry.Value, type!.ElementContract())),
            (JsonValueKind.Object, JsonTypeInfoKind.Object) => value.EnumerateObject().SelectMany(InField),
            _ => [],
        };

        IEnumerable<(JsonProperty, string)> InField(JsonProperty field)
        {
            if (field.Name == discriminator || type!.FindProperty(field.Name) is not { } property) return [];
            var inner = FindMisspelled(field.Value, property.ValueContract());
            return property.Name == field.Name ? inner : inner.Prepend((field, property.Name));
        }
    }
}
