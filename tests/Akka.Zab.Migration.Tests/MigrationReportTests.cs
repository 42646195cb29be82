using System.Text;
using Akka.Configuration;
using Akka.Zab.Client;
using Akka.Zab.Server.Cli.Migration;
using Akka.Zab.Server.Configuration.ZooCfg;
using Akka.Zab.Tree;

namespace Akka.Zab.Migration.Tests;

public sealed class MigrationReportTests
{
    private const string Hash = "xQJmxLMiHGwaqBvst5y6rkB6HQs=";
    private const string Superuser = $"acl.super-digest = \"super:{Hash}\"";

    [Theory]
    [InlineData("sasl:bob", "", "error sasl, warning superuser")]
    [InlineData("sasl:bob world:anyone", "", "warning sasl, warning superuser")]
    [InlineData("sasl:bob", Superuser, "warning sasl")]
    [InlineData("sasl:bob", "sasl { users = [{ name = bob, password = secret }], super-users = [bob] }", "")]
    [InlineData("sasl:bob", "acl.skip = on", "")]
    [InlineData("x509:CN=app custom:a", "", "error x509, error acl-scheme, warning superuser")]
    [InlineData($"digest:bob:{Hash} ip:10.0.0.0/8", Superuser, "")]
    [InlineData($"digest:bob:{Hash}", $"acl.digest = off, {Superuser}", "error digest, warning superuser")]
    [InlineData($"digest:bob:0123456789abcdef{Hash}", "", "error digest, warning superuser")]
    public void An_ACL_that_locks_everyone_out_is_an_error(string entries, string settings, string expected)
    {
        Acl[] acl = [.. entries.Split(' ').Select(entry => entry.Split(':', 2))
            .Select(parts => new Acl(Permissions.Read, parts[0], parts[1]))];

        Assert.Equal(expected, Summary(Findings(settings, new CreateTxn("/a", [], acl, 0, 1))));
    }

    [Theory]
    [InlineData("", "")]
    [InlineData("client-port.max-request = 64KiB", "warning value-size")]
    [InlineData("client-port.max-reply = 64KiB", "error value-size")]
    [InlineData("client-port.max-reply = 1KiB", "error value-size, error child-list")]
    [InlineData("memory.max-tree = 115KiB", "warning memory")]
    [InlineData("memory.max-tree = 64KiB", "error memory")]
    [InlineData("session-timeout.max = 20s", "warning session-timeout")]
    public void Sizes_and_timeouts_are_compared_with_the_limits(string settings, string expected) =>
        Assert.Equal(expected, Summary(Findings(
            settings, new OpenSessionTxn(new byte[16], 30_000),
            Create("/" + new string('n', 1000), new byte[100_000]))));

    [Fact]
    public void TTL_znodes_and_hard_quotas_name_their_setting_and_an_example()
    {
        using var sample = new ZooKeeperSample("plain");
        var tree = SourceOptions.Resolve([sample.Folder], []).Read(default).Tree;

        var findings = TreeFindings.Of(tree, Settings($"{Superuser}, enforce-quota = off"));

        Assert.Equal("warning ttl, warning quota", Summary(findings));
        Assert.StartsWith("TTL znodes: 4, such as \"/quartz-app/ttl/late\".", findings[0].Text);
        Assert.Empty(TreeFindings.Of(tree, Settings($"{Superuser}, extended-types = on")));
    }

    [Theory]
    [InlineData("", "warning container")]
    [InlineData("container.max-never-used = off", "")]
    public void An_unused_container_names_the_setting_that_keeps_it(string settings, string expected) =>
        Assert.Equal(expected, Summary(Findings(settings, Create("/jobs", []) with { Lifetime = HeadStat.Container })));

    [Fact]
    public void A_soft_quota_needs_no_setting() => Assert.Empty(Findings(
        "", Create("/zookeeper/quota/a", []), Create("/zookeeper/quota/a/zookeeper_limits", Encoding.UTF8.GetBytes("count=5,bytes=-1"))));

    [Fact]
    public void Lines_of_a_zoo_cfg_that_have_no_counterpart_or_that_the_new_settings_lack_are_reported()
    {
        using var files = new FolderOfFiles();
        var zooCfg = files.Write("zoo.cfg", $"""
            dataDir={files.Folder}
            clientPort=2181
            forceSync=no
            extendedTypesEnabled=true
            localSessionsEnabled=true
            """);
        files.Write("version-2/log.1", "");

        var own = MigrationCheckCommand.ReadSettings(null, [], zooCfg);
        var other = MigrationCheckCommand.ReadSettings(files.Write("zab.conf", "akka.zab.extended-types = on"), [], zooCfg).Findings;
        var invalid = MigrationCheckCommand.ReadSettings(null, ["akka.zab.tick-time=never"], null).Findings;

        Assert.False(own.Settings.Peer.Rules.EnforceQuota);
        Assert.Contains("line 3: forceSync has no counterpart", own.Findings[0].Text);
        const string rest = "warning protection, warning protection, warning local-sessions";
        Assert.Equal($"warning settings, {rest}", Summary(own.Findings));
        Assert.Equal($"warning settings, warning settings, warning settings, warning settings, {rest}", Summary(other));
        Assert.Contains("akka.zab.container.max-never-used = off", other[1].Text);
        Assert.Contains("akka.zab.enforce-quota = off", other[2].Text);
        Assert.Equal("error settings", Summary(invalid));
    }

    [Theory]
    [InlineData("clientPort=2181", "", null)]
    [InlineData("clientPort=2181", "enabled = off, tls { enabled = on, port = 2181 }", "plaintext client port 2181.")]
    [InlineData("clientPort=2181", "port = 2182", "2181, and opens 2182")]
    [InlineData("clientPort=2181", "host = localhost", "every address but localhost")]
    [InlineData("clientPort=2181\nclientPortAddress=127.0.0.1", "host = localhost", null)]
    [InlineData("clientPort=2181\nclient.portUnification=true", "", "both plaintext and TLS")]
    [InlineData("server.2=b:1:2;2181\nserver.1=a:1:2;2191", "", "2191, and opens 2181")]
    [InlineData("secureClientPort=2281", "", "TLS client port 2281.")]
    [InlineData("secureClientPort=2281", "enabled = off, tls.enabled = on", null)]
    [InlineData("secureClientPort=2282", "tls.enabled = on", "2282, and opens 2281")]
    [InlineData("secureClientPort=2281\nssl.clientAuth=none", "tls.enabled = on", "without a certificate")]
    [InlineData(null, "enabled = off, tls.enabled = on", "no plaintext port")]
    [InlineData(null, "", null)]
    public void A_client_port_that_the_move_closes_is_named(string? zooCfg, string port, string? expected)
    {
        var lines = zooCfg is null ? null : ZooKeeperFile.AllLines(zooCfg, "zoo.cfg");

        var findings = PortFindings.Of(lines, Settings($"client-port {{ {port} }}"));

        if (expected is null) Assert.Empty(findings);
        else Assert.Contains(expected, Assert.Single(findings).Text);
    }

    [Fact]
    public void A_client_port_that_the_command_line_closes_is_named()
    {
        using var files = new FolderOfFiles();
        var zooCfg = files.Write("zoo.cfg", $"dataDir={files.Folder}\nclientPort=2181");

        var findings = MigrationCheckCommand.ReadSettings(null, ["akka.zab.client-port.port=2182"], zooCfg).Findings;

        Assert.Contains("warning client-port", Summary(findings));
    }

    private static CreateTxn Create(string path, byte[] data) => new(path, data, Acl.Open, 0, 1);

    private static ZabSettings Settings(string text) =>
        ZabSettings.Read(ConfigurationFactory.ParseString($"akka.zab {{ server-id = 1\n{text} }}"));

    private static string Summary(IEnumerable<Finding> findings) =>
        string.Join(", ", findings.Select(finding => $"{(finding.IsError ? "error" : "warning")} {finding.Topic}"));

    private static IReadOnlyList<Finding> Findings(string settings, params Txn[] txns)
    {
        var edit = ZnodeTree.Empty.Edit();
        foreach (var (index, txn) in txns.Index()) edit.ApplyUnanswered(new LoggedTxn(new TxnHeader(index + 1, 0, 1, 0), txn));
        return TreeFindings.Of(edit.Commit(), Settings(settings));
    }
}
