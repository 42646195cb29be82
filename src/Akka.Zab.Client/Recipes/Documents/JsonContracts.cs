using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Akka.Zab.Client.Recipes;

/// <summary>Finds the serializer's contracts for the parts of a document. Null means that a part is opaque.</summary>
internal static class JsonContracts
{
    /// <summary>Parses a document as leniently as the serializer does.</summary>
    public static JsonDocument Parse(this JsonTypeInfo type, byte[] json) => JsonDocument.Parse(json, new()
    {
        AllowTrailingCommas = type.Options.AllowTrailingCommas,
        CommentHandling = type.Options.ReadCommentHandling,
        MaxDepth = type.Options.MaxDepth,
    });

    /// <summary>Returns the contract of the derived type that a discriminator names, or else the type's own.</summary>
    /// <param name="type">The declared type.</param>
    /// <param name="valueOf">Returns the text of one of the object's fields; null if it is missing.</param>
    public static JsonTypeInfo? Derived(this JsonTypeInfo type, Func<string, string?> valueOf) =>
        type.PolymorphismOptions is { } types && valueOf(types.TypeDiscriminatorPropertyName) is { } name
        && types.DerivedTypes.FirstOrDefault(one => $"{one.TypeDiscriminator}" == name).DerivedType is { } derived
            ? Of(derived, type.Options)
            : type;

    /// <inheritdoc cref="Derived(JsonTypeInfo, Func{string, string})"/>
    public static JsonTypeInfo? Derived(this JsonTypeInfo type, JsonElement value) =>
        type.Derived(name => value.TryGetProperty(name, out var field) ? field.ToString() : null);

    /// <summary>Returns the property that a field is read into, preferring its exact spelling; null if none.</summary>
    public static JsonPropertyInfo? FindProperty(this JsonTypeInfo type, string name)
    {
        // An ignored property has no accessors.
        var used = type.Properties.Where(static one => !one.IsExtensionData && (one.Get, one.Set) != (null, null));
        return used.FirstOrDefault(one => one.Name == name)
            ?? used.FirstOrDefault(one => one.Name.Equals(name, StringComparison.OrdinalIgnoreCase));
    }

    /// <summary>Returns the contract of a property's value.</summary>
    public static JsonTypeInfo? ValueContract(this JsonPropertyInfo property) =>
        property.CustomConverter is null ? Of(property.PropertyType, property.Options) : null;

    /// <summary>Returns the contract of a list's elements or of a dictionary's values.</summary>
    public static JsonTypeInfo? ElementContract(this JsonTypeInfo type) =>
        type.ElementType is { } element ? Of(element, type.Options) : null;

    private static JsonTypeInfo? Of(Type type, JsonSerializerOptions options) =>
        options.TryGetTypeInfo(Nullable.GetUnderlyingType(type) ?? type, out var contract)
        && contract.Kind != JsonTypeInfoKind.None
            ? contract
            : null;
}
