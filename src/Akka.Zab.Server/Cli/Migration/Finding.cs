namespace Akka.Zab.Server.Cli.Migration;

/// <summary>One line of the migration report.</summary>
/// <param name="Topic">A fixed word for scripts, such as <c>ttl</c>.</param>
/// <param name="Text">What was found, and what to do.</param>
/// <param name="IsError">True if it prevents the import; false for a warning.</param>
internal sealed record Finding(string Topic, string Text, bool IsError = false)
{
    public override string ToString() => $"{(IsError ? "error" : "warning")}: {Text}";
}
