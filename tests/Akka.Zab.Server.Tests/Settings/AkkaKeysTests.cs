using Akka.Zab.Server.Host.ClusterMembership;

namespace Akka.Zab.Server.Tests.Settings;

/// <summary>The Akka.NET settings that a file brings along from another seed node.</summary>
public sealed class AkkaKeysTests : IDisposable
{
    private const string Tcp = "remote.dot-netty.tcp";
    private const string Resolver = "cluster.split-brain-resolver";
    private const string Downing = "cluster.downing-provider-class";
    private const string Detector = "cluster.failure-detector.implementation-class";
    private const string Identifiers = "actor.serialization-identifiers";
    private const string DotNetty = "\"Akka.Remote.Transport.DotNetty.TcpTransport,Akka.Remote\"";
    private const string Older = "\"Akka.Cluster.SplitBrainResolver, Akka.Cluster\"";
    private const string Pem = $"{Tcp} {{ enable-ssl = on, ssl.certificate.path = own.pem }}";
    private const string Pfx = $"{Tcp} {{ enable-ssl = on, ssl.certificate.path = own.pfx }}";

    private static readonly Case[] Cases =
    [
        new("coordinated-shutdown.run-by-clr-shutdown-hook", "on", "off", Warns: true),
        new("coordinated-shutdown.exit-clr", "yes", "off", Warns: true),
        new("cluster.run-coordinated-shutdown-when-down", "on", "off", Warns: true),
        new("cluster.shutdown-after-unsuccessful-join-seed-nodes", "180s", "off", Warns: true),
        new("log-config-on-start", "on", "off", Warns: true),
        new("log-config-on-start", "no", "off"),
        new("cluster.roles", "[lighthouse]", "lighthouse.*znode"),
        new("cluster.roles", "[zab-app]", "znode", Warns: true),
        new("remote.trusted-selection-paths", "[\"/own\"]", "/own.*/system/cluster/core/daemon"),
        new("actor.provider", "\"Akka.Cluster.ClusterActorRefProvider,Akka.Cluster\"", "ServerCluster"),
        new("actor.provider", "remote", "remote", Warns: true),
        new("actor.provider", "\"Akka.Actor.LocalActorRefProvider, Akka\"", "local", Warns: true),
        new("cluster.seed-nodes", "[]", "", Warns: true),
        new("cluster.seed-nodes", "[\"akka.tcp://orders@127.0.0.1:4053\"]", "", Warns: true),
        new("cluster.seed-nodes", "[\"akka.tcp://orders@127.0.0.1:4051\"]", ""),
        new(Downing, "\"Akka.Cluster.SBR.SplitBrainResolverProvider,Akka.Cluster\"", "ServerDowning"),
        new(Downing, "Akka.Cluster.SBR.SplitBrainResolverProvider", "ServerDowning"),
        new(Downing, Older, "Akka.Cluster.SplitBrainResolver", Warns: true),
        new(Downing, "\"\"", "", Warns: true),
        new(Detector, "\"Akka.Remote.PhiAccrualFailureDetector, Akka.Remote, Culture=neutral\"", "ServerFailure"),
        new(Detector, "\"Akka.Remote.DeadlineFailureDetector, Akka.Remote\"", "Deadline", Warns: true),
        new($"{Resolver}.active-strategy", "Keep-Oldest", "Keep-Oldest"),
        new($"{Resolver}.active-strategy", "keep-referee", "keep-referee", More: $"{Downing} = {Older}"),
        new($"{Resolver}.active-strategy", "off", "off", More: "actor.provider = remote"),
        new($"{Resolver}.static-quorum.quorum-size", "2", "2", More: $"{Resolver}.active-strategy = static-quorum"),
        new($"{Resolver}.active-strategy", "static-quorum", "static-quorum", More: "cluster.seed-nodes = []"),
        new($"{Resolver}.lease-majority.lease-implementation", "unused", "unused"),
        new($"{Resolver}.active-strategy", "lease-majority", "lease-majority"),
        new($"{Resolver}.down-all-when-unstable", "no", "off"),
        new($"{Tcp}.transport-class", DotNetty, "DotNetty"),
        new($"{Tcp}.transport-class", DotNetty, "DotNetty", Warns: true, Pfx),
        new($"{Tcp}.transport-class", DotNetty, "DotNetty", Warns: true, Pem),
        new($"{Tcp}.transport-class", DotNetty, "DotNetty", Warns: true, $"{Pfx}, {Tcp}.ssl.authorities = ca.crt"),
        new($"{Tcp}.ssl.suppress-validation", "on", "on", Warns: true, $"{Pem}, zab.client-port.tls.enabled = on"),
        new(Identifiers, "{ \"Some.Serializer, Some\" = 9 }", "Some.Serializer", Warns: true),
        new(Identifiers, "{ \"Akka.Serialization.ByteArraySerializer\" = 4 }", "ByteArray", Warns: true),
        new(Identifiers, "{ \"Akka.Serialization.ByteArraySerializer, Akka\" = 4 }", "ByteArray"),
        new("cluster.use-dispatcher", "cluster-dispatcher", "cluster-dispatcher", Warns: true),
        new("cluster.use-dispatcher", "akka.own", "akka.own", More: "own.type = Dispatcher"),
        new("remote.use-dispatcher", "missing", "missing", Warns: true),
        new("loggers-dispatcher", "missing", "missing", Warns: true),
    ];

    private readonly FolderOfFiles _files = new();

    public static TheoryData<int> Numbers => [.. Enumerable.Range(0, Cases.Length)];

    public void Dispose() => _files.Dispose();

    [Fact]
    public void Every_key_of_the_table_has_a_case() =>
        Assert.Empty(AkkaKeys.All.Select(static key => key.Name).Except(Cases.Select(static one => $"akka.{one.Key}")));

    [Theory, MemberData(nameof(Numbers))]
    public void A_copied_value_has_the_stated_effect(int number)
    {
        var (key, value, inEffect, warns, more) = Cases[number];

        var plan = FolderOfFiles.Read(Write($"{key} = {value}\n{more}"));

        Assert.Matches($"(?s){inEffect}", $"{ClusterPlan.Of(plan).Config.GetValue($"akka.{key}")}");
        Assert.True(warns == plan.Warnings.Any(line => line.Contains($": akka.{key} ")), $"{key} = {value}");
    }

    [Theory]
    [InlineData("active-strategy = off", "active-strategy")]
    [InlineData("active-strategy = keep-referee", "active-strategy")]
    [InlineData("active-strategy = down-all", "active-strategy", $"{Downing} = {Older}")]
    [InlineData("active-strategy = static-quorum", "static-quorum.quorum-size")]
    [InlineData("active-strategy = Lease-Majority, lease-majority.lease-implementation = mine", "mine.lease-class")]
    [InlineData("down-all-when-unstable = false", $"akka.{Resolver}.down-all-when-unstable")]
    [InlineData("down-all-when-unstable = 5s, stable-after = 0s", $"akka.{Resolver}.stable-after")]
    [InlineData("stable-after = off, down-all-when-unstable = true", $"akka.{Resolver}.stable-after")]
    [InlineData("stable-after = off", $"akka.{Resolver}.stable-after", $"{Downing} = {Older}")]
    [InlineData("active-strategy = keep-oldest, keep-oldest.down-if-alone = 1", "keep-oldest.down-if-alone")]
    [InlineData("active-strategy = static-quorum, static-quorum.quorum-size = 0", "static-quorum.quorum-size")]
    [InlineData("active-strategy = lease-majority, lease-majority.release-after = off", "lease-majority.release-after")]
    [InlineData(
        "active-strategy = lease-majority", "akka.zab-lease.heartbeat-timeout", "zab-lease.heartbeat-timeout = 1s")]
    [InlineData("stable-after = 5s", "akka.cluster.down-removal-margin", "cluster.down-removal-margin = on")]
    [InlineData("stable-after = 5s", "failure-detector.threshold", "cluster.failure-detector.threshold = off")]
    public void A_resolver_that_would_restart_forever_is_refused(string settings, string named, string more = "") =>
        Assert.Contains(named, FolderOfFiles.Refusal(Write($"{Resolver} {{ {settings} }}\n{more}")));

    [Theory]
    [InlineData("cluster.seed-nodes", "[]", true)]
    [InlineData("cluster.roles", "[]", true)]
    [InlineData("cluster.run-coordinated-shutdown-when-down", "on", true)]
    [InlineData("cluster.failure-detector.acceptable-heartbeat-pause", "3s", true)]
    [InlineData("remote.untrusted-mode", "off", true)]
    [InlineData($"{Tcp}.port", "2552", true)]
    [InlineData("scheduler.tick-duration", "10ms", true)]
    [InlineData("cluster.gossip-interval", "1s", true)]
    [InlineData("loglevel", "INFO", false)]
    [InlineData("cluster.gossip-time-to-live", "2s", false)]
    public async Task The_check_lists_a_default_of_Akka_that_replaces_the_servers(string key, string value, bool lists)
    {
        var (_, output, _) = await InProcessCommand.RunAsync("check", Write($"{key} = {value}"));

        Assert.Equal(lists, output.Contains($"  akka.{key} = ", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("cluster.use-dispatcher = missing", 1)]
    [InlineData($"{Pem}, {Tcp}.transport-class = {DotNetty}", 1)]
    [InlineData($"{Identifiers} {{ \"Akka.Serialization.ByteArraySerializer\" = 4 }}", 1)]
    [InlineData($"{Identifiers} {{ \"Some.Serializer, Some\" = 9 }}", 0)]
    public async Task The_check_fails_if_the_server_cannot_start_on_any_machine(string settings, int expected)
    {
        var (exitCode, _, _) = await InProcessCommand.RunAsync("check", Write(settings));

        Assert.Equal(expected, exitCode);
    }

    private string Write(string settings) =>
        _files.Write("zab.conf", $"akka {{\nzab.system-name = orders\n{settings}\n}}");

    /// <summary>A key below <c>akka</c>, its value, a pattern of the value in effect, and further settings.</summary>
    private sealed record Case(string Key, string Value, string InEffect, bool Warns = false, string More = "");
}
