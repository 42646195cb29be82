using Akka.Zab.Server.Cli.Migration;

namespace Akka.Zab.Server.Tests.Settings;

/// <summary>Settings that would leave a server open, and what each command says about them.</summary>
public sealed class RequiredAccessTests : IDisposable
{
    private const string Secret = "geheim-0123456789", Variable = "${A_SECRET_OF_THE_ENSEMBLE}";
    private const string Tcp = "akka.remote.dot-netty.tcp";
    private const string Peers = "server.1=zab1.invalid:2888:3888\nserver.2=zab2.invalid:2888:3888\n";
    private const string ServerSasl = Peers + "quorum.auth.serverRequireSasl=true";

    private readonly FolderOfFiles _files = new();

    public void Dispose() => _files.Dispose();

    [Theory]
    [InlineData("zab1", "zab2", "", true)]
    [InlineData("zab1", "zab2", "akka.zab.accepted-secret = none", true)]
    [InlineData("127.0.0.1", "zab2", "", true)]
    [InlineData("127.0.0.1", "127.0.0.2", $"{Tcp}.hostname = \"0.0.0.0\"", true)]
    [InlineData("zab1", null, "akka.zab.reconfig = on", true)]
    [InlineData("127.0.0.1", null, "akka.zab { reconfig = on, join = [\"zab2:4051\"] }", true)]
    [InlineData(null, null, $"akka.zab.reconfig = on, {Tcp} {{ hostname = zab1, port = 4051 }}", true)]
    [InlineData("zab1", "zab2", $"akka.zab.secret = {Secret}", false)]
    [InlineData("zab1", "zab2", $"akka.zab.accepted-secret = {Secret}", false)]
    [InlineData("zab1", "zab2", "akka.zab.require-secret = off", false)]
    [InlineData("localhost", "127.0.0.2", "", false)]
    [InlineData("[::1]", "[::1]", "", false)]
    [InlineData("zab1", null, "", false)]
    [InlineData(null, null, "akka.zab.reconfig = on", false)]
    public async Task Members_on_a_network_need_a_secret(string? own, string? other, string more, bool isRefused)
    {
        var file = WriteMembers(own, other, more);

        var (exitCode, _, errors) = await InProcessCommand.RunAsync("check", file);

        Assert.Equal((isRefused ? 1 : 0, isRefused), (exitCode, errors.Contains("akka.zab.secret is empty")));
        Assert.Equal(isRefused, MigrationFindings(file, WriteZooCfg(Peers)).Any(finding => finding.IsError));
    }

    [Theory]
    [Trait("Tier", "System")]
    [InlineData(null, "akka.zab.secret is empty")]
    [InlineData(ServerSasl, "quorum.auth.serverRequireSasl")]
    [InlineData("enforce.auth.enabled=true", "enforce.auth.schemes")]
    public async Task A_server_refuses_to_start_and_writes_nothing(string? zooCfg, string cause)
    {
        var file = zooCfg is null ? WriteMembers("127.0.0.1", "zab2.invalid", "") : WriteZooCfg(zooCfg);

        var (exitCode, output) = await ZabProcess.RunAsync("server", "--config", file, "--data", _files.PathOf("new"));

        Assert.Equal(1, exitCode);
        Assert.Contains(cause, output);
        Assert.False(Directory.Exists(_files.PathOf("new")));
    }

    [Fact]
    public async Task A_zoo_cfg_and_its_conversion_need_no_secret()
    {
        var zooCfg = WriteZooCfg(Peers);
        var converted = _files.Write("converted.conf", ConfigCommand.Convert(zooCfg));

        foreach (var file in (string[])[zooCfg, converted])
        {
            Assert.Equal(0, (await InProcessCommand.RunAsync("check", file)).ExitCode);
            Assert.DoesNotContain(MigrationFindings(file, zooCfg), finding => finding.IsError);
        }
        var secured = WriteMembers("zab1", "zab2", $"akka.zab.secret = {Secret}");
        Assert.DoesNotContain(MigrationFindings(secured, zooCfg), finding => finding.Text.Contains("require-secret"));
    }

    [Fact]
    public void A_conversion_keeps_the_demand_that_servers_authenticate()
    {
        var converted = _files.Write("converted.conf", ConfigCommand.Convert(WriteZooCfg(ServerSasl)));

        Assert.Contains("require-secret is on", FolderOfFiles.Refusal(converted));
        Assert.Empty(FolderOfFiles.Read(converted, $"akka.zab.secret={Secret}").Exposures);
    }

    [Fact]
    public void A_demand_for_a_login_without_schemes_is_not_converted()
    {
        var file = WriteZooCfg("enforce.auth.enabled=true");

        var refusal = Assert.Throws<RefusedException>(() => ConfigCommand.Convert(file));

        Assert.Contains("Set enforce.auth.schemes", refusal.Message);
    }

    [Theory]
    [InlineData(Variable, "", true)]
    [InlineData("${?ZAB_SECRET}production", "", true)]
    [InlineData("$(ZAB_SERVER_SECRET)", "", true)]
    [InlineData("$ZAB_SERVER_SECRET", "", true)]
    [InlineData("%ZAB_SERVER_SECRET%", "", true)]
    [InlineData(Variable, "none", true)]
    [InlineData(Variable, "${THE_NEW_SECRET_OF_ALL}", true)]
    [InlineData("", Variable, true)]
    [InlineData(Variable, Secret, false)]
    [InlineData(Secret, Variable, false)]
    [InlineData("$k3_Lm9Qx7TzR2aB8", "", false)]
    [InlineData("%H7${x}9$(q)Lm9Qx7%", "", false)]
    public void A_variables_name_is_no_secret_except_during_a_change(string own, string accepted, bool isRefused)
    {
        var failure = Record.Exception(() => FolderOfFiles.Read(
            WriteMembers(null, null, ""), $"akka.zab.secret={own}", $"akka.zab.accepted-secret={accepted}"));

        if (isRefused) Assert.Contains("anyone can guess", failure?.Message);
        else Assert.Null(failure);
    }

    [Fact]
    public void A_variables_name_is_no_password() => Assert.Contains("anyone can guess", FolderOfFiles.Refusal(
        WriteMembers(null, null, "akka.zab.sasl.users = [{ name = app, password = \"$APP_PASSWORD\" }]")));

    [Theory]
    [InlineData("zab1", "client-port.enabled = off", true)]
    [InlineData("zab1", "client-port.host = localhost", true)]
    [InlineData("zab1", "client-port.enabled = off, acl.required-schemes = [x509, digest]", true)]
    [InlineData("zab1", "client-port.enabled = off, acl.required-schemes = [x509]", false)]
    [InlineData("zab1", "client-port { enabled = off, tls.client-certificates = optional }", false)]
    [InlineData("zab1", "", false)]
    [InlineData("127.0.0.1", "client-port.host = localhost", false)]
    public void The_check_says_if_Akka_clients_are_refused(string host, string settings, bool areRefused)
    {
        var plan = FolderOfFiles.Read(WriteMembers(host, null, $$"""
            {{Tcp}}.ssl.certificate.path = "{{_files.Write("server.pem", "").Escaped()}}"
            akka.zab.client-port.tls.enabled = on
            akka.zab { {{settings}} }
            """));

        Assert.Equal(areRefused, ServerSummary.Of(plan).Any(line => line.Contains("refused")));
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("zab { client-port.tls.client-certificates = optional, acl.required-schemes = [x509] }", true)]
    [InlineData("zab.client-port.tls.client-certificates = optional", false)]
    [InlineData("zab.client-port.tls.client-certificates = none", false)]
    [InlineData("zab.client-port.tls.authorities = ca.pem", false)]
    [InlineData("zab.client-port.tls.require-authorities = off", false)]
    [InlineData("remote.dot-netty.tcp.ssl.suppress-validation = on", false)]
    public void A_demand_for_client_certificates_needs_authorities(string settings, bool isRefused)
    {
        var plan = FolderOfFiles.Read(WriteMembers(null, null, $$"""
            {{Tcp}}.ssl.certificate.path = "{{_files.Write("server.pem", "").Escaped()}}"
            akka.zab.client-port.tls.enabled = on
            akka { {{settings}} }
            """));

        Assert.Equal(isRefused, plan.Exposures.Any(static exposure => exposure.Contains("authorities is empty")));
    }

    [Fact]
    public void A_zoo_cfg_needs_no_trust_store() =>
        Assert.Empty(FolderOfFiles.Read(WriteZooCfg("secureClientPort=2281\nssl.keyStore.location=/k.p12")).Exposures);

    private static Finding[] MigrationFindings(string file, string zooCfg) =>
        MigrationCheckCommand.ReadSettings(file, [], zooCfg).Findings;

    private string WriteMembers(string? own, string? other, string more)
    {
        var members = new[] { own, other }.OfType<string>()
            .Select((host, index) => $"{{ id = {index + 1}, address = \"{host}:{4051 + index}\" }}");
        return _files.Write("zab.conf", $"akka.zab.members = [{string.Join(", ", members)}]\n{more}");
    }

    private string WriteZooCfg(string lines)
    {
        _files.Write("myid", "1");
        return _files.Write(
            "zoo.cfg", $"dataDir={_files.Folder}\nclientPort=2181\nclientPortAddress=127.0.0.1\n{lines}\n");
    }
}
