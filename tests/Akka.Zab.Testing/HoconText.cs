namespace Akka.Zab.Testing;

/// <summary>Helps to put file paths into HOCON.</summary>
public static class HoconText
{
    /// <summary>Escapes text for a quoted HOCON string, in which a raw Windows path is a syntax error.</summary>
    public static string Escaped(this string text) => text.Replace("\\", "\\\\").Replace("\"", "\\\"");
}
