using Akka.Zab.Client;

namespace Akka.Zab.Pages.Frame;

/// <summary>The URLs of the pages that take parameters.</summary>
internal static class Links
{
    /// <summary>The tree page with a znode selected: now, or as it was at a point. It can show a search.</summary>
    public static string Tree(string path, HistoryPoint? then = null, string? find = null) =>
        Of("/tree", ("at", path), ("then", then?.ToString()), ("find", find is "" ? null : find));

    /// <summary>The history page, comparing a subtree at a point with the present. It can select a row.</summary>
    public static string History(string path, HistoryPoint? since, string? change = null) =>
        Of("/history", ("since", since?.ToString()), ("path", path == "/" ? null : path), ("change", change));

    /// <summary>The locks page, which shows this recipe with all its clients.</summary>
    public static string Lock(string path) => Of("/locks", ("expand", path));

    /// <summary>The sessions page with a session selected.</summary>
    public static string Session(long id) => Of("/sessions", ("find", $"0x{id:x}"));

    private static string Of(string page, params (string Name, string? Value)[] parameters)
    {
        var pairs = parameters.Where(static one => one.Value is not null)
            .Select(static one => $"{one.Name}={Uri.EscapeDataString(one.Value!)}");
        return $"{page}?{string.Join('&', pairs)}".TrimEnd('?');
    }
}
