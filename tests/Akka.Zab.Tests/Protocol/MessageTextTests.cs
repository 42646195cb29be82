using Akka.Zab.Protocol;
using static Akka.Zab.Tests.Protocol.Batches;

namespace Akka.Zab.Tests.Protocol;

public class MessageTextTests() : PeerTest("akka.loglevel = DEBUG")
{
    [Fact]
    public void Every_message_between_peers_has_a_text()
    {
        var silent = ServerMessages.All
            .Where(message => message is (LinkMessage or LinkBroken or Notification) and not (Propose or Inform or SyncBatch))
            .Where(message => MessageText.Of(message) == message.GetType().Name);
        Assert.Empty(silent);

        var batch = Batch(2, 7, 7);
        Assert.StartsWith("PROPOSAL 2.7 ", MessageText.Of(new Propose(1, 1, batch.FirstZxid, batch.LastZxid, batch.Bytes, 0)));
        Assert.StartsWith("INFORM 2.7 ", MessageText.Of(new Inform(1, 1, batch.FirstZxid, batch.LastZxid, batch.Bytes)));
        Assert.StartsWith("HISTORY 2.7 ", MessageText.Of(new SyncBatch(1, 1, batch.FirstZxid, batch.LastZxid, batch.Bytes)));
    }

    [Fact]
    public void At_level_DEBUG_the_log_shows_the_messages_that_a_server_sends() =>
        EventFilter.Debug(start: "Server 3 sends 1: VOTE for 3 (epoch 0, 0.0), looking in round 1").ExpectOne(() => Start(3));
}
