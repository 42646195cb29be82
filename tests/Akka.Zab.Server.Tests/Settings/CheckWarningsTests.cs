namespace Akka.Zab.Server.Tests.Settings;

/// <summary>The warnings of <c>zab check</c>.</summary>
public sealed class CheckWarningsTests : IDisposable
{
    private readonly FolderOfFiles _files = new();

    public void Dispose() => _files.Dispose();

    [Theory]
    [InlineData("memory.max-tree = 16TiB", "memory.max-tree")]
    [InlineData("memory { available = 300MiB, max-tree = 101MiB }", "memory.max-tree")]
    [InlineData("memory.available = 16TiB", "memory.available")]
    [InlineData("memory.available = 300MiB, batch.max-waiting = 1GiB", "batch.max-waiting")]
    [InlineData("memory.available = 300MiB, max-behind = 1GiB", "max-behind")]
    [InlineData("memory.available = 300MiB, history-in-memory = 1GiB", "history-in-memory")]
    [InlineData("memory.available = 300MiB, client-port.max-outstanding-bytes = 1GiB", "client-port.max-outstanding-bytes")]
    public void A_limit_that_does_not_fit_in_memory_is_a_warning(string line, string setting)
    {
        var check = Check("zab.conf", $"akka.zab {{\n  {line}\n}}\n");

        Assert.Empty(check.Problems);
        Assert.Matches($@"zab.conf, line 2, column \d+: akka.zab.{setting} is \S+, but .* MiB", Assert.Single(check.Warnings));
    }

    [Theory]
    [InlineData("memory { available = 300MiB, max-tree = 100MiB }")]
    [InlineData("memory { available = 32MiB, max-tree = auto }")]
    [InlineData("memory.max-tree = off")]
    public void A_limit_that_fits_is_no_warning(string line) => Assert.Empty(Check("zab.conf", $"akka.zab {{ {line} }}").Warnings);

    [Theory]
    [InlineData("secureClientPort=2291")]
    [InlineData("secureClientPort=2291\nssl.clientAuth=want")]
    [InlineData("clientPort=2191\nsecureClientPort=2281\nsecureClientPortAddress=127.0.0.1")]
    public void A_secure_port_without_a_key_store_is_one_error_that_names_the_key(string lines)
    {
        var check = Check("zoo.cfg", lines);

        Assert.Empty(check.Warnings);
        Assert.Contains("ssl.keyStore.location", Assert.Single(check.Problems));
    }

    [Fact]
    public void An_invalid_TLS_switch_is_not_also_reported_as_off()
    {
        var check = Check(
            "zab.conf",
            "akka.zab.server-id = 1\n"
            + "akka.remote.dot-netty.tcp { port = 1, enable-ssl = 1, ssl.certificate.password = x }");

        Assert.Empty(check.Warnings);
        Assert.Contains("on or off", Assert.Single(check.Problems));
    }

    [Fact]
    public void A_backup_folder_that_does_not_exist_yet_is_no_warning_and_is_shown()
    {
        var folder = Path.Combine(_files.Folder, "backups");
        var text = $"akka.zab.backup.folder = \"{folder.Escaped()}\"";

        Assert.Empty(Check("zab.conf", text).Warnings);
        var plan = ServerPlan.Read(new ServerOptions(_files.Write("zab.conf", text), null, [], null, false));
        Assert.Contains(ServerSummary.Of(plan), line => line.EndsWith(Path.Combine(folder, "server-1"), StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("akka.remote.dot-netty.tcp.ssl.certificate.path", false)]
    [InlineData("akka.remote.dot-netty.tcp.ssl.authorities", true)]
    [InlineData("akka.zab.client-port.tls.certificate.path", true)]
    public void Only_the_certificate_of_the_transport_may_be_a_folder(string setting, bool isMissing)
    {
        var check = Check("zab.conf", $"akka.zab.server-id = 1\n{setting} = \"{_files.Folder.Escaped()}\"");

        Assert.Equal(isMissing, GivenFiles.IsMissing(check.Given.Settings, setting));
    }

    [Theory]
    [InlineData("SQLite.MS", "Data Source=FOLDER/none.db")]
    [InlineData("PostgreSQL.15", "Host=FOLDER;Password=geheim")]
    [InlineData("PostgreSQL.15", "Host=FOLDER;PSW=geheim")]
    public async Task An_unusable_database_is_a_warning_without_its_password(string provider, string connection)
    {
        // A folder as PostgreSQL's host names a Unix socket, which does not exist here.
        var file = _files.Write("zab.conf", $"""
            akka.zab.journal.provider-name = "{provider}"
            akka.zab.journal.connection-string = "{connection.Replace("FOLDER", _files.Folder.Escaped())}"
            """);

        var (exitCode, output, errors) = await InProcessCommand.RunAsync("check", file);

        Assert.Equal((0, ""), (exitCode, errors));
        Assert.Matches("warning: .*line 2.*akka.zab.journal.connection-string", output);
        Assert.DoesNotContain("geheim", output);
        Assert.Equal([file], Directory.GetFileSystemEntries(_files.Folder));
    }

    [ToolFact]
    [Trait("Tier", "System")]
    public async Task Snapshots_of_another_journal_are_a_warning()
    {
        if (PostgresServer.Programs is null) throw new MissingException("PostgreSQL is not installed.");
        using var database = PostgresServer.Start();
        var settings = $"""
            akka.zab.snapshots.provider-name = PostgreSQL
            akka.zab.snapshots.connection-string = "{database.ConnectionString("postgres")}"
            """;
        string[] check = ["check", _files.Write("zab.conf", settings), "--data", _files.PathOf("data")];
        Assert.DoesNotContain("another journal", (await InProcessCommand.RunAsync(check)).Output);

        await using (var production = await InProcessServer.StartAsync(1, [], settings))
            await production.ServingAsync();

        Assert.Contains("belong to another journal", (await InProcessCommand.RunAsync(check)).Output);
    }

    [Fact]
    public void The_rest_of_a_password_after_a_semicolon_is_not_shown() =>
        Assert.Equal("host=db", Secrets.Shown("Host=db;Password=a;geheim;Database=zab"));

    [Theory]
    [InlineData("journal", "Nope", 1)]
    [InlineData("snapshots", "System.String", 1)]
    [InlineData("journal", "Other.Journal, Other", 0)]
    public void A_server_refuses_a_missing_plug_in_in_one_sentence(string store, string type, int checkErrors)
    {
        var check = Check("zab.conf", $"akka.zab.{store}.class = \"{type}\"");

        Assert.Equal(checkErrors, check.Problems.Count);
        Assert.Contains($"{store}.class", Assert.Throws<RefusedException>(() => ServerPlan.Read(check.Given)).Message);
    }

    [Fact]
    public void A_plug_in_of_Akka_Persistence_needs_no_assembly_name() =>
        Assert.Empty(Check("zab.conf", "akka.zab.journal.class = Akka.Persistence.Journal.MemoryJournal").Problems);

    [Theory]
    [InlineData("acl.super-certificate = \"\"\"CN=app,O=M\\C3\\BCller\"\"\"", "acl.super-certificate")]
    [InlineData("admin.roles.read = [\"\"\"x509:CN=app,O=M\\C3\\BCller\"\"\"]", "admin.roles.read")]
    public void A_subject_with_byte_escapes_is_a_warning(string line, string setting) => Assert.Matches(
        $"zab.conf, line 1, .*akka.zab.{setting}.*matches no certificate.*CN=app,O=Müller",
        Assert.Single(Check("zab.conf", $"akka.zab.{line}").Warnings));

    private ServerCheck Check(string name, string text) =>
        ServerCheck.Of(GivenSettings.Read(new ServerOptions(_files.Write(name, text), null, [], null, false)));
}
