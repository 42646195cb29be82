using Microsoft.AspNetCore.Http;

namespace Akka.Zab.Admin;

/// <summary>Boolean query parameters. A name without a value means true.</summary>
internal static class QueryFlags
{
    /// <summary>Returns a parameter's value; null if it is absent.</summary>
    /// <exception cref="FormatException">The value is not a boolean, or the parameter is repeated.</exception>
    public static bool? Flag(this IQueryCollection query, string name) => !query.TryGetValue(name, out var values)
        ? null
        : (values is [{ } value] ? value.ToLowerInvariant() : null) switch
        {
            "" or "true" or "1" or "yes" or "on" => true,
            "false" or "0" or "no" or "off" => false,
            _ => throw new FormatException($"\"{name}\" must be true or false, and be given once."),
        };

    /// <summary>Returns the query without those of the named parameters that are false.</summary>
    /// <exception cref="FormatException">One of them is invalid.</exception>
    public static IQueryCollection WithoutFalse(this IQueryCollection query, params string[] names) => new QueryCollection(
        query.Where(pair => !names.Contains(pair.Key) || query.Flag(pair.Key) == true).ToDictionary(StringComparer.OrdinalIgnoreCase));
}
