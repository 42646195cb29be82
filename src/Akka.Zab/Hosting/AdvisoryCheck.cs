namespace Akka.Zab.Hosting;

/// <summary>Runs the checks of a start that only warn, so that their own failure does not stop the server.</summary>
internal static class AdvisoryCheck
{
    /// <summary>Returns the check's warning, a warning that it has failed, or null if all is well.</summary>
    /// <param name="subject">What is checked, as the end of "could not check".</param>
    /// <param name="check">Returns a warning, or null.</param>
    public static string? Run(string subject, Func<string?> check)
    {
        try
        {
            return check();
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return $"This server could not check {subject}: {e.Message}";
        }
    }
}
