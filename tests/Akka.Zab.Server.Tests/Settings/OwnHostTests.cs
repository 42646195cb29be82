using System.Net;
using Akka.Zab.Protocol;
using Akka.Zab.Server.Configuration.ZooCfg;

namespace Akka.Zab.Server.Tests.Settings;

public sealed class OwnHostTests
{
    [Theory]
    [InlineData("*", "box", "127.0.0.1")]
    [InlineData("zoo1 * zoo3", "3f9c0a71d2be", "zoo2")]
    [InlineData("zoo1 *", "box", "zoo2")]
    [InlineData("* zk-1.zk.k8s.svc zk-2.zk.k8s.svc", "zk-0", "zk-0.zk.k8s.svc")]
    [InlineData("zk08.dc1 zk09.dc1 *", "box", "zk10.dc1")]
    [InlineData("zk1.dc1 * zk3.dc3", "zk2", "zk2.dc2")]
    [InlineData("zk.dc1 * zk.dc3", "zk", "zk.dc2")]
    [InlineData("node4.lan node5.lan *", "node9", "node9.lan")]
    [InlineData("* zk0 zk1", "box", "box")]
    [InlineData("ash.example.com * oak.example.com", "Elm", "elm.example.com")]
    [InlineData("10.0.1.4 10.0.1.5 *", "box", "10.0.1.77")]
    [InlineData("10.0.2.40 10.0.3.9 *", "box", "10.0.1.77")]
    [InlineData("192.0.2.11 * 192.0.2.13", "box", "192.0.2.12")]
    [InlineData("127.0.0.1 127.0.0.2 *", "box", "127.0.0.3")]
    [InlineData("fd00::a fd00::b *", "box", "fd00::c")]
    [InlineData("localhost * localhost", "box", "localhost")]
    [InlineData("gateway * gateway", "box", "gateway")]
    public void The_name_follows_from_the_other_lines_and_the_machine(string hosts, string machineName, string expected)
    {
        var members = hosts.Split(' ').Select((host, i) => new Member(i + 1, MemberRole.Participant) { Host = host, Port = 2888 + i })
            .ToLookup(member => member.Host == "*");
        string[] addresses = ["127.0.0.1/8", "172.17.0.1/16", "10.0.1.77/24", "fd00::c/64"];
        var machine = new Machine(machineName, [.. addresses.Select(text => (IPAddress.Parse(text.Split('/')[0]), IPNetwork.Parse(text)))]);

        Assert.Equal(expected, OwnHost.Infer(members[true].Single(), [.. members[false]], machine));
    }
}
