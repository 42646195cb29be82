using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Akka.Configuration;
using Akka.Zab.Client.Remoting;
using Akka.Zab.Client.Transport;

namespace Akka.Zab.Client;

/// <summary>
/// A value for <see cref="ZabClientOptions.Tls"/> whose files are read again for each connection, so that a renewal
/// needs no restart. While a file is missing or unusable, its previous content stays in use.
/// </summary>
/// <remarks>
/// The inherited properties can be changed. A certificate context or chain policy that you replace is not renewed.
/// <see cref="ZabClient"/> trusts each CA in the file without its root, unless you replace the chain policy. Your
/// validation callback receives the errors that remain.
/// </remarks>
public sealed class ZabTlsOptions : SslClientAuthenticationOptions
{
    private readonly ClientTlsFiles _files;
    private readonly ClientTlsContent _initial;
    private readonly X509ChainPolicy? _policy;

    /// <summary>Reads the files for the first time.</summary>
    /// <param name="authorities">A PEM or DER file with the CAs to trust; null for the machine's CAs.</param>
    /// <param name="certificate">A PKCS #12 or PEM file with a client certificate and its key; null for none.</param>
    /// <param name="certificatePassword">The password of that file, if it has one.</param>
    /// <exception cref="ConfigurationException">A file cannot be used.</exception>
    public ZabTlsOptions(string? authorities, string? certificate = null, string? certificatePassword = null)
        : this(ClientTlsFiles.Open(("authorities", authorities), ("certificate", certificate), certificatePassword))
    {
    }

    internal ZabTlsOptions(ClientTlsFiles files)
    {
        (_files, _initial) = (files, files.Read());
        ClientCertificateContext = _initial.Certificate;
        if (_initial.Authorities is null) return;
        CertificateChainPolicy = _policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
        };
        _policy.CustomTrustStore.AddRange(_initial.Authorities);
    }

    internal TlsFileNames? FileNames => _files.Names;

    /// <summary>Puts the files' content into one connection's copy. Returns why a file is unusable, or null.</summary>
    internal string? Renew(SslClientAuthenticationOptions copy)
    {
        var current = _files.Read();
        if (copy.ClientCertificateContext == _initial.Certificate) copy.ClientCertificateContext = current.Certificate;
        if (_policy is null || copy.CertificateChainPolicy != _policy) return current.Problem;
        var policy = copy.CertificateChainPolicy = _policy.Clone();
        var trusted = policy.CustomTrustStore;
        if (current.Authorities != _initial.Authorities)
        {
            trusted.Clear();
            trusted.AddRange(_policy.CustomTrustStore.Except(_initial.Authorities!).ToArray());
            trusted.AddRange(current.Authorities!);
        }
        // Each handshake would otherwise wait for the download of a root that is not needed.
        if (trusted.Count > 0 && !trusted.Any(TrustAnchors.IsRoot)) policy.DisableCertificateDownloads = true;
        var own = copy.RemoteCertificateValidationCallback;
        copy.RemoteCertificateValidationCallback = (sender, certificate, chain, errors) =>
            own?.Invoke(sender, certificate, chain, TrustAnchors.Apply(chain, errors))
            ?? TrustAnchors.Require(chain, errors);
        return current.Problem;
    }
}
