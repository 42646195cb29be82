namespace Akka.Zab.Server.Tests.Settings;

/// <summary>Typical mistakes in settings. Each is refused with its cause and line, or gets a warning if it only has no effect.</summary>
public sealed class SettingsMistakesTests : IDisposable
{
    private readonly FolderOfFiles _files = new();

    public void Dispose() => _files.Dispose();

    [Theory]
    [InlineData("server-id 2", "a \"=\" or a \"{\" is missing after server-id")]
    [InlineData("client-port port = 2181 }", "is missing after client-port")]
    [InlineData("server-id = 2;", "no semicolon")]
    [InlineData("server-id = ${ZAB_ID:-1}", "${?ZAB_ID}")]
    [InlineData("server-id = [2]", "a whole number from 1 to 255")]
    [InlineData("serverId = 2", "did you mean akka.zab.server-id?")]
    [InlineData("clientPort = 2181", "did you mean akka.zab.client-port.port?")]
    [InlineData("tick-time = 2", "without a unit it is in milliseconds")]
    [InlineData("tick-time = 2 sec", "\"sec\" is not a unit of a time; write s")]
    [InlineData("history-in-memory = 64mb", "write MiB")]
    [InlineData("four-letter-words = ruok, stat", "several values need [brackets]")]
    [InlineData("four-letter-words = \"ruok,stat\"", "must be a list")]
    [InlineData("four-letter-words = [ruok, statt]", "did you mean stat?")]
    [InlineData("four-letter-words = none", "[] for none")]
    [InlineData("acl = []", "is a section")]
    [InlineData("dispatcher = x", "is a section")]
    [InlineData("dispatcher.throughput = many", "must be a number")]
    [InlineData("journal.connection-sring = x", "did you mean connection-string?")]
    [InlineData("journal.provider = x", "did you mean provider-name?")]
    [InlineData("client-port.host = \"localhost:2181\"", "without a port")]
    [InlineData("client-port.host = \"*\"", "the name or the address of a host")]
    [InlineData("data-dir = ~/zab", "write ${HOME}")]
    [InlineData("data-dir = \"$HOME/zab\"", "outside of quotation marks")]
    [InlineData("data-dir = \"%APPDATA%/zab\"", "outside of quotation marks")]
    [InlineData("data-dir = \" /var/lib/zab\"", "begins or ends with white space")]
    [InlineData("data-dir = \"data\\new\"", "for a backslash")]
    [InlineData("data-dir = \"file:///var/lib/zab\"", "leave out \"file:\"")]
    [InlineData("data-dir = \"/var/lib/zab\u00a0\"", "U+00A0")]
    [InlineData("data-dir = /var/lib/zab\u200b", "U+200B")]
    [InlineData("\u001b[31mserver-id = 2", "U+001B")]
    [InlineData("client-port {{ port = 1 }", "an extra \"{\"")]
    [InlineData("members = [\n { id = 2, address = \"akka.tcp://zab@h:1\" }}\n]", "an extra \"}\"")]
    [InlineData("members = [\n  id = 2, address = \"akka.tcp://zab@h:1\" }\n]", "a \"{\" is missing")]
    [InlineData("join = [\n  akka.tcp://zab@h:1\"\n]", "needs quotation marks")]
    [InlineData("data-dir = ´/var/lib/zab´", "typographic quotation mark")]
    [InlineData("data-dir = <your folder>", "is a placeholder")]
    [InlineData("tick–time = 3s", "typographic dash")]
    [InlineData("<!-- three servers -->", "a comment begins with \"#\"")]
    [InlineData("-- three servers", "a comment begins with \"#\"")]
    [InlineData("<<<<<<< HEAD", "the conflict is not resolved")]
    [InlineData("\"tick time\" = 3s", "did you mean akka.zab.tick-time?")]
    [InlineData("join = [\"h:1\"]", "reconfig must be on")]
    [InlineData("größe = 3", "is not a setting of Akka.Zab")]
    [InlineData("client-port.host = \"1270.0.1\"", "the name or the address of a host")]
    [InlineData("client-port { tick-time = 3s }", "did you mean akka.zab.tick-time? If so, a \"}\" is missing before it.")]
    [InlineData("remote.dot-netty.tcp.port = 4051", "did you mean akka.remote? If so, a \"}\" is missing before it.")]
    [InlineData("members = [{ id = 1, address = \"akkatcp://zab@h:1\" }]", "must be one such as \"akka.tcp://zab@host:4051\"")]
    [InlineData("members = [{ id = 1, address = \"akka.tcp://zab@h..x:1\" }]", "must be one such as \"akka.tcp://zab@host:4051\"")]
    [InlineData("members = [{ id = 1, address = \"akka.tcp://zab@h:1\", client = \"h::1\" }]", "a host and a port")]
    [InlineData("journal { provider-name = postgres, connection-string = \"Host=h\" }", "must be SQLite.MS or PostgreSQL.15")]
    [InlineData("journal { provider-name = PostgreSQL, connection-string = \"Hosth\" }", "KEY=VALUE;KEY=VALUE")]
    public void In_the_settings_of_Akka_Zab(string line, string cause)
    {
        var refusal = FolderOfFiles.Refusal(_files.Write("zab.conf", $"akka.zab {{\n  init-limit = 9\n  {line}\n}}\n"));
        Assert.Matches("zab.conf, line [34]", refusal);
        Assert.Contains(cause, refusal);
        Assert.DoesNotContain("?.", refusal);
    }

    [Theory]
    [InlineData("akka.remote.dot-netty.tcp.port = abc", "a port from 0 to 65535")]
    [InlineData("akka.remote.dot-netty.tcp.port = 99999", "a port from 0 to 65535")]
    [InlineData("akka.remote.dot-netty.tcp.enable-ssl = 1", "on or off")]
    [InlineData(
        "akka.remote.dot-netty.tcp { enable-ssl = on, port = 1 }",
        "is on, but akka.remote.dot-netty.tcp.ssl.certificate.path is empty")]
    [InlineData("akka.remote.dot-netty.tcp.prot = 4051", "did you mean port?")]
    [InlineData("akka.remote.dot-netty.tcp.enable-sll = on", "did you mean enable-ssl?")]
    [InlineData("akka.remote.dot-netty.tcp.hostname = \"a:4051\"", "without a port")]
    [InlineData("akka.remote.dot-netty.tcp.maximum-frame-size = four", "must be a size")]
    [InlineData("akka.remote.retry-gate-closed-for = soon", "must be a time")]
    [InlineData("akka.remote.log-remote-lifecycle-events = WARN", "on, off, DEBUG, INFO, WARNING or ERROR")]
    [InlineData("akka.loglevel = WARN", "WARNING")]
    [InlineData("akka.actor.provider = clustr", "cluster")]
    [InlineData("akka.cluster.seed-nodes = [\"zab1:4051\"]", "akka.tcp://zab@server1:4051")]
    [InlineData("akka.cluster.roles = \"a, b\"", "must be a list")]
    [InlineData("akka.cluster.min-nr-of-members = x", "must be a number")]
    [InlineData("\"akka.zab.tick-time\" = 3s", "write akka.zab.tick-time without them")]
    [InlineData("akka { \"zab.tick-time\" = 3s }", "write akka.zab.tick-time without them")]
    [InlineData("akka.remote.dot-netty.tcp.cluster.roles = [a]", "did you mean akka.cluster? If so, a \"}\" is missing before it.")]
    [InlineData("zab.tick-time = 3s", "did you mean akka.zab? If so, there is an extra \"}\" before it.")]
    [InlineData("akka.members = []", "did you mean akka.zab.members? If so, there is an extra \"}\" before it.")]
    [InlineData("akka.client-port.port = 2181", "did you mean akka.zab.client-port? If so, there is an extra \"}\" before it.")]
    [InlineData("members = []", "did you mean akka.zab.members? If so, there is an extra \"}\" before it.")]
    [InlineData("cluster.roles = [a]", "did you mean akka.cluster? If so, there is an extra \"}\" before it.")]
    [InlineData("```", "Markdown")]
    public void In_the_settings_of_Akka_NET(string line, string cause)
    {
        var refusal = FolderOfFiles.Refusal(_files.Write("zab.conf", $"akka.zab.server-id = 1\n{line}\n"));
        Assert.Contains("zab.conf, line 2", refusal);
        Assert.Contains(cause, refusal);
    }

    [Theory]
    [InlineData("akka.remote.tcp.port = 4051", "did you mean dot-netty.tcp?")]
    [InlineData("akka.remote.netty.tcp.port = 4051", "did you mean dot-netty?")]
    [InlineData("akka.actorprovider = cluster", "did you mean actor.provider?")]
    [InlineData("akka.remotedot-netty.tcp.port = 4051", "did you mean remote.dot-netty?")]
    [InlineData("akka.log-level = DEBUG", "did you mean loglevel?")]
    [InlineData("zabb.tick-time = 3s", "did you mean akka.zab?")]
    [InlineData("akka.extensions = [\"Akka.Zab.ZabExtensionProvider Akka.Zab\"]", "there is no type")]
    public void A_setting_without_effect_gets_a_warning(string line, string note) => Assert.Contains(note, Assert.Single(
        FolderOfFiles.Read(_files.Write("zab.conf", $"akka.zab.server-id = 1\n{line}\n")).Given.Notes));

    [Theory]
    [InlineData("akka.extensions = \"Akka.Zab.ZabExtensionProvider, Akka.Zab\"")]
    [InlineData("akka.log-dead-letters = 10")]
    [InlineData("akka.remote.log-remote-lifecycle-events = DEBUG")]
    [InlineData("akka.remote.log-frame-size-exceeding = 1000b")]
    [InlineData("akka.remote.log-buffer-size-exceeding = off")]
    [InlineData("akka.cluster.allow-weakly-up-members = on")]
    [InlineData("akka.cluster.split-brain-resolver.down-all-when-unstable = 15s")]
    [InlineData("akka.zab.journal.tagtable-asqueryable-insert-mode = inline")]
    [InlineData("akka.remote.dot-netty.tcp.enable-ssl = no")]
    [InlineData("akka.remote.dot-netty.tcp.maximum-frame-size = 1.5 MiB")]
    [InlineData("akka.remote.dot-netty.tcp { enable-ssl = on, ssl { authorities = \"/a\", revoked = \"/b\", certificate.path = \"/c\" } }")]
    [InlineData(
        "akka.remote.dot-netty.tcp { enable-ssl = on, ssl.certificate { use-thumprint-over-file = on, thumpbrint = ab, "
        + "flags = exportable } }")]
    [InlineData("version = 3")]
    [InlineData("cluster.name = mine")]
    [InlineData("data-dir = \"/var/lib\", akka.zab.data-dir = ${data-dir}/zab")]
    [InlineData("mine { dir = \"/var/lib\" }, akka.zab.data-dir = ${mine.dir}/zab")]
    public void A_valid_setting_gets_no_warning(string line) =>
        Assert.Empty(FolderOfFiles.Read(_files.Write("zab.conf", $"akka.zab.server-id = 1\n{line}\n")).Given.Notes);

    [Theory]
    [InlineData("info", Event.LogLevel.InfoLevel)]
    [InlineData("yes", Event.LogLevel.DebugLevel)]
    [InlineData("false", null)]
    public void Akka_NET_accepts_the_level_of_remote_lifecycle_events(string given, Event.LogLevel? expected)
    {
        var plan = FolderOfFiles.Read(
            _files.Write("zab.conf", $"akka.zab.server-id = 1\nakka.remote.log-remote-lifecycle-events = {given}"));

        var level = new Remote.RemoteSettings(plan.Config.WithFallback(KnownSettings.ToConfig()))
            .RemoteLifecycleEventsLogLevel;

        Assert.Equal(expected ?? Event.Logging.LogLevelFor("off"), Event.Logging.LogLevelFor(level));
    }

    [Theory]
    [InlineData("acl.super-digest = super:geheim=")]
    [InlineData("secret = x,geheim")]
    [InlineData("secret = x#geheim")]
    [InlineData("sasl.users = [{ name = a, password = x:geheim }]")]
    [InlineData("journal { provider-name = PostgreSQL, connection-string = \"Host=h;Passwordgeheim\" }")]
    public void No_secret_is_shown(string line)
    {
        var refusal = FolderOfFiles.Refusal(_files.Write("zab.conf", $"akka.zab {{\n  {line}\n}}\n"));
        Assert.Contains("zab.conf, line 2", refusal);
        Assert.DoesNotContain("geheim", refusal);
    }

    [Theory]
    [InlineData("acl.super-digest = \"admin:geheim\"", "acl.super-digest")]
    [InlineData("acl.super-digest = \"admin:geheim78a4c1d5e0b2f36978a4c1d5e0b2f36978\"", "acl.super-digest")]
    [InlineData("admin { port = 0, users = [\"a:3YeXU05ek4GIDyXQWHSDX/EPujo=\", \"admin:geheim\"] }", "admin.users")]
    [InlineData("acl.super-digest = \"admin: 3YeXU05ek4GIDyXQWHSDX/EPujo=\"", "acl.super-digest")]
    public void A_hash_that_no_password_has_is_a_warning(string line, string key)
    {
        var plan = FolderOfFiles.Read(_files.Write("zab.conf", $"akka.zab {{\n  {line}\n}}\n"));

        var warning = Assert.Single(plan.Warnings);
        Assert.Contains("zab.conf, line 2", warning);
        Assert.Contains($"akka.zab.{key}: the user admin cannot log in", warning);
        Assert.DoesNotContain("geheim", warning);
    }

    [Fact]
    public void Client_settings_alone_start_no_server() => Assert.Contains(
        "settings for clients only", FolderOfFiles.Refusal(_files.Write("zab.conf", "akka.zab.client.servers = [\"a:2181\"]")));

    [Fact]
    public void An_error_that_follows_from_another_is_not_reported()
    {
        var file = _files.Write("zab.conf", "akka.zab {\n  sasl.users = [{ name = app }]\n  acl.required-schemes = [sasl]\n}\n");
        Assert.Contains("either a password or a hash", Assert.Single(ServerCheck.Of(GivenSettings.Read(
            new ServerOptions(file, null, [], null, false))).Problems));
    }

    [Theory]
    [InlineData("members = [\n{ id = 1, address = \"h:1\" }\n{ id = 0 }\n]")]
    [InlineData("sasl.users = [\n{ name = a, password = b }\n{ name = a }\n]")]
    public void An_error_has_the_line_of_its_entry(string list) =>
        Assert.Contains("zab.conf, line 3", FolderOfFiles.Refusal(_files.Write("zab.conf", $"akka.zab.{list}")));

    [Fact]
    public void A_member_with_another_system_name_gets_a_warning()
    {
        var file = _files.Write("zab.conf", """
            akka.zab.members = [
              { id = 1, address = "akka.tcp://zab@a:1" }
              { id = 2, address = "akka.tcp://zba@b:1" }
            ]
            """);
        var warning = Assert.Single(FolderOfFiles.Read(file).Warnings);
        Assert.Contains("zab.conf, line 3", warning);
        Assert.Contains("did you mean akka.tcp://zab@b:1?", warning);
    }

    [Theory]
    [InlineData("akka.zab.client-port.tls.port = 2282", "akka.zab.client-port.tls.enabled is off")]
    [InlineData("akka.remote.dot-netty.tcp { port = 1, ssl.certificate.path = \"/a.p12\" }", "akka.remote.dot-netty.tcp.enable-ssl is off")]
    public void TLS_that_is_configured_but_off_gets_a_warning(string line, string cause)
    {
        var warning = Assert.Single(FolderOfFiles.Read(_files.Write("zab.conf", $"akka.zab.server-id = 1\n{line}\n")).Warnings);
        Assert.Contains("zab.conf, line 2", warning);
        Assert.Contains(cause, warning);
    }

    [Fact]
    public void All_errors_are_reported_at_once()
    {
        var file = _files.Write("zab.conf", "akka.loglevel = WARN\nakka.zab { tick-time = 2\n  serverId = 2\n  data-dir = ~/zab }\n");
        var check = ServerCheck.Of(GivenSettings.Read(new ServerOptions(file, null, [], null, false)));
        Assert.Equal(
            ["line 1", "line 2", "line 3", "line 4"],
            check.Problems.Select(problem => problem.Split(',')[1].Trim()).Order());
        Assert.Null(check.Plan);
    }

    [Fact]
    public void A_setting_that_the_member_refuses_is_refused_before_the_start() => Assert.Contains(
        "cannot run with akka.actor.serialize-messages",
        FolderOfFiles.Refusal(_files.Write("zab.conf", "akka { zab.server-id = 1, actor.serialize-messages = on }")));

    [Fact]
    public void A_trailing_line_break_is_removed_from_a_variable()
    {
        using var variable = new EnvironmentVariable("ZAB_TEST_SECRET", "super:hash\r\n");
        var file = _files.Write("zab.conf", "akka.zab.acl.super-digest = ${ZAB_TEST_SECRET}");
        Assert.Equal("super:hash", FolderOfFiles.Read(file).Settings.Sessions.SuperDigest);
    }
}
