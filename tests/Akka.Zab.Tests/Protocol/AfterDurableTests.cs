using Akka.Actor;
using Akka.Zab.History;
using Akka.Zab.Metrics;
using Akka.Zab.Protocol;

namespace Akka.Zab.Tests.Protocol;

public class AfterDurableTests
{
    private readonly PeerHistory history = new(
        ActorRefs.Nobody, ActorRefs.Nobody, new Membership(Ensemble.Unknown), ProbeSettings.Peer, MemberMetrics.None);

    private readonly List<string> said = [];
    private readonly AfterDurable afterDurable;

    public AfterDurableTests() => afterDurable = new AfterDurable(history, zxid => said.Add($"ack {zxid}"));

    [Fact]
    public void No_action_runs_before_its_command_is_durable()
    {
        var promise = history.Accept(1);
        afterDurable.Run(promise, () => said.Add("promise"));
        afterDurable.Acknowledge(promise + 1, 7);
        Assert.Empty(said);

        Reach(promise);
        Assert.Equal(["promise"], said);
    }

    [Fact]
    public void An_action_for_a_durable_command_runs_at_once()
    {
        Reach(history.Accept(1));
        afterDurable.Run(history.Issued, () => said.Add("promise"));
        Assert.Equal(["promise"], said);
    }

    [Fact]
    public void Acknowledgements_are_merged_but_keep_their_order_with_actions()
    {
        for (var epoch = 1; epoch <= 5; epoch++)
            history.Accept(epoch);
        afterDurable.Acknowledge(1, 10);
        afterDurable.Acknowledge(2, 20);
        afterDurable.Run(3, () => said.Add("promise"));
        afterDurable.Acknowledge(4, 40);
        afterDurable.Acknowledge(5, 50);

        Reach(4);
        Assert.Equal(["ack 20", "promise", "ack 40"], said);
    }

    [Fact]
    public void Nothing_is_sent_on_a_link_that_has_ended()
    {
        for (var epoch = 1; epoch <= 2; epoch++)
            history.Accept(epoch);
        afterDurable.Run(1, afterDurable.Clear);
        afterDurable.Acknowledge(2, 20);

        Reach(2);
        Assert.Empty(said);
    }

    private void Reach(long command)
    {
        history.Advance(new Durable(command));
        afterDurable.Release();
    }
}
