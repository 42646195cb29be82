using Akka.Zab.Client;
using Akka.Zab.History;
using Akka.Zab.Protocol;
using Akka.Zab.Replica;
using Akka.Zab.Tree;

namespace Akka.Zab.Tests.Protocol;

public class LeaderReplyOrderTests : LeaderTest
{
    [Fact]
    public void A_refused_sync_of_an_old_connection_releases_no_write_behind_another_sync()
    {
        Elect();
        Serve(1, 2);
        OpenSession();
        Submit(2, new Sync("/"));
        var first = Told(1).OfType<PeerPing>().Last().Question;
        Submit(Self, new Sync("/"), Create("/later"));

        From(1, new PeerPong(Link(1), Number(1), first, []));
        ExpectNothing(Journal);

        Confirm(1);
        Given<AppendBatch>();
    }
}

public class FollowerReplyOrderTests : FollowerTest
{
    [Fact]
    public void A_refusal_of_the_follower_is_forwarded_in_the_place_of_its_write()
    {
        Settings = Settings with { MaxTransactionBytes = 1_000 };
        Serve();
        Tell(new SubmitWrites(7, [new(1, RefusedWrite.Throttled), new(2, new SetData("/a", new byte[2_000]))]));

        Assert.Equal(
            [RefusedWrite.Throttled, new RefusedWrite(ZabError.MarshallingError)],
            RequestCodec.Decode(Next<ForwardWrites>(Leader).Bytes, static (_, _, write, _, _) => write));
    }

    [Fact]
    public void A_write_that_the_follower_refuses_is_answered_in_its_turn_under_an_older_leader()
    {
        LeaderVersion = ProtocolVersion.WithLoggedRefusals - 1;
        Settings = Settings with { MaxTransactionBytes = 1_000 };
        Serve();
        Tell(new SubmitWrites(7, [new(1, new SetData("/a", [])), new(2, new SetData("/a", new byte[2_000]))]));

        var forwarded = Next<ForwardWrites>(Leader).Bytes;
        Assert.Equal([1, 2], RequestCodec.Decode(forwarded, static (_, request, _, _, _) => request));
        Assert.InRange(forwarded.Length, 1, 100);
        ExpectNothing(Replica);

        var answers = new AnswerEncoder();
        answers.Add(7, 2, Zxid.Of(5, 1), new SyncReply("/"));
        Send(new ForwardAnswers(link, ++sent, answers.Finish()));
        Assert.Equal(
            new Answer(7, 2, Zxid.Of(5, 1), new ErrorReply(ZabError.MarshallingError)),
            Replica.ExpectMsg<DeliverAnswers>().Answers.Single());
    }
}
