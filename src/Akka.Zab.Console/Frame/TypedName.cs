namespace Akka.Zab.Pages.Frame;

/// <summary>The name that a user types to confirm a risky action.</summary>
internal static class TypedName
{
    /// <summary>Compares the words, because the spaces between them are hard to count.</summary>
    public static bool Matches(string typed, string name) => Words(typed).SequenceEqual(Words(name));

    private static string[] Words(string text) => text.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
}
