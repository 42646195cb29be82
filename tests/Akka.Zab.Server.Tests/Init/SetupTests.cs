using System.Security.Cryptography.X509Certificates;
using Akka.Zab.Server.Cli.Init;

namespace Akka.Zab.Server.Tests.Init;

/// <summary>The files that <c>zab init</c> writes.</summary>
public sealed class SetupTests : IDisposable
{
    private readonly FolderOfFiles _files = new();

    public void Dispose() => _files.Dispose();

    [Fact]
    public void The_annotated_example_has_the_same_settings()
    {
        var plan = Plan("zab1.example.com,zab2.example.com,zab3.example.com");

        var text = new ProductionSettings(
            "1\n  server-id = ${?ZAB_ID}", "${ZAB_SERVER_SECRET}", "${ZAB_ADMIN_DIGEST}", "${ZAB_PROMETHEUS_DIGEST}")
            .For(plan, plan.Servers[0]);

        Assert.EndsWith(text, File.ReadAllText(Path.Combine(Repository.Hocon, "production.conf")));
    }

    [Fact]
    public void Each_server_gets_valid_settings_and_a_certificate_for_its_host_but_no_other_key()
    {
        var plan = Plan("Admin, 192.0.2.7, [2001:db8::7]") with { Name = "a \"name\" ${HOME} \\ ä" };
        Write(plan);

        foreach (var server in plan.Servers)
        {
            var folder = Path.Combine(plan.Folder, server.Name);
            var settings = ServerPlan.Read(new ServerOptions(Path.Combine(folder, "zab.conf"), null, [], null, false)).Settings;
            using var certificate = X509Certificate2.CreateFromPemFile(Path.Combine(folder, "server.pem"));
            Assert.Equal(
                (server.Id, plan.Name, true, false),
                (settings.ServerId, settings.Name, settings.Secrets.IsRequired, settings.ClientPortEnabled));
            Assert.Equal([server], plan.Servers.Where(any => certificate.MatchesHostname(any.Host)));
            Assert.NotEqual(settings.Sessions.SuperCertificate, certificate.Subject);
            Assert.Equal(["ca.pem", "server.pem", "zab.conf"], Directory.GetFiles(folder).Select(Path.GetFileName).Order());
        }
        if (OperatingSystem.IsWindows()) return;
        foreach (var file in Directory.GetFiles(plan.Folder, "*", SearchOption.AllDirectories))
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(file));
    }

    [Fact]
    public void PowerShell_gets_the_variables_of_the_superuser()
    {
        Write(Plan("a,[2001:db8::7]"));

        Assert.Equal(
            [
                "$env:ZAB_SERVERS = 'a:2281,[2001:db8::7]:2281'",
                "$env:ZAB_CA = Join-Path $PSScriptRoot 'ca.pem'",
                "$env:ZAB_CERT = Join-Path $PSScriptRoot 'admin.pem'",
            ],
            File.ReadLines(_files.PathOf("admin/env.ps1")).Skip(1));
    }

    [Fact]
    public void Git_ignores_the_whole_set_up()
    {
        Write(Plan("a"));

        Assert.Equal(["*"], File.ReadAllLines(Path.Combine(_files.Folder, ".gitignore")));
    }

    [Fact]
    public void An_earlier_set_up_is_never_replaced()
    {
        Write(Plan("a"));
        var key = Path.Combine(_files.Folder, "ca", "ca.key");
        var before = File.ReadAllText(key);

        Assert.Throws<RefusedException>(() => Write(Plan("a")));

        Assert.Equal(before, File.ReadAllText(key));
    }

    [Fact]
    public void Settings_that_no_server_would_accept_are_not_written()
    {
        var plan = SetupPlan.Of("zab", _files.Folder, ["a"], new SetupPorts(), new SetupFolders(Data: "/srv/$STAGE"), []);

        Assert.Contains("not expanded", Assert.Throws<RefusedException>(() => Write(plan)).Message);

        Assert.Empty(Directory.GetFileSystemEntries(_files.Folder));
    }

    [Theory]
    [InlineData("a,b,A", "app", 2281, "The host a is named twice")]
    [InlineData("a,localhost", "app", 2281, "loopback")]
    [InlineData("a:2181", "app", 2281, "--client-port")]
    [InlineData("a\"b", "app", 2281, "not a host name")]
    [InlineData("3", "app", 2281, "not a host name")]
    [InlineData("0.0.0.0", "app", 2281, "other servers reach")]
    [InlineData(",", "app", 2281, "1 to 255 hosts")]
    [InlineData("a", "Admin", 2281, "reserved")]
    [InlineData("a", "../x", 2281, "--client must be")]
    [InlineData("a", "app", 70000, "ports must")]
    [InlineData("localhost,localhost", "app", 4052, "ports must differ")]
    public void Invalid_arguments_are_refused(string hosts, string client, int port, string cause) =>
        Assert.Contains(cause, Assert.Throws<RefusedException>(() => Plan(hosts, client, port)).Message);

    [Theory]
    [InlineData("")]
    [InlineData("-orders")]
    [InlineData("my\"orders")]
    public void An_invalid_system_name_is_refused(string name) => Assert.Contains(
        "--seed-nodes-for", Assert.Throws<RefusedException>(() => Plan("a") with { SeedNodesFor = name }).Message);

    private static void Write(SetupPlan plan)
    {
        using var ca = new PrivateCa(DateTimeOffset.UtcNow, PrivateCa.MaxDays);
        new SetupFiles(plan, ca).Write();
    }

    private SetupPlan Plan(string hosts, string client = "app", int port = 2281) =>
        SetupPlan.Of("zab", _files.Folder, [hosts], new SetupPorts(Client: port), new SetupFolders(), [client]);
}
