using Akka.Zab.Protocol;
using Akka.Zab.Tree;

namespace Akka.Zab.Tests.Protocol;

/// <summary>Which configurations may allow a former address again.</summary>
public sealed class ProposedAddressTests : FollowerTest
{
    [Theory]
    [InlineData(5, 1)]
    [InlineData(4, 0)]
    public void Only_a_proposal_of_the_current_epoch_is_new(int epoch, int reported)
    {
        Reconfigurable = true;
        Elect();
        Establish(5);

        Send(Propose(MembershipTests.Change(epoch, 1, 1, 2, 3)));

        Assert.Equal((ServerRole.Following, Zxid.Of(epoch, 1)), (Status().Role, Status().LastProposed));
        Assert.Equal(reported, ProposedEnsembles.Count);
    }
}
