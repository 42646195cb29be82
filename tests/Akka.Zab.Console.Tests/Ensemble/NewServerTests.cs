using Akka.Zab.Pages.Ensemble;

namespace Akka.Zab.Pages.Tests.Ensemble;

public sealed class NewServerTests
{
    [Theory]
    [InlineData(" ", "server.4=zab4:4051:4052:participant")]
    [InlineData(" zab4:2181", "server.4=zab4:4051:4052:participant;zab4:2181")]
    public void A_client_address_is_published_only_if_it_is_given(string client, string line) =>
        Assert.Equal(line, NewServer.LineOf("4", "zab4:4051", votes: true, client));
}
