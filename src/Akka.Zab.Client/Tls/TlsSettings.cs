using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Akka.Actor;
using Akka.Configuration;
using Akka.IO;
using Akka.Remote.Transport.DotNetty;

namespace Akka.Zab.Client.Remoting;

/// <summary>
/// The settings of <c>akka.remote.dot-netty.tcp.ssl</c>, interpreted as Akka.NET does. The application's <see
/// cref="DotNettySslSetup"/> takes precedence.
/// </summary>
internal sealed record TlsSettings
{
    /// <summary>The name of the section, for messages.</summary>
    public const string Path = TransportSettings.Path + ".ssl";

    /// <summary>
    /// Returns this process's certificate. It is called for every connection, and returns the same object until the certificate
    /// is renewed. Null if none is configured.
    /// </summary>
    public required Func<OwnCertificate>? Own { get; init; }

    /// <summary>True to accept any certificate.</summary>
    public required bool SuppressValidation { get; init; }

    /// <summary>True if the connecting side must present a certificate, too.</summary>
    public required bool Mutual { get; init; }

    /// <summary>True if a server's certificate must match the host name that was dialled.</summary>
    public required bool ValidateHostname { get; init; }

    /// <summary>The application's validation callback, which replaces all other checks.</summary>
    public required CertificateValidationCallback? Validator { get; init; }

    /// <summary>A file with the CAs that are trusted to sign certificates; empty for those of the machine.</summary>
    public required string Authorities { get; init; }

    /// <summary>The password of <see cref="Authorities"/>, if that is a PKCS #12 file.</summary>
    public required string AuthoritiesPassword { get; init; }

    /// <summary>True if a certificate may also match what DNS returns for the dialled host, as in ZooKeeper.</summary>
    public required bool MatchResolvedNames { get; init; }

    /// <summary>False if <see cref="MatchResolvedNames"/> must not look up the name of a dialled address.</summary>
    public bool ReverseDnsLookup { get; init; } = true;

    /// <summary>A file with certificate revocation lists; empty for none.</summary>
    public required string Revoked { get; init; }

    /// <summary>Removes the validation errors that these settings ignore.</summary>
    public SslPolicyErrors RelevantErrors(SslPolicyErrors errors)
    {
        if (!ValidateHostname) errors &= ~SslPolicyErrors.RemoteCertificateNameMismatch;
        return SuppressValidation ? errors & SslPolicyErrors.RemoteCertificateNameMismatch : errors;
    }

    /// <summary>Reads the section.</summary>
    /// <param name="ssl">The section; null for none.</param>
    /// <param name="system">The actor system's settings, which hold the application's setup; null for none.</param>
    /// <param name="isForServingOnly">True if the caller never uses the certificate as a client certificate.</param>
    /// <exception cref="ConfigurationException">A setting is wrong; the message names it.</exception>
    public static TlsSettings Read(Config? ssl, Settings? system, bool isForServingOnly = false)
    {
        ssl ??= ConfigurationFactory.Empty;
        var mutual = ssl.GetBoolean("require-mutual-authentication", true);
        var settings = new TlsSettings
        {
            Own = null,
            SuppressValidation = ssl.GetBoolean("suppress-validation", false),
            Mutual = mutual,
            ValidateHostname = ssl.GetBoolean("validate-certificate-hostname", false),
            Validator = null,
            Authorities = ssl.GetString("authorities", ""),
            AuthoritiesPassword = ssl.GetString("authorities-password", ""),
            MatchResolvedNames = ssl.GetBoolean("match-resolved-names", false),
            ReverseDnsLookup = ssl.GetBoolean("reverse-dns-lookup", true),
            Revoked = ssl.GetString("revoked", ""),
        };
        var setup = system?.Setup.Get<DotNettySslSetup>() ?? default;
        if (!setup.HasValue)
        {
            var certificate = ssl.GetConfig("certificate") ?? ConfigurationFactory.Empty;
            return settings with { Own = FromSection(certificate, mutual && !isForServingOnly) };
        }
        return settings with
        {
            Own = From(setup.Value, static () => []),
            SuppressValidation = setup.Value.SuppressValidation,
            Mutual = setup.Value.RequireMutualAuthentication,
            ValidateHostname = setup.Value.ValidateCertificateHostname,
            Validator = setup.Value.CustomValidator,
        };
    }

    private static Func<OwnCertificate>? FromSection(Config certificate, bool mutual)
    {
        var location = certificate.GetString("store-location", "current-user") switch
        {
            "local-machine" => StoreLocation.LocalMachine,
            "current-user" => StoreLocation.CurrentUser,
            var other => throw SettingProblem.Error(
                $"{Path}.certificate.store-location", $"must be local-machine or current-user, not {other}"),
        };
        var store = certificate.GetString("store-name", "") is { Length: > 0 } name ? name : "My";
        var commonName = certificate.GetString("common-name", "");
        if (!string.IsNullOrWhiteSpace(commonName))
            return FromSource(TlsCertificateSource.FromStore(commonName, store, location), mutual, static () => []);

        // Akka.NET still reads the misspelled keys of its earlier versions.
        if (certificate.GetBoolean("use-thumbprint-over-file", false)
            || certificate.GetBoolean("use-thumprint-over-file", false))
        {
            var thumbprint = certificate.GetString("thumbprint", "");
            if (thumbprint.Length == 0) thumbprint = certificate.GetString("thumpbrint", "");
            var found = InStore(store, location, thumbprint);
            return () => found;
        }

        var path = certificate.GetString("path", "");
        if (string.IsNullOrWhiteSpace(path)) return null;
        var password = certificate.GetString("password", "") is { Length: > 0 } given ? given : null;
        var flags = certificate.GetStringList("flags", []).Aggregate(
            X509KeyStorageFlags.DefaultKeySet, static (flags, flag) => flags | Flag(flag));
        return Directory.Exists(path)
            ? FromSource(
                TlsCertificateSource.FromFolder(path, password, flags), mutual,
                () => CertificateFiles.InFolder(path, password, flags))
            : CertificateFiles.Read(
                $"{Path}.certificate.path", path, content => CertificateFiles.Own(content, password, flags));
    }

    private static Func<OwnCertificate> FromSource(
        TlsCertificateSource source, bool mutual, Func<X509Certificate2Collection> others) =>
        From(DotNettySslSetup.FromSource(source, false, mutual, false, null), others);

    private static Func<OwnCertificate> From(DotNettySslSetup setup, Func<X509Certificate2Collection> others)
    {
        OwnCertificate? known = null;
        return () =>
        {
            var now = setup.Certificate;
            return known is not null && ReferenceEquals(known.Certificate, now)
                ? known
                : known = new OwnCertificate(now, others());
        };
    }

    private static OwnCertificate InStore(string name, StoreLocation location, string thumbprint)
    {
        using var store = new X509Store(name, location);
        store.Open(OpenFlags.ReadOnly);
        var found = thumbprint.Length == 0 ? [] :
            store.Certificates.Find(X509FindType.FindByThumbprint, thumbprint, validOnly: false);
        return found.Count > 0
            ? new OwnCertificate(found[0], [])
            : throw SettingProblem.About($"{Path}.certificate.thumbprint",
                $"the store {name} has no certificate \"{thumbprint}\".").ToException();
    }

    private static X509KeyStorageFlags Flag(string text) => text switch
    {
        "default-key-set" => X509KeyStorageFlags.DefaultKeySet,
        "exportable" => X509KeyStorageFlags.Exportable,
        "machine-key-set" => X509KeyStorageFlags.MachineKeySet,
        "persist-key-set" => X509KeyStorageFlags.PersistKeySet,
        "user-key-set" => X509KeyStorageFlags.UserKeySet,
        "user-protected" => X509KeyStorageFlags.UserProtected,
        _ => throw SettingProblem.About($"{Path}.certificate.flags", $"{text} is not one of default-key-set, " +
            "exportable, machine-key-set, persist-key-set, user-key-set and user-protected.").ToException(),
    };
}
