using System.Text;
using Akka.Zab.Client;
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
        var member = new Ephemeral("m", default, Encoding.UTF8.GetBytes(text));

        Assert.Equal(address, Assert.Single(Group.Of("/s", [member]).Members).Detail);
    }

    [Fact]
    public void Reading_all_ephemeral_znodes_copies_none_of_their_values()
    {
        var value = new DataReply([.. Enumerable.Repeat((byte)'a', 1 << 20)], default);
        var before = GC.GetAllocatedBytesForCurrentThread();

        var (byParent, _) = Ephemeral.Read(["/s/a", "/s/b"], _ => value);

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 1 << 19);
        Assert.Equal(2, byParent["/s"].Count);
    }
}
