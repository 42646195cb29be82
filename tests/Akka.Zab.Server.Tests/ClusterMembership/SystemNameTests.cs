using Akka.Actor;
using Akka.Configuration;
using Akka.Zab.Server.Host.ClusterMembership;

namespace Akka.Zab.Server.Tests.ClusterMembership;

/// <summary>One setting names the servers' actor system, however the servers are configured.</summary>
public sealed class SystemNameTests : IDisposable
{
    private const string Orders = "akka.zab.system-name=orders";
    private const string ZooCfg = "dataDir=unused\nclientPort=2181\n";
    private const string TwoServers = "server.1=a:4051:3888\nserver.2=b:4051:3888\n";

    private readonly FolderOfFiles _files = new();

    public void Dispose() => _files.Dispose();

    [Theory]
    [InlineData("""akka.zab.members = [{ id = 1, address = "a:4051" }, { id = 2, address = "b:4051" }]""", Orders)]
    [InlineData("""akka.zab.members = [{ id = 1, address = "akka.tcp://zab@a:4051" }, { id = 2, address = "b:4051" }]""", Orders)]
    [InlineData("""
        akka.zab.members = [{ id = 1, address = "akka.tcp://zab@a:4051" }, { id = 2, address = "akka.tcp://zab@b:4051" }]
        akka.cluster.seed-nodes = ["akka.tcp://zab@a:4051", "akka.tcp://zab@b:4051"]
        """, Orders)]
    [InlineData(ZooCfg + TwoServers, Orders)]
    [InlineData(ZooCfg + TwoServers + "systemName=orders", "akka.zab.server-id=1")]
    public void The_members_and_seed_nodes_get_the_name(string text, string set)
    {
        var plan = FolderOfFiles.Read(_files.Write("settings", text), set, "akka.zab.server-id=1");

        string[] expected = ["akka.tcp://orders@a:4051", "akka.tcp://orders@b:4051"];
        Assert.Equal(expected[0], $"{plan.Address}");
        Assert.Equal(expected, plan.Settings.Members.Select(member => $"{member.Address}"));
        Assert.Equal(expected, ClusterPlan.Of(plan).Seeds.Select(seed => $"{seed}"));
        Assert.True(ClusterPlan.Of(plan).Bootstraps);
    }

    [Theory]
    [InlineData("akka.zab.client-port.port = 2181")]
    [InlineData(ZooCfg)]
    public void A_standalone_server_becomes_a_seed_node_on_loopback(string text)
    {
        var file = _files.Write("settings", text);
        Assert.False(FolderOfFiles.Read(file).HasRemoting);

        var plan = FolderOfFiles.Read(file, Orders);
        Assert.Equal("akka.tcp://orders@127.0.0.1:4051", $"{plan.Address}");
        Assert.True(ClusterPlan.Of(plan).Bootstraps);
        Assert.False(ClusterPlan.Of(FolderOfFiles.Read(file, Orders, "akka.cluster.seed-nodes=[]")).Joins);
    }

    [Theory]
    [InlineData("my orders")]
    [InlineData("-orders")]
    [InlineData("a@b")]
    public void An_invalid_name_is_refused(string name) => Assert.Contains(
        "akka.zab.system-name must be", FolderOfFiles.Refusal(_files.Write("zab.conf", $"akka.zab.system-name = \"{name}\"")));

    [Fact]
    public void A_restarted_server_knows_the_application_nodes_of_its_name()
    {
        Cluster.UniqueAddress Node(string name, int port) => new(new Address("akka.tcp", name, "a", port), -port);
        var before = new KnownNodes(_files.Folder);
        foreach (var port in (int[])[2, 3]) before.Add(Node("orders", port));
        before.Forget(Node("orders", 3).Equals);
        File.AppendAllText(Path.Combine(_files.Folder, "cluster-nodes"), "damaged\n");

        var after = new KnownNodes(_files.Folder);
        Assert.Equal([Node("orders", 2)], after.PeersOf(Node("orders", 1).Address));
        Assert.Empty(after.PeersOf(Node("renamed", 1).Address));
    }

    [Fact]
    public void A_node_from_the_file_of_an_earlier_release_has_any_uid_until_it_answers()
    {
        var address = new Address("akka.tcp", "orders", "a", 1);
        File.WriteAllText(Path.Combine(_files.Folder, "cluster-nodes"), $"{address}\nakka.tcp://orders@b:1\n");
        var known = new KnownNodes(_files.Folder);
        Assert.Equal(2, known.PeersOf(address).Count());
        Assert.True(known.Contains(new(address, 8)));

        known.Add(new(address, 7));
        Assert.False(new KnownNodes(_files.Folder).Contains(new(address, 8)));
    }

    [Fact]
    public void No_sample_names_a_single_seed_node()
    {
        var lists = Directory.GetFiles(Path.Combine(Repository.Folder, "hocon"), "*.conf")
            .Select(file => System.Text.RegularExpressions.Regex.Match(File.ReadAllText(file), @"seed-nodes = \[[^\]]*\]"))
            .Where(match => match.Success)
            .Select(match => ConfigurationFactory.ParseString(match.Value).GetStringList("seed-nodes")).ToList();
        Assert.NotEmpty(lists);
        Assert.All(lists, seeds => Assert.NotEqual(1, seeds.Count));
    }
}
