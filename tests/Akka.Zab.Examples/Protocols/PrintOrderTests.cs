using System.Text.RegularExpressions;
using Akka.Zab.Examples.Protocols.Zab;

namespace Akka.Zab.Examples.Protocols;

/// <summary>The printed runs have a fixed order, in which every line follows its cause.</summary>
public sealed class PrintOrderTests
{
    [Fact]
    public void Each_model_succeeds_before_it_fails_and_every_run_prints_the_same()
    {
        var lines = LinesOf(Scenarios.Run);

        Assert.Equal(
            [
                "Two-phase commit succeeds", "Two-phase commit fails", "Three-phase commit succeeds",
                "Three-phase commit fails", "Paxos succeeds", "Paxos fails", "ZAB recovers",
            ],
            lines.Where(line => line.StartsWith('=')).Select(line => line.Trim('=', ' ').Split(':')[0]));
        Assert.Equal(lines, LinesOf(Scenarios.Run));
    }

    [Fact]
    public void The_first_record_of_two_phase_commit_is_explained()
    {
        var lines = LinesOf(Scenarios.Run);

        var first = lines.IndexOf("coordinator stores Decision { Commit = False }");
        Assert.Contains("stores an abort before it asks", lines[first - 1]);
    }

    [Theory]
    [InlineData("server 2 is Looking", "2 -> 1: VOTE for 2 at 1.1", "server 2 is Following")]
    [InlineData("2 -> 1: VOTE for 2 at 1.1", "2 -> 1: VOTE for 1 at 1.2", "server 2 is Following")]
    [InlineData("2 -> 1: VOTE for 1 at 1.2", "server 1 is Leading", "1 -> 2: LEADERINFO, epoch 2")]
    [InlineData("server 2 is Following", "2 -> 1: FOLLOWERINFO, epoch 1")]
    [InlineData("1 -> 3: ACK 1.1", "server 3 commits up to 1.1", "2 -> 3: ACK 1.1", "3 -> 1: COMMIT 1.1")]
    [InlineData("server 3 commits up to 1.2", "3 -> client: reply")]
    [InlineData("server 3 crashes", "3 -> client: connection lost", "server 3 restarts", "server 3 is Looking")]
    [InlineData("server 3 is Looking", "3 -> 1: VOTE for 3 at 1.3", "2 -> 3: VOTE: 1 leads", "server 3 is Following")]
    public void The_recovery_prints_causes_before_their_effects(params string[] events) =>
        Assert.Equal(events, LinesOf(RecoveryScenario.Run).Where(events.Contains));

    [Fact]
    public void Every_message_of_the_recovery_fits_the_last_printed_role_of_its_sender()
    {
        var roles = new Dictionary<string, string> { ["1"] = "Following", ["2"] = "Following", ["3"] = "Leading" };
        var senders = new Dictionary<string, string>
        {
            ["Looking"] = "VOTE for",
            ["Following"] = "VOTE:|FOLLOWERINFO|ACK|REQUEST",
            ["Leading"] = "VOTE:|LEADERINFO|DIFF|TRUNC|PROPOSAL|NEWLEADER|UPTODATE|COMMIT",
        };

        foreach (var line in LinesOf(RecoveryScenario.Run))
        {
            if (line.Split(' ') is ["server", var id, "is", var role]) roles[id] = role;
            else if (Regex.IsMatch(line, @"^\d -> \d")) Assert.Matches($": ({senders[roles[line[..1]]]})", line);
        }
    }

    private static List<string> LinesOf(Action<Action<string>> run)
    {
        var lines = new List<string>();
        run(line => lines.Add(line.Trim()));
        return lines;
    }
}
