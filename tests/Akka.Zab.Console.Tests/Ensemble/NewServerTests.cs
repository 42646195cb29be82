using Akka.Zab.Pages.Ensemble;
using Akka.Zab.Protocol;

namespace Akka.Zab.Pages.Tests.Ensemble;

public sealed class NewServerTests
{
    private static readonly Member[] _members = [new(3, MemberRole.Participant) { Host = "zab3", Port = 4051 }];

    [Theory]
    [InlineData("zab4:4051", " ", "zab4:4051:4052:participant")]
    [InlineData("zab4:4051", " zab4:2181", "zab4:4051:4052:participant;zab4:2181")]
    [InlineData(" akka.ssl.tcp://zab@zab4:4051 ", "", "zab4:4051:4052:participant")]
    [InlineData("\"akka.tcp://zab@[fd00::4]:65535/user/zab\"", "", "[fd00::4]:65535:1:participant")]
    public void An_address_can_be_typed_or_pasted(string address, string client, string spec) =>
        Assert.Equal(spec, EnsembleText.Spec(NewServer.Of(" 4", address, votes: true, client, _members).Value!));

    [Theory]
    [InlineData("256", "zab4:4051", "", "The server id must be a number from 1 to 255.")]
    [InlineData("3", "zab4:4051", "", "Server 3 is already a member.")]
    [InlineData("4", "zab3:4051", "", "That is the address of server 3.")]
    [InlineData("4", "zab4", "", "Write the address as HOST:PORT")]
    [InlineData("4", "zab4:4051:4052", "", "Write the address as HOST:PORT")]
    [InlineData("4", "a:1:2;3,5=b:4", "", "Write the address as HOST:PORT")]
    [InlineData("4", "zab4:4051", "zab4", "Write the client address as HOST:PORT")]
    [InlineData("4", "zab4:4051", "1,5=b:4:5", "Write the client address as HOST:PORT")]
    public void A_bad_entry_is_explained_in_the_terms_of_its_field(
        string id, string address, string client, string error)
    {
        var outcome = NewServer.Of(id, address, votes: false, client, _members);

        Assert.Null(outcome.Value);
        Assert.StartsWith(error, outcome.Error);
    }
}
