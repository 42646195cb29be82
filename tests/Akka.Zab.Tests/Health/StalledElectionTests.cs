using Akka.Zab.Health;
using Akka.Zab.Protocol;

namespace Akka.Zab.Tests.Health;

public class StalledElectionTests
{
    [Theory]
    [InlineData("1 2", "", "a new ensemble begins when all of its servers are up, and server 3 has not been heard from.")]
    [InlineData("2 3", "3", "server 2 has no data, and cannot vote until server 1 has come back.")]
    [InlineData("1 2 3", "1", "servers 2 and 3 have lost data, and the others are too few to know of every write.")]
    public void It_says_what_the_election_waits_for_and_what_to_do(string heard, string withVote, string waits)
    {
        var explanation = Explain(heard, withVote);

        Assert.Contains($"no leader yet: {waits}", explanation);
        Assert.Contains("'zab begin'", explanation);
    }

    [Theory]
    [InlineData("1 2", "1 2")]
    [InlineData("1", "1")]
    [InlineData("1 2 3", "1 2")]
    public void There_is_no_explanation_if_eligibility_is_not_the_cause(string heard, string withVote) =>
        Assert.Null(Explain(heard, withVote));

    private static string? Explain(string heard, string withVote) =>
        StalledElection.Explain(new MajorityQuorum(new ServerSet(1, 2, 3)), Servers(heard), Servers(withVote))
            ?.ToString();

    private static ServerSet Servers(string ids) =>
        new([.. ids.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(int.Parse)]);
}
