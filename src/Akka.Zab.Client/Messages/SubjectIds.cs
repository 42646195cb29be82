using System.Text.RegularExpressions;

namespace Akka.Zab.Client;

/// <summary>The two spellings of an id of the scheme <c>x509</c>: ours, and Java's, which ZooKeeper stores.</summary>
internal static partial class SubjectIds
{
    /// <summary>
    /// Escapes every <c>#</c> and <c>=</c> within a text value, as Java does. Escapes and hexadecimal values stay, so
    /// the result names the same subject.
    /// </summary>
    public static string InJava(string subject) =>
        OptionalEscape().Replace(subject, static match => match.Length == 1 ? $"\\{match.Value}" : match.Value);

    /// <summary>True if an ACL or a setting names a certificate's subject. An empty one names nobody.</summary>
    public static bool Names(string written, string subject) => subject.Length > 0 && (written == subject
        || (written.Length > subject.Length && written.Contains('\\') && written == InJava(subject)));

    // Only the last alternative is one character. The others skip an escape, or a type and a hexadecimal value's mark.
    [GeneratedRegex(@"\\.|(?:^|[,+])[^,+=\\]+=#?|[#=]", RegexOptions.Singleline)]
    private static partial Regex OptionalEscape();
}
