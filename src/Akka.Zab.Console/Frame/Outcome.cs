namespace Akka.Zab.Pages.Frame;

/// <summary>A result, or the message that the user sees in its place.</summary>
/// <param name="Value">The result; the default value if there is an error.</param>
/// <param name="Error">The error message; null on success.</param>
internal readonly record struct Outcome<T>(T? Value, string? Error = null);
