using System.Globalization;
using System.Security.Cryptography.X509Certificates;

namespace Akka.Zab.Client.Remoting;

/// <summary>
/// The wildcard rules of OpenSSL, which verifies host names in a handshake on Linux. They differ from those of
/// <see cref="X509Certificate2.MatchesHostname"/>.
/// </summary>
internal static class OpenSslWildcards
{
    private const string CommonNameOid = "2.5.4.3";

    /// <summary>True if a wildcard in the certificate covers a DNS name.</summary>
    public static bool Match(X509Certificate2 certificate, string host) =>
        ToAscii(host.TrimEnd('.')).Split('.') is [var first, .. { Length: >= 2 } domain]
        && IsLabel(first)
        && domain.All(static label => IsLabel(label) && label[0] != '-' && label[^1] != '-')
        && NamesOf(certificate).Contains($"*.{string.Join('.', domain)}", StringComparer.OrdinalIgnoreCase);

    private static bool IsLabel(string label) =>
        label.Length > 0 && label.All(static one => char.IsAsciiLetterOrDigit(one) || one == '-');

    private static string ToAscii(string host)
    {
        try
        {
            return new IdnMapping().GetAscii(host);
        }
        catch (ArgumentException)
        {
            // SslStream also uses such a name as it is.
            return host;
        }
    }

    /// <summary>Returns the alternative DNS names, or the common names if there are none.</summary>
    private static IEnumerable<string?> NamesOf(X509Certificate2 certificate)
    {
        var names = certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>()
            .SelectMany(static extension => extension.EnumerateDnsNames()).ToList();
        if (names.Count > 0) return names;
        return certificate.SubjectName.EnumerateRelativeDistinguishedNames()
            .Where(static part => !part.HasMultipleElements && part.GetSingleElementType().Value == CommonNameOid)
            .Select(static part => part.GetSingleElementValue());
    }
}
