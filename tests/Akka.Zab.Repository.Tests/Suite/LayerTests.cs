namespace Akka.Zab.Repo.Tests.Suite;

/// <summary>The folders of a project use each other in one direction, as src/README.md says.</summary>
public sealed class LayerTests
{
    /// <summary>
    /// The layers of each project, lowest first. An entry is a folder, a file of the root, or "." for its other files.
    /// </summary>
    private static readonly Dictionary<string, string[]> Layers = new()
    {
        ["Akka.Zab.Server"] = [".", "Configuration", "Host", "Cli", "Program.cs"],
        ["Akka.Zab"] =
        [
            ". Files Tree", "Metrics Journal", "Archive", "Replica", "History Queries", "Protocol", "Sessions Health",
            "ZabSettings.cs AdminSettings.cs", "Remoting", "Hosting MemberActorRefProvider.cs", "Offline",
            "Zab.cs ZabStatus.cs ZabBackups.cs RestoreOptions.cs",
        ],
        ["Akka.Zab.Client"] =
        [
            "Dispatch Remoting Tls AkkaLookups.cs ControlCharacters.cs SettingProblem.cs",
            ". Messages Codecs Jute Sasl Connection Transport Diagnostics Settings Quotas", "History", "Recipes",
            "Restoring Undo Subtrees", "Actors Leadership", "Coordination Discovery",
        ],
    };

    /// <summary>The lower folders that each of the member's folders may use.</summary>
    private static readonly Dictionary<string, string[]> MayUse = new()
    {
        ["Offline"] = ["Hosting", "Protocol", "History", "Replica", "Archive", "Tree", "Journal", "Files"],
        ["Hosting"] =
        [
            "Sessions", "Queries", "Remoting", "Health", "Protocol", "History", "Replica", "Archive", "Tree", "Journal",
            "Metrics", "Files",
        ],
        ["Health"] = ["Protocol", "History"],
        ["Remoting"] = ["Protocol"],
        ["Sessions"] = ["Queries", "Protocol", "Replica", "Tree", "Metrics"],
        ["Queries"] = ["Replica", "Archive", "Tree"],
        ["Protocol"] = ["History", "Replica", "Tree", "Metrics"],
        ["History"] = ["Replica", "Tree", "Metrics", "Files"],
        ["Replica"] = ["Archive", "Tree", "Metrics"],
        ["Archive"] = ["Tree", "Files"],
        ["Tree"] = [],
        ["Journal"] = ["Tree", "Files"],
        ["Metrics"] = [],
        ["Files"] = [],
    };

    private static readonly (string Project, string Use, string Reason)[] Exceptions =
    [
        ("Akka.Zab", "HistorySettings uses ZabSettings", "Its defaults are read from reference.conf."),
        ("Akka.Zab", "PeerSettings uses ZabSettings", "Its defaults are read from reference.conf."),
        ("Akka.Zab.Client", "MeasuredHold uses Hold", "It records the metrics of the recipes' holds."),
        ("Akka.Zab.Client", "ZabClient uses OwnedZnode", "It cleans up after a cancelled create, as recipes do."),
    ];

    [Theory]
    [InlineData("Akka.Zab.Server")]
    [InlineData("Akka.Zab")]
    [InlineData("Akka.Zab.Client")]
    public void No_type_uses_a_higher_layer(string project)
    {
        var upward = CompiledProject.Uses(project)
            .Where(use => LayerOf(project, use.UsedPart) > LayerOf(project, use.UserPart));

        Assert.Equal(
            string.Join('\n', Exceptions.Where(one => one.Project == project).Select(one => one.Use).Order()),
            string.Join('\n', upward.Select(use => use.Text).Order()));
    }

    [Fact]
    public void A_folder_of_the_member_uses_only_those_that_it_lists()
    {
        var unlisted =
            from use in CompiledProject.Uses("Akka.Zab")
            where use.UserPart != use.UsedPart && IsFolder(use.UserPart) && IsFolder(use.UsedPart)
            where !MayUse[use.UserPart].Contains(use.UsedPart)
            select $"{use.UserPart} uses {use.UsedPart}: {use.Text}";

        Assert.True(!unlisted.Any(), string.Join('\n', unlisted.Order()));
    }

    [Fact]
    public void Every_folder_of_the_member_has_a_rule() => Assert.Equal(
        MayUse.Keys.Order(),
        Directory.GetDirectories(Path.Combine(Repository.Folder, "src", "Akka.Zab"))
            .Select(Path.GetFileName).Except(["bin", "obj"]).Order());

    [Fact]
    public void Commands_open_no_database_and_apply_no_transaction()
    {
        string[] forbidden =
        [
            "Microsoft.Data.Sqlite", "Npgsql", "Akka.Zab.Journal", "journal.db", "FolderCopy", "BackupSource",
            "TreeEdit", ".Edit(", ".Replay(",
        ];
        var commands = Path.Combine(Repository.Folder, "src", "Akka.Zab.Server", "Cli");
        Assert.Empty(
            from file in Directory.EnumerateFiles(commands, "*.cs", SearchOption.AllDirectories)
            from name in forbidden.Where(File.ReadAllText(file).Contains)
            select $"{Path.GetFileName(file)} uses {name}");
    }

    private static bool IsFolder(string part) => !part.EndsWith(".cs", StringComparison.Ordinal);

    private static int LayerOf(string project, string part)
    {
        var layer = Array.FindIndex(Layers[project], entries => entries.Split(' ').Contains(part));
        Assert.False(layer < 0 && IsFolder(part), $"{project}/{part} has no layer.");
        return layer < 0 ? LayerOf(project, ".") : layer;
    }
}
