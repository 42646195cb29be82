using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text.RegularExpressions;
using Akka.Zab.Client;
using Akka.Zab.Tree;

namespace Akka.Zab.Server.Cli.Acls;

/// <summary>ACLs in the syntax of zkCli's <c>setAcl</c>: <c>scheme:id:permissions</c>, separated by commas or line breaks.</summary>
internal static partial class AclSyntax
{
    public static string Format(Acl entry) => $"{entry.Scheme}:{entry.Id}:{PermissionText.Format(entry.Permissions)}";

    /// <exception cref="RefusedException">An entry is invalid. The message does not repeat it, because it may have a password.</exception>
    public static IReadOnlyList<Acl> Parse(string text) => [.. Separator().Split(text.Trim()).Select(ParseEntry)];

    static Acl ParseEntry(string text, int index)
    {
        var (first, last) = (text.IndexOf(':'), text.LastIndexOf(':'));
        if (first == last) throw Invalid("write SCHEME:ID:PERMISSIONS, such as world:anyone:r");
        var (scheme, id, letters) = (text[..first], text[(first + 1)..last], text[(last + 1)..].TrimEnd());
        var permissions = PermissionText.Parse(letters)
            ?? throw Invalid("it must end with permissions, which are the letters c, d, r, w and a");
        return new Acl(permissions, scheme, scheme switch
        {
            Identities.World => id == "anyone" ? id : throw Invalid("the only id of the scheme world is anyone"),
            // Servers ignore this id, and people put a password there.
            Identities.Auth => "",
            Identities.Digest => id.Split(':') is [_, var hash] && Base64.IsValid(hash, out var length) && length >= SHA1.HashSizeInBytes
                ? id
                : throw Invalid("a digest id is USER:HASH, not a password. Get the hash with: printf %s USER:PASSWORD | openssl sha1 -binary | base64"),
            Identities.Ip => IpRange.IsValid(id) ? id : throw Invalid("an ip id is an address or a range, such as 10.0.0.0/8 or fd00::/8"),
            // Servers compare subjects as text, without the blanks and quotation marks that OpenSSL and Windows print.
            Identities.X509 => AttributeStart().Replace(id, static match => $"{match.Groups[1]}{match.Groups[2].Value.ToUpperInvariant()}=") is var subject
                && SubjectName.IsValid(subject) && !subject.Contains("=\"", StringComparison.Ordinal)
                ? subject
                : throw Invalid(@"an x509 id is a subject as in RFC 2253, such as CN=orders,O=Example\, Inc."),
            Identities.Sasl => PrincipalName.IsValid(id) ? id : throw Invalid("a sasl id is a user or a Kerberos principal"),
            _ => throw Invalid("the schemes are world, auth, digest, ip, x509 and sasl"),
        });

        RefusedException Invalid(string why) => new($"Entry {index + 1} of the ACL is invalid: {why}", ExitCode.Usage);
    }

    // A comma within a subject is escaped, or is followed by "TYPE=".
    [GeneratedRegex(@"(?:(?<!\\),|\n)\s*(?=\w+:)")]
    private static partial Regex Separator();

    [GeneratedRegex(@"(^|(?<!\\)[,+]) *([\w.]+) *= *")]
    private static partial Regex AttributeStart();
}
