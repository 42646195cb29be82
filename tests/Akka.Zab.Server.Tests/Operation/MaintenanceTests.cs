using System.Runtime.InteropServices;
using System.Text.RegularExpressions;
using Akka.Zab.Client;
using Akka.Zab.Health;

namespace Akka.Zab.Server.Tests.Operation;

/// <summary>Files are deleted under running servers.</summary>
[Trait("Tier", "System")]
public sealed class MaintenanceTests : IDisposable
{
    private readonly FolderOfFiles _files = new();

    private string Backup => Path.Combine(_files.Folder, "zab.backup");

    public void Dispose() => _files.Dispose();

    [ToolFact("/usr/bin/curl")]
    public async Task Servers_outlast_a_patch_of_the_runtime_and_ask_for_a_restart()
    {
        var (installed, own) = (Path.GetFullPath($"{RuntimeEnvironment.GetRuntimeDirectory()}../../.."), _files.Folder);
        await new Command("cp", "-rL", $"{installed}/dotnet", $"{installed}/host", $"{installed}/shared", own)
            .OutputAsync();
        await using var servers = new SecuredEnsemble
        {
            Launch = arguments =>
            {
                File.AppendAllText(arguments[^1], "\nakka.zab.snapshot.every-transactions = 100\n");
                return ZabProcess.StartProgram(
                    "prlimit", ["--nofile=1024", $"{own}/dotnet", .. ZabProcess.CommandFor(arguments).Line.Skip(1)]);
            },
        };
        await servers.StartAsync();
        var (ca, admin) = (servers.PathOf("ca/ca.pem"), servers.PathOf("admin/admin.pem"));
        string[] login = ["--servers", servers.Hosts, "--ca", ca, "--cert", admin];

        Directory.Delete($"{own}/shared", recursive: true);

        await servers.CloseRootAsync();
        await UntilAsync($"{ServerCondition.RuntimeReplaced} on servers 1, 2 and 3", ["status", .. login]);
        var canStop = $"$ZAB status --can-stop 1 --ca \"{ca}\" --cert \"{admin}\"";
        await ZabProcess.RunScriptAsync(servers.Hosts, 0, CanStopLoop.Around(canStop));
        await SucceedsAsync(["lead", "--to", "2", .. login]);
        await servers.KillAsync(2);
        // A command is three transactions, with its session.
        for (var i = 0; i < 35; i++) await SucceedsAsync(["set", "-p", "/orders/a", $"{i}", .. login]);
        await SucceedsAsync(["history", "/orders/a", .. login]);
        await SucceedsAsync(["backup", Backup, .. login]);
        await Poll.ForAsync(
            () => GetAsync("metrics"), text => Regex.IsMatch(text, @"\nsnapshottime_count\S* [1-9]"), Hang.Limit, 500);
        foreach (var path in (string[])["health/ready", "commands/mntr", "locks"]) await GetAsync(path);
        Assert.DoesNotContain("Could not load", servers[1].Output + servers[3].Output);

        Task<string> GetAsync(string path) => new Command(
            "curl", "-fsS", "--noproxy", "*", "--cacert", ca, "--cert", admin,
            $"https://127.0.0.1:{servers.HttpPort}/{path}").OutputAsync();
    }

    [Fact]
    public async Task A_deleted_data_folder_is_a_finding_whose_advice_saves_the_data()
    {
        var data = Path.Combine(_files.Folder, "data");
        await using var server = await AdminServer.StartAsync($"akka.zab.data-dir = \"{data}\"");
        await using var client = await ZabClient.ConnectAsync(server.Clients);
        await client.CreateAsync("/saved", []);

        Directory.Move(data, $"{data}-gone");
        Directory.Delete($"{data}-gone", recursive: true);

        var status = await UntilAsync(ServerCondition.DataDeleted, "status", "--servers", server.Clients);
        Assert.Contains("zab backup", status);
        await SucceedsAsync("backup", Backup, "--servers", server.Clients);
        await SucceedsAsync("export", "/saved", "--from", Backup, "-o", $"{Backup}.json");
    }

    [Fact]
    public async Task A_deleted_file_of_the_tail_is_a_finding_and_a_single_server_refuses_writes()
    {
        var data = Path.Combine(_files.Folder, "data");
        await using var server = await AdminServer.StartAsync($"akka.zab.data-dir = \"{data}\"");
        await using var client = await ZabClient.ConnectAsync(server.Clients);
        await client.CreateAsync("/saved", []);

        File.Delete(TailedJournal.FilesIn(data).Single());

        var refusal = await Assert.ThrowsAnyAsync<ZabException>(() => client.CreateAsync("/lost", []));
        Assert.Equal(ZabError.SystemError, refusal.Error);
        await UntilAsync(ServerCondition.DataDeleted, "status", "--servers", server.Clients);
    }

    [ToolFact("/usr/bin/unshare")]
    public async Task A_journal_from_a_container_image_does_not_count_as_replaced()
    {
        const string Mount = "cd \"$0\"; mkdir -p disk; mount -t tmpfs -o size=64m tmpfs disk; cd disk; "
            + "mkdir image upper work app; touch image/app.db; "
            + "mount -t overlay -o userxattr,lowerdir=image,upperdir=upper,workdir=work overlay app; exec \"$@\"";
        string[] inContainer = ["--map-root-user", "--mount", "sh", "-ec", Mount, _files.Folder];
        if ((await new Command(["unshare", .. inContainer, "true"]).RunAsync()).ExitCode != 0)
            throw new MissingException("This machine does not allow an overlay mount.");
        File.WriteAllText(_files.PathOf("zab.conf"), """
            akka.zab.client-port { host = "127.0.0.1", port = 0 }
            akka.zab.journal.connection-string = "Data Source=app/app.db"
            """);
        var zab = ZabProcess.CommandFor(["server", "--config", "../zab.conf", "--data", _files.PathOf("data")]);
        await using var server = ZabProcess.StartProgram("unshare", [.. inContainer, .. zab.Line]);
        await server.LineAsync("serves after");

        File.Delete(_files.PathOf("data/snapshots.db"));

        // The warning names the first lost database, and the journal is checked first.
        Assert.Contains("snapshots.db is gone", await server.LineAsync(ServerCondition.DataDeleted));
    }

    private static Task<string> UntilAsync(string text, params string[] arguments) => Poll.ForAsync(
        async () => (await ZabProcess.RunAsync(arguments)).Output, output => output.Contains(text), Hang.Limit, 1000);

    private static async Task SucceedsAsync(params string[] arguments)
    {
        var (exitCode, output, errors) = await InProcessCommand.RunAsync(arguments);
        Assert.True(exitCode == 0, output + errors);
    }
}
