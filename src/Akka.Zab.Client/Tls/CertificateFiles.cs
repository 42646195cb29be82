using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Akka.Configuration;

namespace Akka.Zab.Client.Remoting;

/// <summary>This process's certificate with its private key, and the chain certificates stored with it.</summary>
internal sealed record OwnCertificate(X509Certificate2 Certificate, X509Certificate2Collection Others);

/// <summary>Reads certificates from PEM, DER and PKCS #12 files.</summary>
internal static class CertificateFiles
{
    // A trust store that began as a copy of Java's cacerts can exceed the default limit of 200 certificates.
    private static readonly Pkcs12LoaderLimits TrustStoreLimits = new() { MaxCertificates = null, IgnorePrivateKeys = true };

    /// <summary>Returns a function that reads a file on every call, and parses it only if its content has changed.</summary>
    /// <remarks>A pipe is read only once. A relative path keeps its meaning if the working folder changes.</remarks>
    /// <param name="key">The setting that names the file, for messages.</param>
    /// <param name="path">The file.</param>
    /// <param name="parse">Parses the content.</param>
    /// <param name="warn">Called for each new content, with a warning about it, or with null.</param>
    /// <returns>A function that throws a <see cref="ConfigurationException"/> if the file cannot be used.</returns>
    public static Func<T> Read<T>(string key, string path, Func<byte[], T> parse, Action<string?>? warn = null)
    {
        var known = (Content: (byte[]?)null, Value: default(T)!);
        var (fullPath, isPipe) = ((string?)null, false);
        return () =>
        {
            string? skipped = null;
            try
            {
                if (isPipe && known.Content is not null) return known.Value;
                var content = ReadShared(fullPath ??= Path.GetFullPath(path), out isPipe);
                if (JavaKeyStore.FormatOf(content) is { } format) throw new FormatException(JavaKeyStore.Remedy(path, format));
                if (known.Content is not null && content.AsSpan().SequenceEqual(known.Content)) return known.Value;
                if (known.Content is not null && IsTruncatedPem(content)) throw new FormatException("it is incomplete");
                skipped = SkippedBlocks(content);
                known = (content, parse(content));
                // A refusal would stop a working server, and a repair would widen its trust.
                warn?.Invoke(skipped is null ? null : $"{key}: {path}: {skipped}");
                return known.Value;
            }
            catch (Exception e) when (e is IOException or CryptographicException or UnauthorizedAccessException
                or ArgumentException or FormatException)
            {
                var cause = skipped is null ? e.Message : $"{e.Message.TrimEnd('.')}; {skipped}";
                throw SettingProblem.About(key, $"{path} cannot be read: {cause}").ToException(e);
            }
        };
    }

    /// <summary>Parses a certificate with its private key, from PKCS #12 or PEM.</summary>
    public static OwnCertificate Own(byte[] content, string? password, X509KeyStorageFlags flags)
    {
        var all = All(content, password, flags);
        var own = all.FirstOrDefault(static certificate => certificate.HasPrivateKey && !IsAuthority(certificate))
            ?? all.FirstOrDefault(static certificate => certificate.HasPrivateKey)
            ?? throw new CryptographicException("it holds no private key");
        return new OwnCertificate(own, [.. all.Where(certificate => certificate != own)]);
    }

    /// <summary>Parses a client certificate with its private key and chain, from PKCS #12 or PEM.</summary>
    public static SslStreamCertificateContext Client(byte[] content, string? password)
    {
        var own = Own(content, password, X509KeyStorageFlags.DefaultKeySet);
        return SslStreamCertificateContext.Create(own.Certificate, own.Others, offline: true);
    }

    /// <summary>Parses CA certificates: any number in PEM, or one in DER.</summary>
    public static X509Certificate2Collection Authorities(byte[] content) => Authorities(content, null);

    /// <summary>Parses CA certificates from PEM, DER, or a PKCS #12 trust store with this password.</summary>
    public static X509Certificate2Collection Authorities(byte[] content, string? password)
    {
        var authorities = new X509Certificate2Collection();
        if (!IsBinary(content)) authorities.ImportFromPem(Text(content));
        else if (X509Certificate2.GetCertContentType(content) != X509ContentType.Pkcs12)
            authorities.Add(X509CertificateLoader.LoadCertificate(content));
        else authorities = X509CertificateLoader.LoadPkcs12Collection(content, password, loaderLimits: TrustStoreLimits);
        return authorities.Count > 0 ? authorities : throw new CryptographicException("it has no certificate");
    }

    /// <summary>Reads all certificates in a folder, and skips other files.</summary>
    public static X509Certificate2Collection InFolder(string folder, string? password, X509KeyStorageFlags flags)
    {
        var found = new X509Certificate2Collection();
        foreach (var file in Directory.EnumerateFiles(folder))
        {
            try
            {
                found.AddRange(All(File.ReadAllBytes(file), password, flags));
            }
            catch (Exception e) when (e is IOException or CryptographicException or UnauthorizedAccessException)
            {
                // Akka.NET's certificate source reports unusable files.
            }
        }
        return found;
    }

    /// <summary>True for DER, which includes PKCS #12; false for text.</summary>
    public static bool IsBinary(byte[] content) => content is [0x30, ..];

    /// <summary>Decodes text, honoring a byte order mark.</summary>
    public static string Text(byte[] content)
    {
        using var reader = new StreamReader(new MemoryStream(content), detectEncodingFromByteOrderMarks: true);
        return reader.ReadToEnd();
    }

    /// <summary>Parses all certificates of a PKCS #12 or PEM file.</summary>
    public static X509Certificate2Collection All(byte[] content, string? password, X509KeyStorageFlags flags)
    {
        if (IsBinary(content)) return X509CertificateLoader.LoadPkcs12Collection(content, password, flags);
        var text = Text(content);
        var all = new X509Certificate2Collection();
        all.ImportFromPem(text);
        if (all.Count == 0 || !text.Contains("PRIVATE KEY-----", StringComparison.Ordinal)) return all;
        // The key belongs to the first certificate. Some platforms can use a key for TLS only if it was loaded from PKCS #12.
        using var own = text.Contains("ENCRYPTED PRIVATE KEY-----", StringComparison.Ordinal)
            ? X509Certificate2.CreateFromEncryptedPem(text, text, password)
            : X509Certificate2.CreateFromPem(text, text);
        all[0] = X509CertificateLoader.LoadPkcs12(own.Export(X509ContentType.Pkcs12), null, flags);
        return all;
    }

    // On Windows, a reader that shares less would make the program that renews the file fail.
    private static byte[] ReadShared(string path, out bool isPipe)
    {
        using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        using var content = new MemoryStream();
        isPipe = !file.CanSeek;
        file.CopyTo(content);
        return content.ToArray();
    }

    // The parser skips an unfinished block, so a half-written file would lose a CA or a part of its chain.
    private static bool IsTruncatedPem(byte[] content)
    {
        var text = IsBinary(content) ? "" : Text(content);
        var last = text.LastIndexOf("-----BEGIN", StringComparison.Ordinal);
        return last >= 0 && text.AsSpan(last).Count("-----") < 4;
    }

    /// <summary>Describes the PEM blocks that the parser silently skips; null if there are none.</summary>
    private static string? SkippedBlocks(byte[] content)
    {
        var text = (IsBinary(content) ? "" : Text(content)).AsSpan();
        var (all, read) = (text.Count("-----BEGIN "), 0);
        for (; PemEncoding.TryFind(text, out var fields); text = text[fields.Location.End..]) read++;
        return read == all
            ? null
            : $"{all - read} of its {all} PEM blocks are unreadable, and so ignored. Joined files need a line break "
                + "between them, and no byte order mark.";
    }

    public static bool IsAuthority(X509Certificate2 certificate) =>
        certificate.Extensions.OfType<X509BasicConstraintsExtension>().Any(static c => c.CertificateAuthority);
}
