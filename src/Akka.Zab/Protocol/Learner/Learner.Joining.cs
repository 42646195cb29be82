using Akka.Event;
using Akka.Zab.Client.Codecs;
using Akka.Zab.Tree;

namespace Akka.Zab.Protocol;

/// <summary>Joining a leader: a link, the promise to its epoch, and its history.</summary>
internal sealed partial class Learner
{
    /// <summary>
    /// A new link for each attempt, so that what is left of an earlier one is never taken for this one's.
    /// </summary>
    private void Join()
    {
        phase = Phase.Joining;
        untold = 0;
        var link = Context.Random.NextInt64(1, long.MaxValue);
        output = new LinkOut(link);
        input = new LinkIn(link);
        sender = new PartSender(ServerCatalogue.Messages, link);
        parts = new PartAssembler(ServerCatalogue.Messages, ServerCatalogue.MaxBytes);
        Peer.Tell(leader, new FollowerInfo(
            link, output.Next(), ProtocolVersion.Current, Self,
            Membership.Voters.Contains(Self) ? MemberRole.Participant : MemberRole.Observer, History.AcceptedEpoch)
        {
            Frame = Context.Frame,
            Vote = History.Vote,
            EnsembleId = History.EnsembleId,
        });
    }

    private void OnLeaderInfo(LeaderInfo info)
    {
        leaderPeer = Peer.From;
        progress = heard;
        if (ProtocolVersion.InCommon(info.OldestVersion, info.Version) == 0)
        {
            Peer.Look($"{ProtocolVersion.Difference(leader, info.OldestVersion, info.Version)}");
            return;
        }

        sender.Frame = Math.Min(Context.Frame, info.Frame);

        if (info.Epoch < History.AcceptedEpoch)
        {
            Peer.Look($"server {leader} leads epoch {info.Epoch}, epoch {History.AcceptedEpoch} was accepted already");
            return;
        }

        epoch = info.Epoch;
        founds = info.Founds;
        phase = Phase.Promising;
        if (epoch > History.AcceptedEpoch)
        {
            Peer.PromisedTo = leader;
            History.Accept(epoch);
        }

        afterDurable.Say(History.Issued, Promise);
    }

    /// <summary>The committed tree is fetched first, because whatever the leader sends is checked against it.</summary>
    private void Promise()
    {
        if (History.Committed == 0)
            Promise(ZnodeTree.Empty);
        else
            Peer.AskTree(Promise);
    }

    private void Promise(ZnodeTree committed)
    {
        phase = Phase.CatchingUp;
        var partial = Peer.PartialSnapshot;
        sync = new IncomingSync(History.Log, committed, partial, leader) { IsRestored = History.AwaitsRecovery };
        Send(new AckEpoch(
            output.Link, output.Next(), History.CurrentEpoch, History.LastZxid, Peer.PromisedTo == leader, partial.Zxid,
            partial.Count)
        { Checksums = History.Checksums });
    }

    private void OnNewLeader(NewLeader newLeader)
    {
        Claim.Holds(newLeader.Epoch == epoch, "a leader keeps its epoch", newLeader.Epoch, epoch);
        Claim.Holds(
            Zxid.Epoch(newLeader.LastZxid) <= epoch, "history is not ahead of its epoch", newLeader.LastZxid, epoch);
        phase = Phase.Establishing;
        progress = heard;
        if (founds != 0)
            History.Found(founds);
        var command = History.Establish(epoch, sync!, newLeader.LastZxid);
        sync = null;
        Peer.PartialSnapshot.Clear();
        afterDurable.Say(command, () =>
        {
            phase = Phase.Established;
            Send(new AckNewLeader(output.Link, output.Next(), newLeader.LastZxid));
        });
    }

    /// <summary>The journal holds that this server has its vote again. The leader counts it from the next link on.</summary>
    private void JoinWithVote()
    {
        Log.Info("Server {0}: is up to date with server {1}, and has its vote", Self, leader);
        joinsAnew = true;
        Peer.Follow(leader);
    }

    /// <summary>The leader sends only so much before it hears that some of it has arrived.</summary>
    private void Taken(int bytes)
    {
        untold += bytes;
        if (untold < TellAfterBytes)
            return;
        Send(new SyncBatchesTaken(output.Link, output.Next(), untold));
        untold = 0;
    }
}
