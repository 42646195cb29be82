namespace Akka.Zab.Pages.Site;

/// <summary>Chooses Blazor's script. Components such as <c>Virtualize</c> need that of the running runtime.</summary>
internal static class BlazorScript
{
    public const string Name = "blazor.web.js";

    private const int NewestRuntime = 11;

    /// <summary>Returns the embedded resource for a major version of .NET.</summary>
    public static string ResourceFor(int runtime) => $"blazor.web.{Math.Min(runtime, NewestRuntime)}.js";

    /// <summary>Returns a warning if that version has no script of its own; otherwise null.</summary>
    public static string? WarningFor(int runtime) => runtime <= NewestRuntime
        ? null
        : $"The console supports .NET 10 to {NewestRuntime}, but this server runs on .NET {runtime}, so some pages may "
            + "fail. Install the ASP.NET Core 10 runtime, or upgrade zab.";
}
