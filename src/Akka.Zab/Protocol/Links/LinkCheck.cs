using Akka.Zab.Tree;

namespace Akka.Zab.Protocol;

/// <summary>
/// Checks a message of another server against this server's state. Unlike a broken invariant, a failed check does not show which
/// side is wrong, so it only ends the link, before the message has any effect.
/// </summary>
internal static class LinkCheck
{
    /// <param name="condition">The result of the check.</param>
    /// <param name="rule">The rule, in words.</param>
    /// <param name="one">A zxid or number for the error message.</param>
    /// <param name="other">A second one.</param>
    /// <exception cref="InvalidDataException">The condition is false.</exception>
    public static void Holds(bool condition, string rule, long one = 0, long other = 0)
    {
        if (!condition)
            throw new InvalidDataException($"it breaks the rule \"{rule}\" ({Zxid.Text(one)}, {Zxid.Text(other)})");
    }
}
