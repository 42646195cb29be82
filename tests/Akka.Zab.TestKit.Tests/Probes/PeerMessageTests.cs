using Akka.Zab.Client;
using Akka.Zab.TestKit.Probes;
using static Akka.Zab.TestKit.Tests.Probes.Phases;

namespace Akka.Zab.TestKit.Tests.Probes;

public class PeerMessageTests
{
    [Fact]
    public void Messages_compare_and_print_their_writes_by_content()
    {
        foreach (var (one, (equal, other)) in Carrying(1).Zip(Carrying(1).Zip(Carrying(2))))
        {
            Assert.True(one.Equals(equal), $"{one}");
            Assert.Equal(one.GetHashCode(), equal.GetHashCode());
            Assert.False(one.Equals(other), $"{one}");
            Assert.NotEqual(one.ToString(), other.ToString());
        }

        Assert.False(new Proposal(T11).Equals(new Proposal(T12)));
        Assert.False(new Inform(T11).Equals(new Inform(T12)));
    }

    private static PeerMessage[] Carrying(byte data)
    {
        var write = new Multi([new Create("/x", [data], [.. Acl.Open])]);
        return [new Proposal(T11, write), new Inform(T11, write), new ForwardedWrite(write), new ForwardedReply(write, new SyncReply("/"))];
    }
}
