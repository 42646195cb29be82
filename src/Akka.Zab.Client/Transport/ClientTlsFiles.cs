using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Akka.Configuration;
using Akka.Zab.Client.Remoting;

namespace Akka.Zab.Client.Transport;

/// <summary>The last usable content of a client's TLS files.</summary>
/// <param name="Authorities">The CAs to trust; null for the machine's.</param>
/// <param name="Certificate">The client certificate, if any.</param>
/// <param name="Problem">Why a file, or a part of it, is not in use; null if all are.</param>
internal sealed record ClientTlsContent(
    X509Certificate2Collection? Authorities, SslStreamCertificateContext? Certificate, string? Problem = null);

/// <summary>The paths of a client's TLS files, and the certificate's password. Each is empty if it is unset.</summary>
internal sealed record TlsFileNames(string Authorities, string Certificate, string Password);

/// <summary>
/// Follows the renewals of a client's CAs and certificate. Only the first read, in the constructor, throws: a file that
/// is being replaced must not fail a connection that its earlier version would allow.
/// </summary>
/// <param name="authorities">Reads the CAs; null for the machine's.</param>
/// <param name="certificate">Reads the client certificate; null for none.</param>
/// <param name="warning">Returns the warning about the CAs that were read last, or null.</param>
internal sealed class ClientTlsFiles(
    Func<X509Certificate2Collection>? authorities, Func<SslStreamCertificateContext>? certificate,
    Func<string?>? warning = null)
{
    private readonly Lock _lock = new();

    /// <summary>Null unless the files were opened by their paths.</summary>
    public TlsFileNames? Names { get; private init; }

    /// <summary>The result of the last read.</summary>
    public ClientTlsContent Last { get; private set; } =
        new(authorities?.Invoke(), certificate?.Invoke(), warning?.Invoke());

    /// <summary>Reads the files that are named. Messages begin with the key of the setting.</summary>
    /// <exception cref="ConfigurationException">A file cannot be used.</exception>
    public static ClientTlsFiles Open(
        (string Key, string? Path) authorities, (string Key, string? Path) certificate, string? password)
    {
        string? warning = null;
        return new ClientTlsFiles(
            Reader(authorities.Key, authorities.Path, CertificateFiles.Authorities, text => warning = text),
            Reader(certificate.Key, certificate.Path, content => CertificateFiles.Client(content, password)),
            () => warning)
        {
            Names = new TlsFileNames(authorities.Path ?? "", certificate.Path ?? "", password ?? ""),
        };
    }

    /// <summary>Reads the files again.</summary>
    public ClientTlsContent Read()
    {
        string? problem = null;
        lock (_lock)
        {
            var (trusted, own) = (OrLast(authorities, Last.Authorities), OrLast(ReadCertificate, Last.Certificate));
            return Last = new ClientTlsContent(trusted, own, problem ?? warning?.Invoke());
        }

        T OrLast<T>(Func<T>? read, T last)
        {
            try
            {
                return read is null ? last : read();
            }
            catch (Exception e) when (e is not OutOfMemoryException)
            {
                problem = $"{e.Message.TrimEnd('.')}. The earlier version stays in use.";
                return last;
            }
        }
    }

    private SslStreamCertificateContext? ReadCertificate()
    {
        if (certificate?.Invoke() is not { } next) return null;
        var refusal = CertificateRules.RefuseDates(
            CertificateRules.ChainOf(Last.Certificate!), CertificateRules.ChainOf(next), DateTimeOffset.UtcNow);
        return refusal is null ? next : throw new ConfigurationException(refusal);
    }

    private static Func<T>? Reader<T>(string key, string? path, Func<byte[], T> parse, Action<string?>? warn = null)
    {
        if (string.IsNullOrEmpty(path)) return null;
        // An error about the file would print a pasted key as its name.
        return path.Contains("-----BEGIN", StringComparison.Ordinal)
            ? throw new ConfigurationException($"{key} must be the name of a file, not its content.")
            : CertificateFiles.Read(key, path, parse, warn);
    }
}
