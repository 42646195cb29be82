using System.Globalization;

namespace Akka.Zab.Pages.Locks;

/// <summary>Shows the names that lock providers and leases percent-encode as the application wrote them.</summary>
internal static class RecipeName
{
    /// <summary>Decodes a name, unless the result has invisible characters. Empty is the root.</summary>
    public static string Of(string stored) => Uri.UnescapeDataString(stored) switch
    {
        "" => "/",
        var decoded => decoded.Any(IsInvisible) ? stored : decoded,
    };

    /// <summary>Decodes a path, and quotes each name that has a slash, which would read as another path.</summary>
    public static string OfPath(string stored) => "/" + string.Join('/', stored
        .Split('/', StringSplitOptions.RemoveEmptyEntries).Select(Of)
        .Select(static name => name.Contains('/', StringComparison.Ordinal) ? $"\"{name}\"" : name));

    private static bool IsInvisible(char c) =>
        char.GetUnicodeCategory(c) is UnicodeCategory.Control or UnicodeCategory.Format;
}
