using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Akka.Actor;
using Akka.Configuration;
using Akka.Zab.Archive;
using Akka.Zab.Client;
using Akka.Zab.History;
using Akka.Zab.Hosting;
using Akka.Zab.Offline;
using Akka.Zab.Server.Cli;
using Akka.Zab.Server.Configuration;
using Akka.Zab.Tree;

namespace Akka.Zab.Server.Tests;

/// <summary>What <c>zab restore</c>, <c>zab begin</c> and <c>zab rejoin</c> leave when they refuse or fail.</summary>
[Trait("Tier", "System")]
public sealed class StoppedServerTests : IDisposable
{
    // No server is started, so nothing connects to these addresses.
    private const string First = "id = 1, address = \"akka.tcp://zab@127.0.0.1:2551\"";
    private const string Second = "id = 2, address = \"akka.tcp://zab@127.0.0.1:2552\"";
    private const string Both = $$"""members = [{ {{First}} }, { {{Second}} }]""";
    private const string Observer = $$"""members = [{ {{First}}, role = observer }, { {{Second}} }]""";
    private const string Alone = $$"""reconfig = on, members = [{ {{First}} }]""";
    private const string Joins = "reconfig = on, join = [\"akka.tcp://zab@127.0.0.1:2552\"]";
    private const int LaterEpoch = int.MaxValue;

    private readonly TestFolder _folder = new();
    private readonly ZnodeTree _tree;

    public StoppedServerTests()
    {
        var edit = ZnodeTree.Empty.Edit();
        edit.ApplyUnanswered(new(new TxnHeader(Zxid.Of(1, 1), 0, 0, 0), new CreateTxn("/a", [1], Acl.Open, 0, 1)));
        _tree = StoredData.WithImportedMembers(edit.Commit(), Wiring.Ensemble(Plan(Both).Settings));
        WriteBackup(epoch: 1);
    }

    private string Data => Path.Combine(_folder, "data");

    private string Backup => Path.Combine(_folder, "zab.backup");

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("restore", Both, "has data already")]
    [InlineData("begin --yes", Observer, "has no vote")]
    [InlineData("begin --yes", Alone, "a second ensemble")]
    [InlineData("begin --yes", "server-id = 2", "server 1")]
    [InlineData("begin --yes --epoch-jump 2000000000", Both, "Skip at most")]
    [InlineData("begin --yes --sequence-jump 2147483647", Both, "can skip at most")]
    [InlineData("rejoin", "", "no other voter")]
    public async Task A_refusal_leaves_the_data_as_it_was(string command, string settings, string reason)
    {
        var before = await StoreAsync();

        await AssertRefusedAsync(command, settings, reason);

        Assert.Equal(before, Read());
    }

    [Theory]
    [InlineData("restore", Observer, "has no vote")]
    [InlineData("restore", Alone, "a second ensemble")]
    [InlineData("restore", Joins, "name no members")]
    [InlineData("restore --at soon", Both, "--at:", ExitCode.Usage)]
    [InlineData("begin --yes", Joins, "name no members")]
    [InlineData("begin --yes --sequence-jump 1", Both, "has no znodes")]
    public async Task A_refusal_leaves_an_unused_folder_missing_or_empty(
        string command, string settings, string reason, int exitCode = ExitCode.Refused)
    {
        await AssertRefusedAsync(command, settings, reason, exitCode);
        Assert.False(Directory.Exists(Data));

        Directory.CreateDirectory(Data);
        await AssertRefusedAsync(command, settings, reason, exitCode);
        Assert.Empty(Directory.GetFileSystemEntries(Data));
    }

    [Fact]
    public async Task A_refusal_keeps_other_files_in_the_folder_or_in_its_place()
    {
        await File.WriteAllTextAsync(Data, "kept");
        await AssertRefusedAsync("restore", Both, Data);
        Assert.Equal("kept", await File.ReadAllTextAsync(Data));

        File.Delete(Data);
        var notes = Path.Combine(Directory.CreateDirectory(Data).FullName, "notes");
        await File.WriteAllTextAsync(notes, "kept");
        await AssertRefusedAsync("restore", Observer, "has no vote");
        Assert.Equal(("kept", false), (await File.ReadAllTextAsync(notes), RestoreMarker.IsIn(Data)));
    }

    [Fact]
    public async Task A_folder_that_a_server_holds_is_not_changed()
    {
        var unused = UnusedFolder.Find(Data)!;
        var before = await StoreAsync();

        using (DataFolder.Open(Data))
        {
            foreach (var command in (string[])["restore", "begin --yes", "rejoin"])
                await AssertRefusedAsync(command, Both, "in use");
            unused.Reset();
        }

        Assert.Equal(before, Read());
    }

    [Fact]
    public async Task Data_that_arrives_while_the_backup_is_read_is_kept()
    {
        var before = await StoreAsync();
        Directory.Move(Data, $"{Data}.aside");

        await Assert.ThrowsAsync<RefusedException>(() => StoppedServer.ChangeAsync(
            Plan(Both), _ => Directory.Move($"{Data}.aside", Data),
            (stored, _) => stored.RestoreAsync(_tree, new Jump()), installs: true));

        Assert.Equal(before, Read());
    }

    [Theory]
    [InlineData("")]
    [InlineData("journal")]
    [InlineData("snapshots")]
    public async Task An_interrupted_restore_is_deleted_unless_its_marker_guards_another_database(string outside)
    {
        var plan = Plan(Both);
        if (outside != "")
        {
            var key = outside == "journal" ? plan.Settings.Journal.Key : plan.Settings.Snapshots.Key;
            plan = Plan(Both, $"{key}.connection-string = \"Data Source={_folder}/outside.db\"");
        }

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => StoppedServer.ChangeAsync(
            plan, _ => { }, (stored, _) => stored.RestoreAsync(_tree, new Jump(), new(canceled: true)),
            installs: true));

        Assert.Equal((outside != "", outside != ""), (Directory.Exists(Data), RestoreMarker.IsIn(Data)));
    }

    [Theory]
    [InlineData("", false)]
    [InlineData("y\n", false)]
    [InlineData(" Yes\n", true)]
    public async Task Begin_changes_the_data_only_after_a_yes(string answer, bool begins)
    {
        var before = await StoreAsync();

        var (exitCode, output) = await ZabProcess.CommandFor(Line("begin --epoch-jump 5", Both))
            .RunAsync(input: answer);

        Assert.Matches("(?s)are lost.*Type yes: .*" + (begins ? "at most 5 more" : "Nothing was changed"), output);
        Assert.Equal(begins ? 0 : ExitCode.Refused, exitCode);
        Assert.Equal(begins ? before with { Vote = VoteState.Begins, Epoch = before.Epoch + 5 } : before, Read());
    }

    [Fact]
    public async Task Begin_keeps_the_current_data_beside_older_damaged_files()
    {
        var (plan, older) = (Plan(Both), new ZnodeTree(ZnodeTree.Empty.State with { LastZxid = Zxid.Of(1, 0) }));
        await using (var stored = await StoredData.OpenAsync(plan.Config, installs: true))
            await stored.ImportAsync(StoredData.WithImportedMembers(older, Wiring.Ensemble(plan.Settings)), 1, 1);
        var aside = Path.Combine(_folder, "aside");
        Directory.Move(Data, aside);
        await StoreAsync();
        Directory.Move(aside, Path.Combine(Data, "damaged-20260101T000000Z"));

        var (exitCode, output, errors) = await InProcessCommand.RunAsync(Line("begin --yes", Both));

        Assert.Equal((0, VoteState.Begins), (exitCode, Read().Vote));
        Assert.DoesNotContain("readable part", output + errors);
    }

    [Theory]
    [InlineData("journal"), InlineData("snapshots")]
    public async Task The_data_folder_is_not_migrated_if_one_store_is_in_another_database(string store)
    {
        await StoreAsync();
        var target = Path.Combine(_folder, "zookeeper");
        var settings = $"{Both}, {store}.connection-string = \"Data Source={_folder.FullName.Escaped()}/outside.db\"";

        var result = await InProcessCommand.RunAsync([.. Line("migrate to-zookeeper", settings), target]);

        Assert.Equal((ExitCode.Refused, false), (result.ExitCode, Directory.Exists(target)));
        Assert.Contains("a database of its own", result.Errors);
    }

    [Fact]
    public async Task A_restore_skips_the_epochs_and_sequence_numbers_that_it_is_told_to()
    {
        await InProcessCommand.RunAsync(Line("restore --epoch-jump 5 --sequence-jump 70", Both));

        Assert.Equal(1 + 5, Read().Epoch);
        using var source = StoredSource.Open(Data);
        Assert.True(source.LatestTree()!.TryGet("/", out var root));
        Assert.InRange(Client.Restoring.Counters.SequenceOf(root.Stat), 71, 72);
    }

    [Theory]
    [InlineData(true, true), InlineData(true, false), InlineData(false, true)]
    public async Task Begin_with_data_warns_that_other_backups_will_expire(bool hasData, bool hasBackups)
    {
        if (hasData) await StoreAsync();
        var folder = hasBackups ? Path.Combine(_folder, "backups").Replace('\\', '/') : "";

        var (exitCode, output, errors) =
            await InProcessCommand.RunAsync(Line("begin --yes", $"{Both}, backup.folder = \"{folder}\""));

        Assert.True(exitCode == 0, errors);
        Assert.Equal(hasData && hasBackups, Regex.IsMatch(output, "warning: .*backups.*expire"));
    }

    [Theory]
    [InlineData("begin --yes --sequence-jump 70", Both, true), InlineData("begin --yes", Both, false)]
    [InlineData("begin --yes --sequence-jump 70", "", false)]
    public async Task Begin_says_that_a_server_with_a_jump_must_be_elected(string command, string settings, bool warns)
    {
        await StoreAsync();

        var (exitCode, output, errors) = await InProcessCommand.RunAsync(Line(command, settings));

        Assert.True(exitCode == 0, errors);
        Assert.Equal(warns, Regex.IsMatch(output, "jump.*exits.*latest data.*away.*rejoin"));
    }

    [Theory]
    [InlineData(null, Both, "", "whose other voters are 2")]
    [InlineData(null, Both, Both, null), InlineData(null, Both, Alone, null)]
    [InlineData("begin --yes", "", "", null)]
    [InlineData("begin --yes", Both, "", "has prepared server 1 for an ensemble")]
    [InlineData("begin --yes", Both, Alone, "has prepared server 1 for an ensemble")]
    [InlineData("rejoin", Both, "", "whose other voters are 2")]
    public async Task Check_fails_for_a_member_that_would_start_alone(
        string? command, string commandSettings, string settings, string? error)
    {
        await StoreAsync();
        if (command is not null)
            Assert.Equal(0, (await InProcessCommand.RunAsync(Line(command, commandSettings))).ExitCode);
        var before = Read();

        var (exitCode, _, errors) = await InProcessCommand.RunAsync("check", Configure(settings), "--data", Data);

        Assert.Contains(error ?? "", errors);
        Assert.Equal((error is null ? 0 : ExitCode.Refused, before), (exitCode, Read()));
    }

    [Theory]
    [InlineData("", null), InlineData(Both, "has run alone"), InlineData(Alone, "has run alone")]
    public async Task Check_fails_for_a_former_member_that_would_return(string settings, string? error)
    {
        await StoreAsync();
        new FolderMarks(Data).LoneEpoch = 1;

        var (exitCode, _, errors) = await InProcessCommand.RunAsync("check", Configure(settings), "--data", Data);

        Assert.Contains(error ?? "", errors);
        Assert.Equal(error is null ? 0 : ExitCode.Refused, exitCode);
    }

    [Fact]
    public async Task Check_fails_for_a_migration_until_it_is_cut_over()
    {
        await StoreAsync();
        var marker = new MigrationMarker(Data);
        marker.Begin();

        await AssertCheckAsync(Both, "has not been cut over");
        marker.Complete();
        await AssertCheckAsync(Both, null);
    }

    [Fact]
    public async Task Check_fails_for_a_restore_that_was_interrupted_and_not_for_one_that_runs()
    {
        using (var folder = DataFolder.Open(Data))
        {
            RestoreMarker.Create(folder);
            await AssertCheckAsync(Both, null);
        }

        await AssertCheckAsync(Both, "did not finish");
    }

    [Theory]
    [InlineData("", false, LaterEpoch, "is empty, but this server's backups reach")]
    [InlineData("", true, LaterEpoch, "ends at 0x100000001, but this server's backups reach")]
    [InlineData(Alone, true, LaterEpoch, "set akka.zab.join")]
    [InlineData(Alone, false, LaterEpoch, null), InlineData(Both, true, LaterEpoch, null)]
    [InlineData(Alone, true, 1, null)]
    public async Task Check_fails_for_a_journal_before_its_backups_unless_the_server_can_catch_up(
        string settings, bool hasData, int epoch, string? error)
    {
        Directory.CreateDirectory(Data);
        if (hasData) await StoreAsync();

        await AssertCheckAsync(WriteScheduledBackup(settings, epoch), error);
    }

    [Fact]
    public async Task Check_gives_the_refusal_of_a_server_whose_folder_was_emptied()
    {
        var settings = WriteScheduledBackup("", epoch: 1);
        using var system = ActorSystem.Create("zab", Plan(settings).Config);
        var refusal = await Zab.Get(system).WhenStopped.WaitAsync(Hang.Limit);
        await system.Terminate();

        await AssertCheckAsync(settings, refusal ?? "a refusal");
    }

    [Theory]
    [InlineData(1, "auto", false), InlineData(3, "auto", true), InlineData(3, "0", false)]
    public async Task Check_warns_of_an_added_server_without_join_and_data(int id, string wait, bool warns)
    {
        var settings = Alone.Replace("id = 1", $"id = {id}", StringComparison.Ordinal)
            + $", server-id = {id}, single-server-wait = {wait}";

        var (exitCode, output, _) = await InProcessCommand.RunAsync("check", Configure(settings), "--data", Data);

        Assert.Equal((0, warns), (exitCode, output.Contains("set akka.zab.join", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("restore", true), InlineData("begin --yes --sequence-jump 70", true), InlineData("begin --yes", false)]
    public async Task A_later_begin_leaves_a_restore_or_a_jump_protected(string command, bool isProtected)
    {
        if (command != "restore") await StoreAsync();
        await InProcessCommand.RunAsync(Line(command, Both));
        var first = new FolderMarks(Data).Command!;

        await InProcessCommand.RunAsync(Line("begin --yes", Both));

        Assert.Equal(isProtected, first.Restored is not null);
        Assert.Equal(command.Contains("--sequence-jump"), first.KeepsSequences);
        Assert.Equal(
            first with { Epoch = Read().Epoch, IsRestore = false, KeepsSequences = false },
            new FolderMarks(Data).Command);
        Assert.Single(Directory.GetFiles(Data, "recovery.*"));
    }

    [Fact]
    public async Task Rejoin_takes_only_the_vote()
    {
        var before = await StoreAsync();

        Assert.Equal(0, (await InProcessCommand.RunAsync(Line("rejoin", Both))).ExitCode);

        Assert.Equal(before with { Vote = VoteState.Lost }, Read());
    }

    [Fact]
    public async Task A_restore_warns_of_a_server_that_becomes_its_own_ensemble_and_of_data_ahead_of_the_clock()
    {
        WriteBackup(epoch: 2_000_000_000);
        var added = Alone.Replace("id = 1", "id = 3", StringComparison.Ordinal) + ", server-id = 3";

        var (exitCode, output, errors) = await InProcessCommand.RunAsync(Line("restore --json", added));

        Assert.True(exitCode == 0, errors);
        Assert.Contains("warning: the backup is of 2 servers", errors);
        Assert.Matches("(?s)is of 2 servers.*the data is ahead", $"{JsonNode.Parse(output)!["warnings"]}");
    }

    [Fact]
    public async Task A_backup_that_leaves_too_few_epochs_is_not_restored()
    {
        WriteBackup(epoch: int.MaxValue - 1);

        await AssertRefusedAsync("restore", Both, "too few epochs");

        Assert.False(Directory.Exists(Data));
    }

    [Fact]
    public async Task The_data_of_a_member_is_not_replaced_by_an_import()
    {
        var before = await StoreAsync();

        await using (var stored = await StoredData.OpenAsync(Plan(Both).Config, installs: true))
        {
            Assert.Null(stored.ReadCopy());
            await Assert.ThrowsAsync<ConfigurationException>(() => stored.ImportAsync(_tree, 2, 2));
        }

        Assert.Equal(before, Read());
    }

    [ToolFact]
    public async Task Only_rejoin_gives_the_rows_in_PostgreSQL_to_a_new_folder()
    {
        if (PostgresServer.Programs is null) throw new MissingException("PostgreSQL is not installed.");
        using var database = PostgresServer.Start();
        var store = $"provider-name = PostgreSQL, connection-string = \"{database.ConnectionString("postgres")}\"";
        foreach (var (members, vote) in new[] { ("members = []", VoteState.Begins), (Both, VoteState.Lost) })
        {
            var settings = $"journal {{ {store} }}, snapshots {{ {store} }}, {members}";
            if (!Directory.Exists(Data))
                Assert.Equal(ExitCode.Ok, (await InProcessCommand.RunAsync(Line("restore", settings))).ExitCode);
            Directory.Delete(Data, recursive: true);
            Directory.CreateDirectory(Data);

            await AssertRefusedAsync("begin --yes", settings, "zab rejoin");
            Assert.Equal(ExitCode.Ok, (await InProcessCommand.RunAsync(Line("rejoin", settings))).ExitCode);

            await using var stored = await StoredData.OpenAsync(Plan(settings).Config);
            Assert.Equal(_tree.LastZxid, stored.History.LastZxid);
            Assert.Equal(vote, stored.History.Vote);
        }
    }

    private void WriteBackup(int epoch)
    {
        var tree = new ZnodeTree(_tree.State with { LastZxid = Zxid.Of(epoch, 1) });
        File.WriteAllBytes(Backup, [.. SnapshotFile.Compress(tree, DateTimeOffset.UnixEpoch).SelectMany(all => all)]);
    }

    private async Task AssertRefusedAsync(
        string command, string settings, string reason, int exitCode = ExitCode.Refused)
    {
        var result = await InProcessCommand.RunAsync(Line(command, settings));
        Assert.True(result.Errors.Contains(reason, StringComparison.Ordinal), $"{result}");
        Assert.Equal(exitCode, result.ExitCode);
    }

    /// <summary>Writes backups that end at an epoch's first zxid, and adds their folder to the settings.</summary>
    private string WriteScheduledBackup(string settings, int epoch)
    {
        settings += $"\nbackup.folder = \"{Path.Combine(_folder, "backups").Escaped()}\"";
        var edit = _tree.Edit();
        edit.ApplyUnanswered(new(new TxnHeader(Zxid.Of(epoch, 1), 0, 0, 0), new DeleteTxn("/a")));
        using var backups = new ArchiveFolderWriter(Plan(settings).Settings.Backups!.Folder);
        backups.StartRun(edit.Commit(), DateTimeOffset.UnixEpoch);
        return settings;
    }

    /// <summary>Runs <c>zab check</c>, which must give this error or none, and write no file.</summary>
    private async Task AssertCheckAsync(string settings, string? error)
    {
        var before = Files();

        var (exitCode, _, errors) = await InProcessCommand.RunAsync("check", Configure(settings), "--data", Data);

        Assert.Contains(error ?? "", errors);
        Assert.Equal(error is null ? 0 : ExitCode.Refused, exitCode);
        Assert.Equal(before, Files());

        (string, DateTime)[] Files() =>
            [.. Directory.GetFiles(Data).Order().Select(file => (file, File.GetLastWriteTimeUtc(file)))];
    }

    /// <summary>Writes the data of a server that has its vote, which each of the commands would change.</summary>
    private async Task<Content> StoreAsync()
    {
        await using (var stored = await StoredData.OpenAsync(Plan(Both).Config, installs: true))
            await stored.ImportAsync(_tree, 1, 1);
        var content = Read();
        Assert.Equal(VoteState.Held, content.Vote);
        return content;
    }

    private Content Read()
    {
        using var source = StoredSource.Open(Data);
        var (tree, state) = (source.LatestTree()!, source.Databases().State);
        Assert.Null(source.DatabaseDamage);
        Assert.Equal((_tree.LastZxid, _tree.Count), (tree.LastZxid, tree.Count));
        return new Content(state.Vote, state.AcceptedEpoch, state.Snapshot);
    }

    private string[] Line(string command, string settings)
    {
        string[] line = [.. command.Split(' '), "--config", Configure(settings), "--data", Data];
        return line[0] == "restore" ? [.. line, Backup] : line;
    }

    private ServerPlan Plan(string settings, string others = "") =>
        ServerPlan.Read(new ServerOptions(Configure(settings, others), Data, [], Log: null, UntilInputEnds: false));

    private string Configure(string settings, string others = "")
    {
        var file = Path.Combine(_folder, "zab.conf");
        File.WriteAllText(file, $$"""
            akka.zab { server-id = 1, secret = "sixteen characters" }
            akka.zab { {{settings}} }
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 2551 }
            {{others}}
            """);
        return file;
    }

    private sealed record Content(VoteState Vote, int Epoch, SnapshotRef Snapshot);
}
