using Akka.Zab.Pages.Locks;

namespace Akka.Zab.Pages.Tests.Locks;

public sealed class GroupMemberTests
{
    [Theory]
    [InlineData(10_000, "a:1")]
    [InlineData(100_000, "")]
    public void The_address_is_parsed_only_from_a_value_that_the_console_would_show(int payload, string address)
    {
        var text = $$"""{"address": "a", "port": 1, "payload": "{{new string('p', payload)}}"}""";

        Assert.Equal(address, Assert.Single(Group.Of("/s", [new Ephemeral("m", default, text)]).Members).Detail);
    }
}
