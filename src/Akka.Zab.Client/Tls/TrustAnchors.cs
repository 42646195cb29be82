using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;

namespace Akka.Zab.Client.Remoting;

/// <summary>
/// Makes every certificate in a chain's custom trust store a trust anchor, as in Java. .NET trusts only self-signed
/// ones, and listing an issuing CA's root would also trust all other CAs of that root.
/// </summary>
internal static class TrustAnchors
{
    private const SslPolicyErrors ChainErrors = SslPolicyErrors.RemoteCertificateChainErrors;

    /// <summary>Returns the TLS stack's errors, without the chain's if that is valid up to an anchor.</summary>
    /// <param name="chain">The chain that the TLS stack built.</param>
    /// <param name="errors">The errors that it found.</param>
    /// <param name="revoked">Excludes anchors. The chain may have another version of a revoked one.</param>
    public static SslPolicyErrors Apply(X509Chain? chain, SslPolicyErrors errors, RevokedCertificates? revoked = null)
    {
        var isAnchored = chain is not null && errors.HasFlag(ChainErrors)
            && Paths(chain).Any(path => revoked?.Contains(path[^1]) != true && IsValid(path, chain.ChainPolicy));
        return isAnchored ? errors & ~ChainErrors : errors;
    }

    /// <summary>Validates in a client's callback. It throws, because returning false would lose the cause.</summary>
    /// <exception cref="AuthenticationException">The certificate is refused.</exception>
    public static bool Require(X509Chain? chain, SslPolicyErrors errors)
    {
        errors = Apply(chain, errors);
        if (errors == SslPolicyErrors.None) return true;
        throw new AuthenticationException(errors.HasFlag(ChainErrors)
            ? "The remote certificate is invalid because of errors in the certificate chain: "
                + string.Join(", ", Faults(chain).Select(static fault => fault.Status))
            : $"The remote certificate is invalid according to the validation procedure: {errors}");
    }

    /// <summary>Returns what to report about a refused chain. A missing root is no fault above an anchor.</summary>
    public static X509ChainStatus[] Faults(X509Chain? chain)
    {
        if (chain is null || Paths(chain).FirstOrDefault() is not { } path) return chain?.ChainStatus ?? [];
        if (OutOfDate(path, chain.ChainPolicy) is { } why)
            return [new X509ChainStatus { Status = X509ChainStatusFlags.NotTimeValid, StatusInformation = why }];
        var others = Array.FindAll(chain.ChainStatus, static status => !IsUnknownIssuer(status));
        return others.Length > 0 ? others : chain.ChainStatus;
    }

    public static bool IsUnknownIssuer(X509ChainStatus status) =>
        status.Status is X509ChainStatusFlags.UntrustedRoot or X509ChainStatusFlags.PartialChain;

    public static bool IsRoot(X509Certificate2 certificate) => certificate.Subject == certificate.Issuer;

    /// <summary>Returns the unverified paths from the peer's certificate to each anchor that its chain names.</summary>
    private static IEnumerable<X509Certificate2[]> Paths(X509Chain chain)
    {
        X509Certificate2[] built = [.. chain.ChainElements.Select(static element => element.Certificate)];
        foreach (var anchor in chain.ChainPolicy.CustomTrustStore)
        {
            var below = Array.FindIndex(built, one => one.Issuer == anchor.Subject) + 1;
            if (built is [var own, ..] && AreSame(own, anchor)) yield return [anchor];
            else if (below > 0 && CertificateFiles.IsAuthority(anchor)) yield return [.. built[..below], anchor];
        }
    }

    /// <summary>Builds the path alone, so that nothing that the peer sent can take the anchor's place.</summary>
    private static bool IsValid(X509Certificate2[] path, X509ChainPolicy original)
    {
        // OpenSSL does not check the dates of a partial chain's last certificate.
        if (OutOfDate(path, original) is not null) return false;
        var policy = original.Clone();
        policy.DisableCertificateDownloads = true;
        policy.VerificationFlags |= X509VerificationFlags.AllowUnknownCertificateAuthority;
        policy.CustomTrustStore.Clear();
        policy.CustomTrustStore.Add(path[^1]);
        policy.ExtraStore.Clear();
        policy.ExtraStore.AddRange(path[1..]);
        using var chain = new X509Chain { ChainPolicy = policy };
        var isValid = chain.Build(path[0]) && chain.ChainElements.Any(one => AreSame(one.Certificate, path[^1]));
        foreach (var element in chain.ChainElements) element.Certificate.Dispose();
        return isValid;
    }

    private static string? OutOfDate(X509Certificate2[] path, X509ChainPolicy policy) =>
        policy.VerificationFlags.HasFlag(X509VerificationFlags.IgnoreNotTimeValid)
            ? null
            : CertificateRules.OutOfDate(path, policy.VerificationTimeIgnored ? DateTime.Now : policy.VerificationTime);

    // Equals compares only the issuer's name and the serial number, which anyone can copy.
    private static bool AreSame(X509Certificate2 one, X509Certificate2 other) =>
        one.RawDataMemory.Span.SequenceEqual(other.RawDataMemory.Span);
}
