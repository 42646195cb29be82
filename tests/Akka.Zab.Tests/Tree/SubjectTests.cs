using System.Formats.Asn1;
using System.Security.Cryptography.X509Certificates;
using Akka.Zab.Client;
using Akka.Zab.Sessions;
using Akka.Zab.Tree;

namespace Akka.Zab.Tests.Tree;

/// <summary>The ids of certificates with unusual subjects.</summary>
public sealed class SubjectTests
{
    [Theory]
    [InlineData("CN=a,OU=Team #1", @"CN=a,OU=Team \#1", true)]
    [InlineData("CN=a=b+O=c=d", @"CN=a\=b+O=c\=d", true)]
    [InlineData(@"CN=\#a#\,O=b", @"CN=\#a\#\,O\=b", true)]
    [InlineData("2.5.4.5=#130134,CN=#1", @"2.5.4.5=\#130134,CN=#1", false)]
    [InlineData(@"CN=a\\#", @"CN=a\\\#", true)]
    [InlineData("CN=a#", @"CN=a\\#", false)]
    [InlineData("CN=a,O=b", @"CN=a,O\=b", false)]
    public void An_ACL_a_role_and_the_superuser_may_have_the_spelling_of_Java(string own, string written, bool matches)
    {
        var who = ClientIdentities.Of("127.0.0.1:1", own, superCertificate: written);
        var roles = new AdminRoles(new Dictionary<string, AdminRole> { [$"x509:{written}"] = AdminRole.Read }, default);

        Assert.Equal(matches, who.IsMeantBy(new Acl(Permissions.Read, "x509", written)));
        Assert.Equal(matches, who.IsSuper);
        Assert.Equal(matches, roles.Of([$"x509:{own}"]) == AdminRole.Read);
        Assert.True(who.IsMeantBy(new Acl(Permissions.Read, "x509", own)));
    }

    [Theory]
    [InlineData("13045f2a2661", "CN=_*&a")]
    [InlineData("1301e4", "2.5.4.3=#1301e4")]
    [InlineData("0c01ff", "2.5.4.3=#0c01ff")]
    [InlineData("1e0161", "2.5.4.3=#1e0161")]
    public void A_value_is_text_if_it_can_be_decoded_and_otherwise_hexadecimal(string value, string expected)
    {
        var name = new AsnWriter(AsnEncodingRules.DER);
        using (name.PushSequence())
        using (name.PushSetOf())
        using (name.PushSequence())
        {
            name.WriteObjectIdentifier("2.5.4.3");
            name.WriteEncodedValue(Convert.FromHexString(value));
        }

        Assert.Equal(expected, SubjectName.Of(new X500DistinguishedName(name.Encode())));
    }
}
