using System.Net;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Akka.Zab.Client;
using Akka.Zab.Protocol;
using Akka.Zab.Server.Configuration.Hocon;

namespace Akka.Zab.Server.Tests.Settings;

/// <summary>The forms of zoo.cfg that container images, operators and distributions write.</summary>
public sealed class DeployedZooCfgTests : IDisposable
{
    private const string Ssl = "akka.remote.dot-netty.tcp.ssl";
    private const string Wildcard =
        "server.1=zoo1:2888:3888;2181\nserver.2=0.0.0.0:2888:3888;2181\nserver.3=zoo3:2888:3888;2181";
    private const string Quorum = "server.2=b:2888:3888\nsslQuorum=true\nssl.quorum.keyStore.location=/q.p12\n"
        + "ssl.quorum.trustStore.location=/t.p12\n";

    private readonly FolderOfFiles _files = new();

    public void Dispose() => _files.Dispose();

    [Theory]
    [InlineData(Wildcard, "akka.tcp://zab@zoo2:2888", "zoo2:2181")]
    [InlineData(Wildcard + "\npublicHostname=second", "akka.tcp://zab@second:2888", "second:2181")]
    [InlineData("server.1=0.0.0.0:2888:3888\nserver.2=0.0.0.0:2889:3889", "akka.tcp://zab@127.0.0.1:2889", "")]
    [InlineData("server.1=[::1]:2888:3888\nserver.2=[::]:2889:3889;[::]:2181", "akka.tcp://zab@[::1]:2889", "[::1]:2181")]
    [InlineData(
        "server.1=a:2888:3888\nserver.2=[2001:DB8:0:0:0:0:0:2]:2888:3888;2181",
        "akka.tcp://zab@[2001:db8::2]:2888", "[2001:db8::2]:2181")]
    [InlineData("server.1=a:2888:3888;127.0.0.1:12181\nserver.2=b:2888:3888:participant;127.0.0.1:12181", "akka.tcp://zab@b:2888", "")]
    [InlineData("server.01=a:2888:3888\nserver.02=Zoo_2:2888:3888;", "akka.tcp://zab@zoo_2:2888", "")]
    [InlineData(
        "server.1=c:2888:3888\nserver.2=a:2888:3888|b:2889:3889;10.0.0.0:2181",
        "akka.tcp://zab@a:2888", "10.0.0.0:2181")]
    public void Server_lines_give_the_addresses(string lines, string address, string client)
    {
        var plan = RoundTrip(Write(lines));

        Assert.Equal((2, address, client), (plan.Settings.ServerId, $"{plan.Address}", plan.Settings.Self.Client));
    }

    [Theory]
    [InlineData("autopurge.snapRetainCount=500", "akka.zab.snapshot.keep", "100")]
    [InlineData("initLimit=30000\nmaxSessionTimeout=2147483647\nsnapCount=10", "akka.zab.init-limit", "1000")]
    [InlineData("jute.maxbuffer=0x7fffffff", "akka.zab.client-port.max-request", "268435456b")]
    [InlineData("4lw.commands.whitelist=ruok, reqs, mntr", "akka.zab.four-letter-words", "[ruok, mntr]")]
    [InlineData("4lw.commands.whitelist=", "akka.zab.four-letter-words", "[]")]
    [InlineData(Wildcard, "akka.remote.dot-netty.tcp.hostname", "0.0.0.0")]
    [InlineData(Quorum, $"{Ssl}.validate-certificate-hostname", "on")]
    [InlineData(Quorum + "ssl.quorum.hostnameVerification=false", $"{Ssl}.validate-certificate-hostname", null)]
    [InlineData(Quorum + "ssl.quorum.trustStore.password=", $"{Ssl}.authorities", "/t.p12")]
    [InlineData(Quorum + @"ssl.quorum.trustStore.password=:a\=${b} “c” #\\", $"{Ssl}.authorities-password", @":a=${b} “c” #\")]
    [InlineData("ssl.keystore.location=/k.jks\nssl.keystore.type=PKCS12", $"{Ssl}.certificate.path", "/k.jks")]
    [Trait("Tier", "System")]
    public void Values_become_settings(string lines, string key, string? expected)
    {
        var value = RoundTrip(Write($"{lines}\nclientPort=2181")).Given.Settings.Find(key.Split('.'));

        Assert.Equal(expected, value is ListSetting ? HoconWriter.Write(value) : (value as TextSetting)?.Text);
    }

    [Theory]
    [InlineData("server.0=a:2888:3888", "the number in server.0 must be from 1 to 255")]
    [InlineData("server.1001=a:2888:3888", "the number in server.1001 must be from 1 to 255")]
    [InlineData("server.1=0.0.0.0:2888:3888\nserver.2=b:2888:3888", "server.1 needs the host")]
    [InlineData("secureClientPort=2281", "ssl.keyStore.location")]
    [InlineData("tickTime=1", "tick-time")]
    [InlineData(Quorum + "ssl.quorum.trustStore.type=JKS", "keytool -importkeystore")]
    [InlineData(Quorum + "ssl.quorum.keyStore.passwordPath=/missing", "passwordPath")]
    [Trait("Tier", "System")]
    public void A_file_that_no_server_accepts_is_not_converted(string lines, string cause)
    {
        Assert.Contains(cause, FolderOfFiles.Refusal(Write(lines)));
        Assert.Contains(cause, Assert.Throws<RefusedException>(() => ConfigCommand.Convert(Write(lines))).Message);
    }

    [Fact]
    public void The_command_line_can_name_the_server() =>
        Assert.Equal(
            "second",
            FolderOfFiles.Read(Write(Wildcard), "akka.remote.dot-netty.tcp.public-hostname=second")
                .Settings.Self.Address!.Host);

    [Fact]
    public void A_file_is_converted_without_myid_and_beside_the_data_of_ZooKeeper()
    {
        _files.Write("version-2/log.1", "");
        var hocon = ConfigCommand.Convert(
            _files.Write("zoo.cfg", $"dataDir={_files.Folder}\nserver.4=a:2888:3888;2181\nserver.5=b:2888:3888;2181"));

        var check = Check(hocon);

        Assert.Contains("server.4 is taken to be this server", hocon);
        Assert.Equal(4, check.Plan?.Settings.ServerId);
        Assert.Contains("the server refuses to start", Assert.Single(check.Warnings));
    }

    [Fact]
    public void A_JKS_store_is_recognized_by_its_content()
    {
        var store = _files.Write("my keys.p12", [0xFE, 0xED, 0xFE, 0xED, 0, 0, 0, 2]);
        var command = $"keytool -importkeystore -srckeystore '{store}' -srcstoretype JKS "
            + $"-destkeystore '{_files.PathOf("my keys.pfx")}'";

        Assert.Contains(command, FolderOfFiles.Refusal(Write($"ssl.keyStore.location={store}\nssl.keyStore.type=PKCS12")));
        var check = Check($"akka.zab.client-port.tls.authorities = \"{store.Escaped()}\"");
        Assert.Contains(command, string.Concat(check.Warnings));
    }

    [Theory]
    [InlineData("akka.zab.accepted-secret")]
    [InlineData("akka.zab.client-port.tls.authorities-password")]
    public void Secrets_are_not_shown(string key) =>
        Assert.Equal("(set, not shown)", Assert.Single(Differences.Of(Check($"{key} = sixteen-characters").Given.Settings)).Value);

    [Theory]
    [InlineData("b", "127.0.0.1", true)]
    [InlineData("a", "127.0.0.1", false)]
    [InlineData("b", "192.0.2.1", false)]
    public void Only_servers_on_different_hosts_share_a_loopback_client_address(string host, string client, bool isValid) =>
        Assert.Equal(isValid, EnsembleText.TryParse($"server.1=a:1:2;{client}:2181,server.2={host}:3:4;{client}:2181", out _));

    [Theory]
    [InlineData("localhost", "127.0.0.1")]
    [InlineData("[::1]", "::1")]
    [Trait("Tier", "System")]
    public async Task Servers_with_a_wildcard_line_and_separate_stores_form_an_ensemble(string host, string certified)
    {
        using Authority servers = new("CN=Servers"), clients = new("CN=Clients");
        var ports = FreePorts.Of(4);
        var common = "sslQuorum=true\nreconfigEnabled=true\nsecureClientPortAddress=127.0.0.1\n"
            + Stores("ssl.quorum", servers, IPAddress.Parse(certified)) + Stores("ssl", clients, IPAddress.Loopback);
        await using ZabProcess first = Start(1), second = Start(2);

        await using var client = await ZabClient.ConnectAsync($"127.0.0.1:{ports[2]}", new ZabClientOptions
        {
            Tls = clients.ClientOptions(clients.Sign("CN=app")),
            ConnectTimeout = Hang.Limit,
        });

        Assert.Contains($"server.2={host}:{ports[1]}:", Encoding.UTF8.GetString((await client.GetDataAsync("/zookeeper/config")).Data!));

        ZabProcess Start(int id) => StartServer(id, host, ports, $"{common}secureClientPort={ports[id + 1]}");
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task A_server_with_the_wrong_name_logs_the_right_one()
    {
        var ports = FreePorts.Of(2);
        await using ZabProcess first = StartServer(1, "localhost", ports, ""), second = StartServer(2, "127.0.0.1", ports, "");

        await first.LineAsync("publicHostname=127.0.0.1");
        await second.LineAsync("publicHostname=localhost");
    }

    private ZabProcess StartServer(int id, string otherHost, int[] ports, string lines) => ZabProcess.Start(
        "server", "--set", "akka.zab.secret=sixteen characters",
        "--config", Write($"server.{id}=0.0.0.0:{ports[id - 1]}:1\nserver.{3 - id}={otherHost}:{ports[2 - id]}:1\n{lines}", id));

    // keytool writes PKCS #12 whatever the file is called.
    private string Stores(string prefix, Authority authority, IPAddress address) => $"""
        {prefix}.keyStore.location={authority.File(authority.Sign("CN=server", address, null, []), "keys.jks")}
        {prefix}.keyStore.passwordPath={_files.Write("password", $"{Authority.Password}\r\n")}
        {prefix}.trustStore.location={authority.File(X509CertificateLoader.LoadCertificate(authority.Certificate.RawData), "trust.p12")}
        {prefix}.trustStore.password={Authority.Password}

        """;

    private string Write(string lines, int id = 2)
    {
        _files.Write($"{id}/myid", $"00{id}\n");
        return _files.Write($"{id}.cfg", $"dataDir={_files.Folder}/{id}\n{lines}\n");
    }

    [Theory]
    [InlineData("Server.1=a:2888:3888", "runs alone", "server.1")]
    [InlineData("server.1=127.0.0.1:2888:3888\nSERVER_2=b:2888:3888", "is not a member", "server.2")]
    [InlineData("Group.1=1:2", "quorums", "group.1")]
    [InlineData("Weight.1=2", "quorums", "weight.1")]
    [InlineData("ZooKeeper.maxclientcnxns=5", "has no effect", "maxClientCnxns")]
    public void A_misspelt_prefix_is_ignored_and_explained(string lines, string consequence, string spelling)
    {
        var plan = FolderOfFiles.Read(_files.Write("zoo.cfg", $"clientPort=2181\n{lines}"));

        Assert.Single(plan.Settings.Members);
        Assert.Matches($"spelling, so .*{consequence}.* Write {spelling}", Assert.Single(plan.Given.Notes));
    }

    private ServerCheck Check(string hocon) =>
        ServerCheck.Of(GivenSettings.Read(new ServerOptions(_files.Write("zab.conf", hocon), null, [], null, false)));

    /// <summary>Reads a zoo.cfg, and verifies that its conversion is accepted and means the same.</summary>
    private ServerPlan RoundTrip(string file)
    {
        var plan = FolderOfFiles.Read(file);
        var check = Check(ConfigCommand.Convert(file));
        Assert.Empty(check.Problems);
        Assert.Equal(HoconWriter.Write(plan.Given.Settings), HoconWriter.Write(check.Given.Settings));
        return plan;
    }
}
