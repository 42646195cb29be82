using System.Text;
using Akka.Zab.History;
using Akka.Zab.Protocol;
using Akka.Zab.Tree;

namespace Akka.Zab.Tests.Protocol;

/// <summary>The starts that are refused, and what identifies a restore.</summary>
public class LoneDataTests
{
    private static readonly long _now = EpochOrigin.UnixMs + 1_000_000;

    [Theory]
    [InlineData(1, true)]
    [InlineData(2, false)]
    public void A_reduction_to_one_voter_counts_once_it_is_committed(int committed, bool isRefused)
    {
        var stored = new Recovered(
            1, 1, ZnodeTree.Empty, [Config(1, 1, 2, 3), Config(2, 1)], Zxid.Of(1, (uint)committed), EnsembleId: 8);

        Assert.Equal(isRefused, LoneData.FindRefusal(1, Members(1), false, stored) is MemberAloneException);
    }

    [Theory]
    [InlineData(false, 0, true)]
    [InlineData(false, 1, false)]
    [InlineData(true, 0, false)]
    public void A_member_without_a_transaction_is_known_by_its_ensemble_id(
        bool reconfigurable, int loneEpoch, bool isRefused)
    {
        var stored = new Recovered(1, 1, ZnodeTree.Empty, [], 0, EnsembleId: 8) { LoneEpoch = loneEpoch };

        Assert.Equal(isRefused, LoneData.FindRefusal(1, Members(1), reconfigurable, stored) is not null);
    }

    [Fact]
    public void With_reconfiguration_only_a_server_without_an_address_is_alone()
    {
        Assert.True(new Membership(new([new Member(1, MemberRole.Participant)]), reconfigurable: true).IsAlone);
        Assert.False(new Membership(Members(1), reconfigurable: true).IsAlone);
    }

    [Fact]
    public void A_single_server_does_not_take_over_a_vote_that_an_empty_server_passes_on()
    {
        var passed = new Notification(2, ServerRole.Looking, 1, new Vote(3, 5, 9)) { Eligibility = VoteState.New };

        Assert.True(LoneData.MustYield(1, isSurvivor: false, passed));
        Assert.False(LoneData.MustYield(3, isSurvivor: false, passed));
    }

    [Fact]
    public void The_mark_of_a_finished_recovery_does_not_apply_to_a_later_one()
    {
        var stored = new Recovered(9, 5, ZnodeTree.Empty, [], 0, VoteState.Begins);

        Assert.Null((stored with { Command = new(4, IsRestore: true, IsAlone: false) }).PendingCommand);
        Assert.NotNull((stored with { Command = new(9, IsRestore: true, IsAlone: false) }).PendingCommand);
    }

    [Fact]
    public void An_ensemble_id_shows_the_restored_tree_its_jump_and_the_time_of_the_start()
    {
        var tree = Trees.Large(Zxid.Of(1, 1), 0);

        var id = RestoredData.Of(tree, 0, _now).NewEnsembleId(_now + 5_000, new Random(1));

        Assert.True(RestoredData.Of(tree, 0, _now + 5_000).IsOriginOf(id));
        Assert.False(RestoredData.Of(tree, 0, _now + 6_000).IsOriginOf(id));
        Assert.False(RestoredData.Of(tree, 1 << 24, _now).IsOriginOf(id));
        Assert.False(RestoredData.Of(Trees.Large(Zxid.Of(1, 2), 0), 0, _now).IsOriginOf(id));
    }

    [Theory]
    [InlineData("recovery.70.restore.members.00a1f3.69", true)]
    [InlineData("recovery.70.begin.alone", true)]
    [InlineData("recovery.70.begin.alone.bak", false)]
    [InlineData("recovery.txt", false)]
    public void Only_the_file_of_a_command_is_read_as_one(string name, bool isCommand) =>
        Assert.Equal(isCommand ? name : null, RecoveryCommand.Parse(name)?.FileName);

    private static Ensemble Members(params int[] ids) => new(
        [.. ids.Select(id => new Member(id, MemberRole.Participant) { Host = $"s{id}", Port = 1, ElectionPort = 2 })]);

    private static TxnBatch Config(uint counter, params int[] ids)
    {
        var (encoder, zxid) = (new BatchEncoder(), Zxid.Of(1, counter));
        var text = Encoding.UTF8.GetBytes(EnsembleText.Of(Members(ids).Members, zxid));
        encoder.Add(new LoggedTxn(new TxnHeader(zxid, 0, 0, 0), new ReconfigTxn(text)));
        return encoder.Finish();
    }
}
