using Akka.Zab.History;
using Akka.Zab.Protocol;

namespace Akka.Zab.Tests.Protocol;

/// <summary>A leader that is about to stop first transfers the leadership, if a follower can take over.</summary>
public class StoppingPeerTests : LeaderTest
{
    [Fact]
    public void A_leader_transfers_the_leadership_when_all_its_proposals_are_committed()
    {
        Elect();
        Serve(1, 2);
        OpenSession();
        Submit(Self, Create("/a"));
        var write = Given<AppendBatch>().Batch.LastZxid;
        Told(2);

        AskToLeave();
        Submit(Self, Create("/b"));
        ExpectNothing(Journal);
        Assert.False(HasMessages);
        MakeDurable();
        Acknowledge(1, write);

        ExpectMsg(new LeadIsLeft(1));
        Assert.Equal(new LinkBroken(Link(2), "this server stops", 1, LinkEnd.LeaderStopping), Next<LinkBroken>(2));
        Assert.StartsWith("is about to stop", Status().Events[^1].Reason);
        AssertLooking();
    }

    [Fact]
    public void Of_several_followers_the_one_that_would_be_elected_anyway_is_the_successor()
    {
        Elect();
        Serve(1, 2);

        AskToLeave();

        ExpectMsg(new LeadIsLeft(2));
    }

    [Fact]
    public void A_follower_that_does_not_catch_up_does_not_block_the_stop()
    {
        Elect();
        Serve(1);
        OpenSession();
        Submit(Self, Create("/a"));
        Given<AppendBatch>();
        MakeDurable();

        AskToLeave();
        Time.Advance(Settings.StopTransferTimeout - TimeSpan.FromMilliseconds(1));
        Assert.False(HasMessages);
        Time.Advance(TimeSpan.FromMilliseconds(1));

        ExpectMsg(new LeadIsLeft(0));
        Assert.Equal(ServerRole.Leading, Status().Role);
        // The stop may still take time, so the leader accepts writes again.
        Submit(Self, Create("/b"));
        Given<AppendBatch>();
    }

    [Fact]
    public void A_leader_without_followers_stops_at_once()
    {
        Start(Self, voters: [Self]);
        Given<AcceptEpoch>();
        AskToLeave();
        ExpectMsg(new LeadIsLeft(0));

        MakeDurable();
        Given<EstablishEpoch>();
        MakeDurable();
        BeginToServe();
        AskToLeave();
        ExpectMsg(new LeadIsLeft(0));
    }

    [Fact]
    public void A_server_that_does_not_lead_stops_at_once()
    {
        Start(Self);

        AskToLeave();

        ExpectMsg(new LeadIsLeft(0));
    }

    private void AskToLeave() => Peer.Tell(new LeaveLead(), TestActor);
}
