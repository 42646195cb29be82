namespace Akka.Zab.Pages.Site;

/// <summary>Blazor's embedded script. Components such as <c>Virtualize</c> need that of the running runtime.</summary>
internal static class BlazorScript
{
    private const int Runtime = 11;

    /// <summary>Returns a warning if a major version of .NET is not that of the script; otherwise null.</summary>
    public static string? WarningFor(int runtime) => runtime == Runtime
        ? null
        : $"The console supports .NET {Runtime}, but this server runs on .NET {runtime}, so some pages may fail. "
            + $"Install the ASP.NET Core {Runtime} runtime, or upgrade zab.";
}
