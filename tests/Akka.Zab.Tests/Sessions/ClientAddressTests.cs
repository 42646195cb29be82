using Akka.Zab.Client;
using Akka.Zab.Sessions;
using Akka.Zab.Tree;

namespace Akka.Zab.Tests.Sessions;

public class ClientAddressTests
{
    [Theory]
    [InlineData("10.1.2.3:45678", "10.1.2.3")]
    [InlineData("[::ffff:10.1.2.3]:45678", "10.1.2.3")]
    [InlineData("[fe80::1]:2181", "fe80::1")]
    [InlineData("akka.tcp://app@10.1.2.3:4051/user/client", "akka=akka.tcp://app@10.1.2.3:4051")]
    [InlineData("akka.tcp://app@host:4051/user/client", "akka=akka.tcp://app@host:4051")]
    [InlineData("akka://app/user/client", "")]
    [InlineData("12", "")]
    [InlineData("", "")]
    public void A_connection_is_known_by_the_address_that_it_comes_from(string remote, string address) =>
        Assert.Equal(
            address, string.Concat(ClientAddress.Identify(remote).All.ToArray().Select(i => i.Scheme == "ip" ? i.Id : $"{i.Scheme}={i.Id}")));

    [Fact]
    public void The_address_that_an_actor_claims_grants_nothing_and_is_not_shown_as_an_identity()
    {
        var who = ClientAddress.Identify("akka.tcp://app@10.1.2.3:4051/user/client");

        Assert.False(who.IsMeantBy(new Acl(Permissions.All, "ip", "10.1.2.3")));
        Assert.False(AclRules.TryResolve([new Acl(Permissions.All, "akka", "akka.tcp://app@10.1.2.3:4051")], who, out _));
        Assert.False(AclRules.TryResolve([new Acl(Permissions.All, "auth", "")], who, out _));
        Assert.Empty(DigestId.WithoutSecrets(who));
    }
}
