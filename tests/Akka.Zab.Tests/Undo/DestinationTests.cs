using Akka.Zab.Client;
using Akka.Zab.Client.Restoring;

namespace Akka.Zab.Tests.Undo;

public sealed class DestinationTests
{
    [Theory]
    [InlineData("ip", "10.0.0.10", "010.000.000.010/32", true)]
    [InlineData("ip", "10.0.0.10", "10.0.0.010", true)]
    [InlineData("ip", "10.0.0.8", "10.0.0.010/32", false)]
    [InlineData("x509", "CN=a #1", @"CN=a \#1", true)]
    public void Undo_and_import_read_an_ACL_as_the_servers_do(string scheme, string own, string id, bool grants) =>
        Assert.Equal(
            grants,
            new Destination { Identities = [new Identity(scheme, own)] }
                .Grants([new Acl(Permissions.All, scheme, id)], Permissions.Write));
}
