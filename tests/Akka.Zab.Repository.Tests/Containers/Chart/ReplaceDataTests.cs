namespace Akka.Zab.Repo.Tests.Containers.Chart;

/// <summary>The chart's script on a folder, with a <c>zab</c> that writes until its input ends.</summary>
[Trait("Tier", "System")]
public sealed class ReplaceDataTests : IDisposable
{
    private readonly FolderOfFiles _pod = new();

    public ReplaceDataTests()
    {
        var script = File.ReadAllText(Path.Combine(Repository.Hocon, "chart", "replace-data.sh"));
        _pod.Write("script", script.Replace("/tmp/", "$POD/").Replace("/data", "$POD/data"));
        _pod.Write("data/journal", "old");
        var zab = _pod.Write("zab", """
            #!/bin/sh
            echo "$*" >arguments
            case $* in
              inspect*) printf '%s\n' 'tree 1 znode' 'vote held' 'journal 1 row' 'damage none'; exit ;;
              *' -h '* | *--help* | *nothing*) exit ;;
            esac
            : >data/incoming/journal; echo writing; read -r _
            [ "$2" != damaged ] && printf %s "$2" >data/incoming/journal
            """);
        new Command("chmod", "+x", zab).Run();
        Array.ForEach(["cp", "date", "mkdir", "mktemp", "mv", "rm", "rmdir", "sync", "touch", "tr"], Install);
    }

    private string Journal => File.ReadAllText(_pod.PathOf("data/journal"));

    public void Dispose() => _pod.Dispose();

    [Theory, InlineData(true), InlineData(false)]
    public async Task No_step_runs_beside_an_interrupted_one(bool hasFlock)
    {
        if (hasFlock) Install("flock");
        using var first = Script("--prepare", "first").Start();
        Assert.Equal("writing", await first.StandardOutput.ReadLineAsync());
        Command.Signal(first.Id, "TERM");

        foreach (var step in (string[])["second", "--empty", "--finish"])
            Assert.Contains("earlier attempt", (await Script(step).RunAsync()).Output);

        first.StandardInput.Close();
        await Poll.ForAsync(
            () => Script("--prepare", "second").RunAsync(), static run => run.ExitCode == 0, Hang.Limit);
        Assert.Equal("old", Journal);
        await Script("--finish").OutputAsync();
        Assert.Equal("second", Journal);
    }

    [Fact]
    public async Task A_failed_preparation_cannot_be_finished_even_after_a_good_one()
    {
        await Script("--prepare", "good").OutputAsync();
        Assert.Equal(1, (await Script("--prepare", "damaged").RunAsync()).ExitCode);

        Assert.Contains("First run --prepare", (await Script("--finish").RunAsync()).Output);
        Assert.Equal("old", Journal);
    }

    [Fact]
    public async Task A_source_alone_is_restored_in_one_step_and_the_old_data_is_kept()
    {
        await Script("backup", "--at", "10m").OutputAsync();

        var old = Assert.Single(Directory.GetDirectories(_pod.PathOf("data")));
        Assert.Equal(("backup", "old"), (Journal, File.ReadAllText($"{old}/journal")));
    }

    [Theory]
    [InlineData("--help"), InlineData("-h"), InlineData("--prepare --help"), InlineData("nothing")]
    public async Task A_call_that_restores_nothing_fails_and_moves_no_data(string arguments)
    {
        Assert.Equal(1, (await Script(arguments.Split(' ')).RunAsync()).ExitCode);

        Assert.Equal(1, (await Script("--finish").RunAsync()).ExitCode);
        Assert.Equal("old", Journal);
    }

    [Theory]
    [InlineData("--epoch-jump 5", "begin --yes --epoch-jump 5 ")]
    [InlineData("--at 10m", "restore kept --at 10m "), InlineData("--at=10m", "restore kept --at=10m ")]
    public async Task A_data_folder_continues_with_its_journal_unless_a_point_is_given(string options, string expected)
    {
        _pod.Write("kept/journal.db", "");
        _pod.Write("kept/high-water-mark", "");

        await Script(["--prepare", "kept", .. options.Split(' ')]).OutputAsync();

        Assert.StartsWith(expected, File.ReadAllText(_pod.PathOf("arguments")), StringComparison.Ordinal);
    }

    private void Install(string program) => File.CreateSymbolicLink(_pod.PathOf(program), $"/usr/bin/{program}");

    private Command Script(params string[] arguments) =>
        new Command(["/bin/sh", "script", .. arguments]) { Folder = _pod.Folder }
            .With("PATH", _pod.Folder).With("POD", _pod.Folder).With("SERVER_STOPPED", "true");
}
