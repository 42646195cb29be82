using Akka.Zab.Client;
using Akka.Zab.History;

namespace Akka.Zab.Tests.Protocol;

public sealed class LeaderAddTests : LeaderTest
{
    [Theory, InlineData(true, ZabError.Unimplemented), InlineData(false, ZabError.NoNode)]
    public void The_leader_refuses_adds_while_a_learner_could_not_report_their_sums(bool isMixed, ZabError expected)
    {
        if (isMixed) OfLastRelease.Add(2);
        Elect();
        Serve(1, 2);
        OpenSession();

        Submit(Self, new AddToNumber("/missing", 1));

        Assert.Equal(expected, RefusalIn(Given<AppendBatch>().Batch));
    }
}
