namespace Akka.Zab.Repo.Tests.Suite;

/// <summary>Builds and tests small solutions with the repository's build settings.</summary>
[Collection("builds")]
[Trait("Tier", "System")]
public sealed class SolutionBuildTests : IDisposable
{
    private const string Options = "-c Release --filter A|B -p:SystemTests=true";

    private readonly FolderOfFiles _clone = new();

    public SolutionBuildTests()
    {
        foreach (var file in (string[])["Directory.Build.props", "Directory.Solution.targets"])
            _clone.Write(file, File.ReadAllBytes(Path.Combine(Repository.Folder, file)));
    }

    public void Dispose() => _clone.Dispose();

    [ToolFact(Release.Git)]
    public async Task A_commit_recompiles_no_library()
    {
        _clone.Write("a.csproj", """<Project Sdk="Microsoft.NET.Sdk" />""");
        await InClone("git init").OutputAsync();
        // Source Link is active only for a host that it knows. It does not contact the host.
        await InClone("git remote add origin https://github.com/example/example.git").OutputAsync();

        Assert.Equal(await CommitAndBuildAsync(), await CommitAndBuildAsync());

        async Task<DateTime> CommitAndBuildAsync()
        {
            await InClone("git -c user.name=a -c user.email=a@example.com commit --no-gpg-sign --allow-empty -m a")
                .OutputAsync();
            await InClone("dotnet build -o out").OutputAsync();
            return File.GetLastWriteTimeUtc(Directory.GetFiles(Path.Combine(_clone.Folder, "out"), "a.dll").Single());
        }
    }

    [Theory]
    [InlineData("", 0, "build build test test")]
    [InlineData("--no-build", 0, "test test")]
    [InlineData("-p:Failing=test", 1, "build build test test")]
    [InlineData("-p:Failing=build", 1, "build build")]
    public async Task All_projects_are_built_and_then_tested_in_parallel_with_the_options(
        string option, int exitCode, string steps)
    {
        string[] names = ["Other", "Akka.Zab.Server.Tests"];
        var projects = string.Concat(names.Select(static name => $"<Project Path='{name}.csproj' />"));
        _clone.Write("a.slnx", $"<Solution>{projects}</Solution>");
        foreach (var name in names)
        {
            // A test run ends only when the other project's has started.
            _clone.Write($"{name}.csproj", $"""
                <Project>
                  <Target Name="Build">
                    <Exec Command="echo build >>steps" />
                    <Error Condition="'$(Failing) {name}' == 'build {names[1]}'" />
                  </Target>
                  <Target Name="VSTest">
                    <Error Condition="'$(Configuration) $(VSTestTestCaseFilter) $(SystemTests)' != 'Release A|B true'"/>
                    <Exec Command="echo test >>steps; until [ `grep -c test steps` = 2 ]; do sleep 0.1; done"
                          Timeout="60000" />
                    <Error Condition="'$(Failing) {name}' == 'test {names[1]}'" />
                  </Target>
                </Project>
                """);
        }

        var run = await InClone($"dotnet test a.slnx --no-restore -m:2 -nodeReuse:false {Options} {option}")
            .With("VSTestNoBuild", "").RunAsync();

        Assert.True(run.ExitCode == exitCode, run.Output);
        Assert.Equal(steps.Split(' '), await File.ReadAllLinesAsync(Path.Combine(_clone.Folder, "steps")));
    }

    [Fact]
    public async Task The_crowds_and_the_browser_are_tested_last_even_after_a_failure()
    {
        string[] names = ["Akka.Zab.Console.Tests", "Akka.Zab.Admin.Tests", "Other"];
        var projects = string.Concat(names.Select(static name => $"<Project Path='{name}.csproj' />"));
        _clone.Write("a.slnx", $"<Solution>{projects}</Solution>");
        foreach (var name in names)
        {
            _clone.Write($"{name}.csproj", $"""
                <Project><Target Name="VSTest"><Exec Command="echo {name} >>steps; false" /></Target></Project>
                """);
        }

        var run = await InClone($"dotnet test a.slnx --no-build -m:2 -nodeReuse:false {Options}").RunAsync();

        Assert.True(run.ExitCode == 1, run.Output);
        Assert.Equal(names.Reverse(), await File.ReadAllLinesAsync(Path.Combine(_clone.Folder, "steps")));
    }

    private Command InClone(string line) => new(line.Trim().Split(' ')) { Folder = _clone.Folder };
}
