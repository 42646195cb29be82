namespace Akka.Zab.Server.Tests.Settings;

/// <summary>Untidy files with which ZooKeeper serves.</summary>
public sealed class OrdinaryZooCfgTests : IDisposable
{
    // RFC 5737 reserves the address, so it is not one of this machine's.
    private const string BehindNat = "server.2=192.0.2.10:2888:3888";

    private readonly FolderOfFiles _files = new();

    public void Dispose() => _files.Dispose();

    [Theory]
    [InlineData("SERVER_JVMFLAGS=\"-Xms1g -Xmx1g\"")]
    [InlineData("autopurge.purgeInterval=1 # hourly")]
    [InlineData("metricsProvider.className='org.example.Metrics'")]
    [InlineData("dataLogDir=\"/var/log/zookeeper\"")]
    public void An_ignored_line_may_have_quotation_marks_or_a_remark(string line) =>
        Assert.Contains(Read(line).Given.Notes, note => note.Contains("line 3", StringComparison.Ordinal));

    [Theory]
    [InlineData("quorum.auth.serverRequireSasl=true # for the audit", "a comment needs a line of its own")]
    [InlineData("server.2=\"127.0.0.1:2888:3888\"", "remove the quotation marks")]
    [InlineData("ssl.keyStore.location='/etc/own.p12'", "remove the quotation marks")]
    public void A_used_line_may_not(string line, string cause) =>
        Assert.Contains(cause, Assert.Throws<RefusedException>(() => Read(line)).Message);

    [Theory]
    [InlineData(BehindNat)]
    [InlineData("server.2=former-host.invalid:2888:3888:participant")]
    public void A_standalone_server_does_without_an_address_that_it_cannot_use(string line)
    {
        var plan = Read($"{line};127.0.0.1:2191");

        Assert.Equal((2, 2191, false), (plan.Settings.ServerId, plan.Settings.ClientPort, plan.HasRemoting));
        Assert.Contains(plan.Given.Notes, note => note.Contains("server.2", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("server.2=127.0.0.1:2888:3888", "127.0.0.1")]
    [InlineData("server.2=localhost:2888:3888", "localhost")]
    [InlineData($"{BehindNat}\nquorumListenOnAllIPs=true", "192.0.2.10")]
    [InlineData($"{BehindNat}\nstandaloneEnabled=false", "192.0.2.10")]
    [InlineData($"{BehindNat}\nreconfigEnabled=true", "192.0.2.10")]
    [InlineData($"{BehindNat}\nserver.1=192.0.2.11:2888:3888", "192.0.2.10")]
    public void Any_other_server_keeps_its_address(string lines, string host) =>
        Assert.Equal($"akka.tcp://zab@{host}:2888", $"{Read(lines).Address}");

    [Fact]
    public void A_server_behind_NAT_keeps_its_address_if_it_is_told_where_to_listen()
    {
        var file = _files.Write("zoo.cfg", $"clientPort=2181\n{BehindNat}\n");

        var plan = FolderOfFiles.Read(file, "akka.remote.dot-netty.tcp.hostname=0.0.0.0");

        Assert.Equal("akka.tcp://zab@192.0.2.10:2888", $"{plan.Address}");
    }

    [Fact]
    public void A_relative_dynamic_file_is_found_from_the_working_folder()
    {
        var members = _files.Write("conf/members.cfg", "server.2=127.0.0.1:2999:3888\n");
        var relative = Path.GetRelativePath(Environment.CurrentDirectory, members).Replace('\\', '/');

        // From a deeper folder than the working one, the same path leads nowhere.
        var deep = string.Concat(Enumerable.Repeat("d/", relative.Count(c => c == '/')));

        Assert.Equal(2999, Read($"dynamicConfigFile={relative}", $"{deep}zoo.cfg").Address.Port);
    }

    [Fact]
    public void A_dynamic_file_that_is_not_in_the_working_folder_is_found_beside_the_zoo_cfg()
    {
        _files.Write("members.cfg", "server.2=127.0.0.1:2999:3888\n");

        Assert.Equal(2999, Read("dynamicConfigFile=members.cfg").Address.Port);
    }

    private ServerPlan Read(string lines, string name = "zoo.cfg")
    {
        _files.Write("data/myid", "2\n");
        return FolderOfFiles.Read(_files.Write(name, $"tickTime=2000\ndataDir={_files.Folder}/data\n{lines}\n"));
    }
}
