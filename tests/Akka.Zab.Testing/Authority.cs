using System.Net;
using System.Net.Security;
using System.Numerics;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace Akka.Zab.Testing;

/// <summary>A certificate authority (CA) for tests. It writes its files to a temporary folder, which disposal deletes.</summary>
public sealed class Authority : IDisposable
{
    /// <summary>The password of every PKCS #12 file.</summary>
    public const string Password = "secret";

    /// <summary>The extended key usages for server and client authentication.</summary>
    public const string ServerUse = "1.3.6.1.5.5.7.3.1", ClientUse = "1.3.6.1.5.5.7.3.2";

    private readonly string _folder = Directory.CreateTempSubdirectory("zab-certificates-").FullName;
    private readonly Authority? _above;
    private readonly bool _usesRsa;
    private int _serial;

    /// <param name="name">The CA's subject.</param>
    /// <param name="above">The CA that signs this one; null for a root CA.</param>
    /// <param name="usesRsa">True for RSA keys; the default, ECDSA P-256, is much faster to generate.</param>
    public Authority(string name = "CN=Root", Authority? above = null, bool usesRsa = false)
    {
        (_above, _usesRsa) = (above, usesRsa);
        Certificate = Issue(above, name, DateTimeOffset.UtcNow.AddYears(1), new X509BasicConstraintsExtension(true, false, 0, true));
    }

    /// <summary>The CA's own certificate, with its key.</summary>
    public X509Certificate2 Certificate { get; }

    /// <summary>Issues a certificate for 127.0.0.1, with its key.</summary>
    /// <param name="subject">Its subject.</param>
    /// <param name="expires">When it expires; in 90 days by default.</param>
    /// <param name="uses">Its extended key usages; none means any.</param>
    public X509Certificate2 Sign(string subject, DateTimeOffset? expires = null, params string[] uses) =>
        Sign(subject, IPAddress.Loopback, expires, uses);

    /// <summary>Issues a certificate for an IP address, with its key.</summary>
    public X509Certificate2 Sign(string subject, IPAddress address, DateTimeOffset? expires, string[] uses)
    {
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(address);
        X509Extension[] extensions = uses.Length == 0
            ? [names.Build()]
            : [names.Build(), new X509EnhancedKeyUsageExtension([.. uses.Select(use => new Oid(use))], false)];
        return Issue(this, subject, expires ?? DateTimeOffset.UtcNow.AddDays(90), extensions);
    }

    /// <summary>Writes a PKCS #12 file with a certificate and the intermediate CAs, and returns its path.</summary>
    public string File(X509Certificate2 certificate, string name = "server.p12")
    {
        var content = new X509Certificate2Collection(certificate);
        for (var authority = this; authority._above is not null; authority = authority._above)
            content.Add(X509CertificateLoader.LoadCertificate(authority.Certificate.RawData));
        return Write(name, content.Export(X509ContentType.Pkcs12, Password)!);
    }

    /// <summary>The content of a HOCON <c>certificate</c> block, for a PKCS #12 file or a folder of them.</summary>
    public static string Settings(string path) => $"path = \"{path.Escaped()}\", password = \"{Password}\"";

    /// <summary>Writes the CA's certificate to a PEM file and returns its path.</summary>
    public string PemFile() => Write("authority.pem", Encoding.ASCII.GetBytes(Certificate.ExportCertificatePem()));

    /// <summary>Writes a certificate revocation list (CRL) to a PEM file and returns its path.</summary>
    public string RevokedFile(params X509Certificate2[] revoked)
    {
        var list = new CertificateRevocationListBuilder();
        foreach (var certificate in revoked) list.AddEntry(certificate);
        var now = DateTimeOffset.UtcNow;
        using var signer = X509CertificateLoader.LoadPkcs12(Certificate.Export(X509ContentType.Pkcs12), null);
        var der = list.Build(signer, BigInteger.One, now.AddDays(30), HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1, now);
        return Write("revoked.pem", Encoding.ASCII.GetBytes(PemEncoding.WriteString("X509 CRL", der)));
    }

    /// <summary>Writes a file to the CA's folder and returns its path.</summary>
    public string Write(string name, byte[] content)
    {
        var path = Path.Combine(_folder, name);
        System.IO.File.WriteAllBytes(path, content);
        return path;
    }

    /// <summary>TLS options for a client that connects to 127.0.0.1 and trusts only this root CA.</summary>
    /// <param name="certificate">The client certificate, if any.</param>
    public SslClientAuthenticationOptions ClientOptions(X509Certificate2? certificate = null) => new()
    {
        TargetHost = "127.0.0.1",
        ClientCertificates = certificate is null ? [] : [certificate],
        CertificateChainPolicy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            CustomTrustStore = { Certificate },
            RevocationMode = X509RevocationMode.NoCheck,
        },
    };

    /// <summary>Opens a TLS connection with <see cref="ClientOptions"/>.</summary>
    public async Task<SslStream> DialAsync(IPEndPoint endpoint, X509Certificate2? certificate)
    {
        var stream = new SslStream(await RawSession.DialAsync(endpoint));
        await stream.AuthenticateAsClientAsync(ClientOptions(certificate));
        return stream;
    }

    public void Dispose()
    {
        Certificate.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private X509Certificate2 Issue(Authority? by, string subject, DateTimeOffset expires, params X509Extension[] extensions)
    {
        using var rsa = _usesRsa ? RSA.Create(2048) : null;
        using var ecdsa = _usesRsa ? null : ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = rsa is null
            ? new CertificateRequest(subject, ecdsa!, HashAlgorithmName.SHA256)
            : new CertificateRequest(subject, rsa, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        foreach (var extension in extensions) request.CertificateExtensions.Add(extension);
        if (by is not null)
            request.CertificateExtensions.Add(X509AuthorityKeyIdentifierExtension.CreateFromCertificate(by.Certificate, true, false));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, false));
        if (by is null) return request.CreateSelfSigned(DateTimeOffset.UtcNow.AddYears(-1), expires);
        if (expires > by.Certificate.NotAfter) expires = by.Certificate.NotAfter;
        var serial = new BigInteger(Interlocked.Increment(ref by._serial)).ToByteArray(isBigEndian: true);
        using var signed = request.Create(by.Certificate, by.Certificate.NotBefore, expires, serial);
        using var withKey = rsa is null ? signed.CopyWithPrivateKey(ecdsa!) : signed.CopyWithPrivateKey(rsa);
        return X509CertificateLoader.LoadPkcs12(withKey.Export(X509ContentType.Pkcs12), null, X509KeyStorageFlags.Exportable);
    }
}
