using System.Diagnostics;
using Akka.Zab.Server.Tests.Examples;

namespace Akka.Zab.Server.Tests.Packages;

/// <summary>What <c>dotnet pack</c> makes does its job outside the clone.</summary>
[Collection("builds")]
public sealed class PackagesTests : IDisposable
{
    readonly string _folder = Directory.CreateTempSubdirectory("zab-packages-").FullName;
    readonly Dictionary<string, string> _environment;

    public PackagesTests()
    {
        // New packages come from the folder into a cache of their own; all others may come from the machine's.
        var cache = Environment.GetEnvironmentVariable("NUGET_PACKAGES") is { Length: > 0 } set
            ? set
            : Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".nuget", "packages");
        _environment = new()
        {
            ["NUGET_PACKAGES"] = Path.Combine(_folder, "cache"),
            ["NUGET_FALLBACK_PACKAGES"] = cache,
        };
    }

    string Source => Path.Combine(_folder, "source");

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task The_installed_program_starts_three_servers_and_a_trimmed_application_takes_a_lock()
    {
        foreach (var project in new[] { "Akka.Zab.Runtime", "Akka.Zab.Client", "Akka.Zab.Server" }) await PackAsync(project);
        Assert.All(Directory.GetFiles(Source), file => Assert.Contains("-preview.", file));

        var tools = Path.Combine(_folder, "tools");
        await DotNet.RunAsync(
            _folder, _environment,
            "tool", "install", "Akka.Zab.Server", "--prerelease", "--tool-path", tools, "--add-source", Source);
        await using var ensemble = await DevFixture.StartWithAsync(Path.Combine(tools, "zab"));

        var version = Path.GetFileNameWithoutExtension(Directory.GetFiles(Source, "Akka.Zab.Client.*.nupkg").Single())["Akka.Zab.Client.".Length..];
        await File.WriteAllTextAsync(Path.Combine(_folder, "lock.cs"), $$"""
            #:package Akka.Zab.Client@{{version}}
            #:property RestoreAdditionalProjectSources={{Source}}
            #:property TreatWarningsAsErrors=true
            #:property PublishAot=false
            #:property PublishTrimmed=true
            using Akka.Zab.Client;
            using Akka.Zab.Client.Recipes;

            await using var zab = await ZabClient.ConnectAsync("{{ensemble.Hosts}}");
            await using var hold = await new ZabMutex(zab, "/locks/deploy").AcquireAsync();
            Console.WriteLine($"token {hold.FencingToken}");
            """);
        await DotNet.RunAsync(_folder, _environment, "publish", "lock.cs", "--self-contained", "-o", "trimmed");
        using var application = Process.Start(new ProcessStartInfo(Path.Combine(_folder, "trimmed", "lock")) { RedirectStandardOutput = true })!;
        Assert.Matches("token [0-9]+", await application.StandardOutput.ReadToEndAsync());
    }

    Task PackAsync(string project)
    {
        // What was built along with the tests.
        var configuration = new DirectoryInfo(AppContext.BaseDirectory).Parent!.Name;
        return DotNet.RunAsync(
            Repository.Folder, new Dictionary<string, string>(),
            "pack", Path.Combine("src", project), "--no-build", "-c", configuration, "-o", Source);
    }
}
