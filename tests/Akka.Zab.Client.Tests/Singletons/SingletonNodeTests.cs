using Akka.Actor;
using Akka.Zab.Client.Leadership;

namespace Akka.Zab.Client.Tests.Singletons;

public sealed class SingletonNodeTests
{
    private const string A = "akka.tcp://app@a:1", B = "akka.tcp://app@b:1", Local = "akka://app";
    private const string Manager = "/user/zab-singleton-billing";

    [Theory]
    [InlineData(A, null, B + Manager, null)]
    [InlineData(A, A + " " + B, B + Manager, null)]
    [InlineData(A, A, A + Manager, null)]
    [InlineData(Local, null, Local + Manager, null)]
    [InlineData(A, A, B + Manager, "no member of this node's")]
    [InlineData(A, "", A + Manager, "no member of an Akka cluster yet")]
    [InlineData(A, null, null, "No node is a candidate")]
    [InlineData(A, null, "host-7", "no candidate of this singleton")]
    [InlineData(A, null, B, "no candidate of this singleton")]
    [InlineData(A, A + " " + B, B + "/user/zab-singleton-other", "no candidate of this singleton")]
    [InlineData(Local, null, B + Manager, "needs Akka.Remote")]
    [InlineData(A, null, Local + Manager, "needs Akka.Remote")]
    [InlineData(A, null, "akka.ssl.tcp://app@b:1" + Manager, "same protocol")]
    public void A_proxy_sends_only_to_a_manager_that_it_can_reach_and_that_is_a_member(
        string self, string? members, string? leader, string? obstacle)
    {
        var node = new SingletonNode(
            "billing", "/e", Address.Parse(self), members is null ? null : one => members.Contains($"{one}"));

        if (obstacle is null) Assert.Null(node.FindObstacle(leader));
        else Assert.Contains(obstacle, node.FindObstacle(leader));
    }

    [Theory, InlineData("billing"), InlineData("a b#c?%41"), InlineData("$größe*")]
    public void Every_znode_name_gives_valid_actor_names(string name)
    {
        var node = new SingletonNode(name, "/e", Address.Parse(A), null);

        Assert.True(ActorPath.IsValidPathElement(node.ManagerName) && ActorPath.IsValidPathElement(node.ProxyName));
        Assert.Equal(node.CandidateId, $"{node.ManagerOf(node.CandidateId)}");
    }

    [Fact]
    public void Without_remoting_a_silent_leader_is_explained_by_that()
    {
        var node = new SingletonNode("billing", "/e", Address.Parse(Local), null);

        Assert.Contains("needs Akka.Remote", node.ExplainSilence(node.CandidateId));
    }
}
