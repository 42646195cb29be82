using System.Diagnostics;

namespace Akka.Zab.Client.Recipes;

/// <summary>The log for failures that have no caller to be thrown to.</summary>
internal static class RecipeLog
{
    /// <summary>Writes to the log of a client's host or actor system, if there is one, and to the trace.</summary>
    public static void Warn(ZabClient? zab, string text)
    {
        zab?.Session.LogWarning?.Invoke(text);
        Trace.TraceWarning(text);
    }
}
