using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Akka.Zab.Client.Remoting;

namespace Akka.Zab.Server.Tests.Settings;

/// <summary>Which CA a revocation list belongs to.</summary>
public sealed class RevocationListTests : IDisposable
{
    private const UniversalTagNumber Utf8 = UniversalTagNumber.UTF8String;
    private const UniversalTagNumber Printable = UniversalTagNumber.PrintableString;

    private readonly ECDsa _key = ECDsa.Create(ECCurve.NamedCurves.nistP256);

    public void Dispose() => _key.Dispose();

    [Theory]
    [InlineData("Example CA", Utf8, 1, 2, true)]
    [InlineData("Example CA", Printable, 1, 1, true)]
    [InlineData(" EXAMPLE  ca", Printable, 1, 1, true)]
    [InlineData("Example CA", UniversalTagNumber.BMPString, 1, null, true)]
    [InlineData("Example CA", Printable, 1, 2, false)]
    [InlineData("Example CA 2", Utf8, 1, 1, false)]
    public void A_list_applies_to_its_issuer_however_that_is_encoded(
        string issuer, UniversalTagNumber type, int listKey, int? certificateKey, bool applies)
    {
        var request = new CertificateRequest("CN=stolen", _key, HashAlgorithmName.SHA256);
        if (certificateKey is { } id) request.CertificateExtensions.Add(KeyId(id));
        var now = DateTimeOffset.UtcNow;
        using var certificate = request.Create(Name("Example CA", Utf8), Signer, now, now.AddDays(1), [7]);

        Assert.Equal(applies, RevokedCertificates.Parse(List(Name(issuer, type), listKey)).Contains(certificate));
    }

    [Theory]
    [InlineData("Root", false)]
    [InlineData("Clients", false)]
    [InlineData("Other", true)]
    public void A_list_of_no_configured_CA_is_a_warning(string issuer, bool warns)
    {
        using Authority root = new(), clients = new("CN=Clients");
        var name = issuer == "Other" ? Name(issuer, Utf8) : (issuer == "Root" ? root : clients).Certificate.SubjectName;
        var file = root.Write("zab.conf", System.Text.Encoding.UTF8.GetBytes($$"""
            akka.remote.dot-netty.tcp.ssl {
              certificate { {{Authority.Settings(root.File(root.Sign("CN=server")))}} }
              revoked = "{{root.Write("list.crl", List(name, 1)).Escaped()}}"
            }
            akka.zab.client-port.tls { enabled = on, authorities = "{{clients.PemFile().Escaped()}}" }
            """));

        var plan = FolderOfFiles.Read(file);

        Assert.Equal(warns, plan.Warnings.Any(static it => it.Contains("CN=Other") && it.Contains("intermediate")));
        Assert.Equal(warns ? 1 : 0, ServerCheck.Of(plan.Given).Warnings.Count);
    }

    private X509SignatureGenerator Signer => X509SignatureGenerator.CreateForECDsa(_key);

    private static X509AuthorityKeyIdentifierExtension KeyId(int id) =>
        X509AuthorityKeyIdentifierExtension.CreateFromSubjectKeyIdentifier([(byte)id]);

    private static X500DistinguishedName Name(string commonName, UniversalTagNumber type)
    {
        var name = new X500DistinguishedNameBuilder();
        name.Add("2.5.4.3", commonName, type);
        return name.Build();
    }

    private byte[] List(X500DistinguishedName issuer, int key)
    {
        var list = new CertificateRevocationListBuilder();
        list.AddEntry([7]);
        return list.Build(issuer, Signer, 1, DateTimeOffset.UtcNow.AddDays(1), HashAlgorithmName.SHA256, KeyId(key));
    }
}
