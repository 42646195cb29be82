using Akka.Actor;
using Akka.Zab.Tree;

namespace Akka.Zab.Sessions;

/// <summary>Formats text that a client chose, for the log and the console: on one line, and bounded.</summary>
internal static class ClientText
{
    public const int MaxLength = 256;

    private const int MaxLogins = 4;

    public static string Clean(string text) => AuditLog.OneLine(Cut(text));

    public static string Cut(string text) => Display.Shorten(text, MaxLength, "...");

    /// <summary>Returns the address of a socket, or of an actor's system.</summary>
    public static string Address(string remote) => Clean(
        remote.Contains("://", StringComparison.Ordinal) && ActorPath.TryParseAddress(remote, out var system)
            ? system.ToString()
            : remote);

    /// <summary>Returns <see cref="Address"/> without its port, which changes when a client reconnects.</summary>
    public static string Host(string remote)
    {
        var address = Address(remote);
        return address.LastIndexOf(':') is > 0 and var colon ? address[..colon] : address;
    }

    /// <summary>Lists logins without password hashes, as in <c>super, digest:admin</c>; empty if none.</summary>
    public static string Logins(Identities who, bool hidesSuper)
    {
        List<string> names = who.IsSuper && !hidesSuper ? [Identities.Super] : [];
        foreach (var identity in who.All)
        {
            if (identity.Scheme is not (Identities.Digest or Identities.Sasl or Identities.X509)) continue;
            if (names.Count == MaxLogins)
            {
                names.Add("...");
                break;
            }
            var name = Clean(identity.Scheme == Identities.Digest ? Secret.UserOf(identity.Id) : identity.Id);
            // Nothing verifies a digest name, so it must not be able to pose as a second login.
            if (identity.Scheme == Identities.Digest) name = name.Replace(",", "%2C", StringComparison.Ordinal);
            names.Add($"{identity.Scheme}:{name}");
        }
        return Cut(string.Join(", ", names));
    }
}
