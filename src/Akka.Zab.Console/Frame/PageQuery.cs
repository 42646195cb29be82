using Microsoft.AspNetCore.Components;

namespace Akka.Zab.Pages.Frame;

/// <summary>Keeps a page's filters and selection in its URL. A null or empty value removes its parameter.</summary>
internal static class PageQuery
{
    /// <summary>Returns the current URL with these parameters changed.</summary>
    public static string With(this NavigationManager navigation, params (string Name, string? Value)[] changes) =>
        navigation.GetUriWithQueryParameters(
            changes.ToDictionary(static one => one.Name, static one => one.Value is "" ? null : (object?)one.Value));

    /// <summary>Changes parameters in a step that Back reverses.</summary>
    public static void Go(this NavigationManager navigation, params (string Name, string? Value)[] changes)
    {
        if (navigation.With(changes) is var url && url != navigation.Uri) navigation.NavigateTo(url);
    }

    /// <summary>Changes parameters without a new entry in the browser's history.</summary>
    public static void Replace(this NavigationManager navigation, params (string Name, string? Value)[] changes) =>
        navigation.NavigateTo(navigation.With(changes), replace: true);
}
