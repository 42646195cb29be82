using Akka.Event;
using Akka.Zab.Protocol;
using Akka.Zab.Tree;

namespace Akka.Zab.Tests.Protocol;

public class RefusedJoinTests : FollowerTest
{
    [Fact]
    public void A_refused_server_pauses_before_each_retry_and_logs_only_the_first()
    {
        var log = CreateTestProbe();
        Sys.EventStream.SetLogLevel(LogLevel.InfoLevel);
        Elect();
        Sys.EventStream.Subscribe(log, typeof(Info));

        for (var i = 0; i < 10; i++)
        {
            Send(new LinkBroken(link, "any text", Code: LinkEnd.JoinRefused));
            Announce(Leader, follower: 2);
            Assert.Empty(Told(Leader).OfType<FollowerInfo>());

            Time.Advance(Settings.Tick / 2);
            link = Next<FollowerInfo>(Leader).Link;
        }

        log.ReceiveN(5);
        ExpectNothing(log);
    }

    [Theory]
    [InlineData(true, 2, Leader)]
    [InlineData(false, Leader, 2)]
    public void An_election_is_not_delayed(bool isRefused, int leader, int follower)
    {
        Elect();

        Send(new LinkBroken(link, "server 1 is mentioned", Code: isRefused ? LinkEnd.JoinRefused : LinkEnd.Other));
        Announce(leader, follower);

        Assert.Single(Told(leader).OfType<FollowerInfo>());
    }

    private void Announce(int leader, int follower)
    {
        var vote = new Vote(leader, Zxid.Of(99, 1), 99);
        Vote(follower, vote, state: ServerRole.Following);
        Vote(leader, vote, state: ServerRole.Leading);
    }
}
