using System.Text.RegularExpressions;

namespace Akka.Zab.Repo.Tests.Suite;

/// <summary>Runs a copy of <c>.ci/run</c> with a fake SDK, as a user who cannot install anything.</summary>
[Trait("Tier", "System")]
public sealed class CiScriptTests : IDisposable
{
    private readonly FolderOfFiles _clone = new();

    private string[] Calls => File.ReadAllLines(Path.Combine(_clone.Folder, "calls"));

    public void Dispose() => _clone.Dispose();

    [Theory]
    [InlineData("true", 3, 0, 0, 0)]
    [InlineData("true", 3, 0, 1, 1)]
    [InlineData("", 3, 0, 1, 0)]
    [InlineData("", 3, 1, 0, 1)]
    [InlineData("", 0, 0, 0, 1)]
    public async Task The_verdict_follows_from_the_counts(string ci, int passed, int failed, int skipped, int exitCode)
    {
        var project = $"Passed!  - Failed:     {failed}, Passed:    {passed}, Skipped:     {skipped}, Total: 4";
        var run = await RunAsync("", ci, $"{project}\n{project}");
        Assert.Equal(exitCode, run.ExitCode);
        Assert.EndsWith($"\n{2 * passed} passed, {2 * failed} failed, {2 * skipped} skipped\n", run.Output);
    }

    [Theory]
    [InlineData("format")]
    [InlineData("restore")]
    [InlineData("build")]
    [InlineData("publish")]
    [InlineData("test")]
    public async Task A_failed_step_fails_the_run(string step)
    {
        Assert.Equal(1, (await RunAsync("", failing: step)).ExitCode);
        Assert.StartsWith(step, Calls[^1]);
    }

    [Theory]
    [InlineData("", "format restore build publish test", "-p:SystemTests=true")]
    [InlineData("--filter A", "format restore build test", "-p:SystemTests=true --filter A")]
    [InlineData("format", "format", "--verify-no-changes")]
    [InlineData("build", "restore build", "build --no-restore --verbosity quiet -p:RunAnalyzers=true")]
    [InlineData("first-tier", "restore build test", "-p:SystemTests=false")]
    [InlineData("nemesis", "restore build publish test", "Nemesis -p:SystemTests=true")]
    [InlineData("nemesis --filter A", "restore build test", "Nemesis -p:SystemTests=true --filter A")]
    public async Task A_part_runs_only_its_steps(string arguments, string steps, string lastCall)
    {
        Assert.Equal(0, (await RunAsync(arguments)).ExitCode);
        Assert.Equal(steps.Split(' '), Calls.Select(call => call.Split(' ')[0]));
        Assert.Contains(lastCall, Calls[^1]);
    }

    [Fact]
    public async Task The_workflows_shards_run_each_test_exactly_once()
    {
        var workflow = File.ReadAllText(Path.Combine(Repository.Folder, ".github", "workflows", "ci.yml"));
        var filters = new List<string>();
        foreach (Match job in Regex.Matches(workflow, @"run (shard \d+)"))
        {
            Assert.Equal(0, (await RunAsync(job.Groups[1].Value)).ExitCode);
            Assert.Equal(["restore", "build", "publish", "test"], Calls[^4..].Select(call => call.Split(' ')[0]));
            Assert.DoesNotContain("tests/", Calls[^1]);
            filters.Add(Regex.Match(Calls[^1], @"--filter (\S+)$").Groups[1].Value);
        }

        var projects = Directory.GetDirectories(Path.Combine(Repository.Folder, "tests"));
        string[] tests =
        [
            .. projects.Select(project => $"{Path.GetFileName(project)}.Class.Test"),
            .. typeof(CiScriptTests).Assembly.GetExportedTypes().Select(type => $"{type.FullName}.Test"),
        ];
        Assert.All(tests, test => Assert.Single(filters, filter => Selects(filter, test)));
        Assert.All(filters, filter => Assert.Contains(tests, test => Selects(filter, test)));

        static bool Selects(string filter, string test) => filter.Split('&').All(term => term.Trim('(', ')').Split('|')
            .Any(condition => test.Contains(condition.Split('~')[1]) != condition.Contains("!~")));
    }

    [Fact]
    public async Task The_times_of_the_steps_and_of_the_ten_slowest_classes_precede_the_last_line()
    {
        _clone.Write("results.trx", string.Concat(Enumerable.Range(10, 12).Select(static i => $"""
            <UnitTestResult testId="1" testName="A.Class{i}.Fact" computerName="a" duration="00:01:{i}.25" />
            <UnitTestResult testId="2" testName="A.Class{i}.Theory(a: 1.5, b: c.d())" duration="00:00:00.75">

            """)));

        var (_, output) = await RunAsync("");

        Assert.Matches(@"\d s  format\n +\d+ s  restore\n +\d+ s  build\n +\d+ s  publish\n +\d+ s  test\n", output);
        var classes = string.Concat(Enumerable.Range(12, 10).Reverse().Select(i => $"    {61 + i} s  A.Class{i}\n"));
        Assert.EndsWith($"Slowest test classes:\n{classes}1 passed, 0 failed, 0 skipped\n", output);
    }

    [Theory]
    [InlineData("Passed: 1", "", false)]
    [InlineData("Passed: 1, Failed: 1", "", true)]
    [InlineData("Passed: 1, Skipped: 1", "", true)]
    [InlineData("Passed: 1", "test", true)]
    public async Task Only_a_failed_run_keeps_its_results_and_logs(string counts, string failing, bool keeps)
    {
        const string WriteLogs = "$(mkdir $SERVER_LOGS $TMPDIR/zab-a; touch $SERVER_LOGS/1.log $TMPDIR/zab-a/2.log)";
        _clone.Write("results.trx", "");

        var (_, output) = await RunAsync("", results: counts + WriteLogs, failing: failing);

        Assert.Equal(keeps, output.Contains("artifacts/test-results"));
        Assert.All(
            ["results.trx", "test.log", "servers/1.log", "zab-a/2.log"],
            file => Assert.Equal(keeps, File.Exists(_clone.PathOf($"artifacts/test-results/{file}"))));
    }

    [Fact]
    public async Task The_logs_of_server_processes_outlast_their_fixture()
    {
        await Command.For(typeof(Program).Assembly, Program.StartsServers).With("SERVER_LOGS", _clone.Folder)
            .OutputAsync();

        Assert.Equal(3, Directory.GetFiles(_clone.Folder, "*-server.log").Length);
        Assert.Contains(Directory.GetFiles(_clone.Folder), static log => File.ReadAllText(log).Contains("ready: "));
    }

    [Fact]
    public async Task Coverage_counts_each_line_of_the_source_once()
    {
        _clone.Write("report/a.cobertura.xml", """
            <class name="A" filename="/home/src/zab/src/P/One/A.cs">
              <line number="1" hits="1" branch="False" />
              <line number="2" hits="0" branch="False" />
            <class name="A.Lambda" filename="/home/src/zab/src/P/One/A.cs">
              <line number="1" hits="0" branch="False" />
            <class name="B" filename="/home/src/zab/src/P/B.cs">
              <line number="2" hits="1" branch="False" />
            <class name="Generated" filename="/home/src/zab/src/P/obj/G.cs">
              <line number="3" hits="0" branch="False" />
            """);

        var (exitCode, output) = await RunAsync("coverage bin --filter A");

        Assert.Equal(0, exitCode);
        Assert.Contains("bin --filter A -p:SystemTests=true --settings tests/coverage.runsettings", Calls[^1]);
        Assert.Matches(@"Folder\n +1 +1 +100.0  src/P\n +2 +1 +50.0  src/P/One\nartifacts", output);
        Assert.Equal(["src/P/One/A.cs:2"], File.ReadAllLines($"{_clone.Folder}/artifacts/missed-lines.txt"));
    }

    [Theory]
    [InlineData("coverage --filter A", "name a test project")]
    [InlineData("coverage bin", "no coverage was recorded")]
    public async Task Coverage_fails_without_a_project_or_a_report(string arguments, string error)
    {
        var (exitCode, output) = await RunAsync(arguments);
        Assert.Equal(1, exitCode);
        Assert.Contains(error, output);
    }

    [Fact]
    public async Task The_tests_inherit_no_ignored_signal() =>
        Assert.Matches(@"SigIgn:\s+\w+0000\n", (await RunAsync("", results: "$(cat /proc/$$/status)")).Output);

    [Theory]
    [InlineData("tset", "there is no part 'tset'")]
    [InlineData("shard", "name a shard from 1 to 4")]
    [InlineData("shard 0", "name a shard from 1 to 4")]
    [InlineData("shard 5", "name a shard from 1 to 4")]
    public async Task An_unknown_part_is_refused(string arguments, string error)
    {
        var (exitCode, output) = await RunAsync(arguments);
        Assert.Equal(1, exitCode);
        Assert.Contains(error, output);
    }

    private Task<(int ExitCode, string Output)> RunAsync(
        string arguments, string ci = "true", string results = "Passed: 1", string failing = "")
    {
        foreach (var file in (string[])[".ci/run", ".ci/tools", ".ci/coverage", "README.md"])
            _clone.Write(file, File.ReadAllBytes(Path.Combine(Repository.Folder, file)));
        _clone.Write("bin/id", "#!/bin/sh\necho 1000");
        _clone.Write("bin/dotnet", $"""
            #!/bin/sh
            echo "$*" >>calls
            [ "$1" != test ] || echo "{results}"
            [ "$1" != test ] || [ ! -f results.trx ] || cp results.trx "$VSTestResultsDirectory"
            [ "$1" != test ] || [ ! -d report ] || cp -r report "$VSTestResultsDirectory"
            [ "$1" != "{failing}" ]
            """);
        var script = "trap '' HUP INT QUIT; chmod +x bin/* && bin/id >/dev/null && "
            + $"PATH=$PWD/bin:$PATH bash .ci/run {arguments} 2>&1";
        return new Command("/bin/bash", "-c", script) { Folder = _clone.Folder }.With("CI", ci).RunAsync();
    }
}
