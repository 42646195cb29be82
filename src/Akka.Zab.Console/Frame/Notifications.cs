using MudBlazor;

namespace Akka.Zab.Pages.Frame;

/// <summary>Notifications at the bottom of the page.</summary>
internal static class Notifications
{
    /// <summary>Shows plain text. MudBlazor would interpret a string as HTML, and names come from users.</summary>
    public static void Notify(this ISnackbar snackbar, string text) => snackbar.Add(builder =>
    {
        builder.OpenElement(0, "span");
        builder.AddAttribute(1, "class", "exact");
        builder.AddContent(2, text);
        builder.CloseElement();
    });
}
