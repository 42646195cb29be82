using System.IO.Compression;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Xml.Linq;
using Akka.Zab.Repo.Tests.Manual;
using Mono.Cecil;
using Mono.Cecil.Rocks;

namespace Akka.Zab.Repo.Tests.Packages;

/// <summary>Installs the packages outside the clone, and runs the programs of the manual with them.</summary>
[Collection("builds")]
[Trait("Tier", "System")]
public sealed class PackagesTests : IDisposable
{
    internal const string DevServers = "127.0.0.1:2181,127.0.0.1:2182,127.0.0.1:2183";

    private static readonly string[] _packages =
    [
        "Akka.Zab.Client", "Akka.Zab.Extensions", "Akka.Zab", "Akka.Zab.Hosting", "Akka.Zab.ZooKeeper",
        "Akka.Zab.Client.Hosting", "Akka.Zab.TestKit", "Akka.Zab.Server",
    ];

    private readonly TestFolder _folder = new("packages");
    private readonly Dictionary<string, string> _environment;

    public PackagesTests()
    {
        // The new packages are restored into a temporary cache. All others may come from the machine's cache.
        var cache = LinkThirdPartyPackages();
        _environment = new()
        {
            ["NUGET_PACKAGES"] = Path.Combine(_folder, "cache"),
            ["NUGET_FALLBACK_PACKAGES"] = cache,
        };
        File.WriteAllText(Path.Combine(_folder, "Directory.Build.props"), $"""
            <Project>
              <PropertyGroup>
                <RestoreAdditionalProjectSources>{Source}</RestoreAdditionalProjectSources>
                <RestorePackagesPath>{_environment["NUGET_PACKAGES"]}</RestorePackagesPath>
                <RestoreAdditionalProjectFallbackFolders>{cache}</RestoreAdditionalProjectFallbackFolders>
                <TreatWarningsAsErrors>true</TreatWarningsAsErrors>
                <NuGetAudit>false</NuGetAudit>
              </PropertyGroup>
            </Project>
            """);
    }

    private string Source => Path.Combine(_folder, "source");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task The_installed_program_starts_three_servers_and_the_programs_of_the_manual_run()
    {
        await PackAsync();
        Assert.All(
            Directory.GetFiles(Source),
            file => Assert.EndsWith($".{ProgramVersion.Own}", Path.GetFileNameWithoutExtension(file)));
        if (Path.Exists(Path.Combine(Repository.Folder, ".git"))) Assert.All(_packages, AssertNamesItsCommit);
        AssertDocumentsOnlyPublicMembers();

        var tools = Path.Combine(_folder, "tools");
        await DotNet.RunAsync(
            _folder, _environment,
            "tool", "install", "Akka.Zab.Server", "--tool-path", tools, "--add-source", Source);
        AssertNoticesAreComplete(Directory.GetFiles(tools, "zab.deps.json", SearchOption.AllDirectories).Single());
        await using var ensemble = await ServerProcesses.StartWithAsync(
            Path.Combine(tools, "zab"), ReadmeProgram.DevOptions());

        // The lock program is also trimmed, which the client supports over the ZooKeeper protocol.
        var lockFolder = Save("lock", WithServers(SampleTests.Lock, ensemble.Hosts));
        await DotNet.RunAsync(
            lockFolder, _environment,
            "publish", "lock.cs", "--self-contained", "-p:PublishAot=false", "-p:PublishTrimmed=true", "-o", "trimmed");
        using var locking = new Command(Path.Combine(lockFolder, "trimmed", "lock")).Start();

        var shop = await BuildAsync("shop", WithServers(SampleTests.Shop, ensemble.Hosts));
        Assert.Matches("token [0-9]+", await DotNet.RunUntilAsync(shop, "I send the bills", "a"));
        var lead = await BuildAsync("lead", WithServers(SampleTests.Failover, ensemble.Hosts));
        Assert.Matches(
            "Process [0-9]+ sends bill 1, fencing token [0-9]+", await DotNet.RunUntilAsync(lead, "sends bill"));
        var orders = await BuildAsync("orders", WithServers(SampleTests.Embedding, ensemble.Hosts));
        Assert.Matches("fencing token [0-9]+", await DotNet.RunUntilAsync(orders, "sends the bills"));
        var readme = await BuildAsync("readme", ReadmeProgram.For(ensemble.Hosts));
        Assert.Contains("The price is 7", await DotNet.RunUntilAsync(readme, "The price is"));
        Assert.Matches("Process [0-9]+ holds the lock, fencing token [0-9]+", await locking.StandardOutput.ReadToEndAsync());
        await locking.WaitForExitAsync();
        Assert.Equal(0, locking.ExitCode);

        var testKitFolder = Save("testkit", """
            #:package Akka.Zab.TestKit@*
            #:property PublishAot=false
            await using var ensemble = await Akka.Zab.TestKit.TestEnsemble.StartAsync(servers: 3);
            await ensemble.KillLeaderAsync();
            """);
        await DotNet.RunAsync(testKitFolder, _environment, "run", "testkit.cs");

        // A library that is missing from the temporary cache was taken from another build.
        var restored = Directory.GetDirectories(_environment["NUGET_PACKAGES"]).Select(Path.GetFileName);
        Assert.Empty(_packages.Except([.. restored, "Akka.Zab.Server"], StringComparer.OrdinalIgnoreCase));
    }

    /// <summary>
    /// Returns a view of the machine's package cache without our packages. NuGet prefers a cached package to any
    /// source, so an earlier build with the same version would replace the one under test.
    /// </summary>
    private string LinkThirdPartyPackages()
    {
        var cache = Environment.GetEnvironmentVariable("NUGET_PACKAGES") is { Length: > 0 } set
            ? set
            : Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".nuget", "packages");
        var view = Directory.CreateDirectory(Path.Combine(_folder, "third-party")).FullName;
        foreach (var package in new DirectoryInfo(cache).GetDirectories())
        {
            if (!_packages.Contains(package.Name, StringComparer.OrdinalIgnoreCase))
                Directory.CreateSymbolicLink(Path.Combine(view, package.Name), package.FullName);
        }
        return view;
    }

    private void AssertNamesItsCommit(string id)
    {
        using var package = ZipFile.OpenRead(Path.Combine(Source, $"{id}.{ProgramVersion.Own}.nupkg"));
        using var manifest = new StreamReader(package.GetEntry($"{id}.nuspec")!.Open());
        Assert.Matches(@" commit=""[\da-f]{40}""", manifest.ReadToEnd());
    }

    private void AssertDocumentsOnlyPublicMembers()
    {
        using var package = ZipFile.OpenRead(Path.Combine(Source, $"Akka.Zab.Client.{ProgramVersion.Own}.nupkg"));
        var client = typeof(Client.ZabClient).Assembly;
        using var module = ModuleDefinition.ReadModule(client.Location);
        var visible =
            from type in module.GetTypes()
            where client.GetType(type.FullName.Replace('/', '+'))?.IsVisible == true
            from member in type.Methods.Where(IsVisible)
                .Concat<IMemberDefinition>(type.Properties.Where(property => IsVisible(property.GetMethod)))
                .Concat(type.Events.Where(one => IsVisible(one.AddMethod)))
                .Concat(type.Fields.Where(field => field.IsPublic)).Append(type)
            select DocCommentId.GetDocCommentId(member);
        var all = IdsIn(File.OpenRead(Path.ChangeExtension(client.Location, "xml")));

        Assert.Equal(
            all.Intersect(visible), IdsIn(package.Entries.Single(e => e.Name == "Akka.Zab.Client.xml").Open()));

        static bool IsVisible(MethodDefinition method) => method.IsPublic || method.IsFamily;

        static List<string> IdsIn(Stream xml)
        {
            using (xml) return [.. XDocument.Load(xml).Descendants("member").Select(one => one.FirstAttribute!.Value)];
        }
    }

    /// <summary>Compares the notices with the packages from which the runtime loads files.</summary>
    private static void AssertNoticesAreComplete(string depsFile)
    {
        var folder = Path.GetDirectoryName(depsFile)!;
        var notices = File.ReadAllLines(Path.Combine(folder, "THIRD-PARTY-NOTICES.txt"));
        var deps = JsonNode.Parse(File.ReadAllText(depsFile))!;
        var packages = deps["targets"]!.AsObject().Single().Value!.AsObject()
            .Where(library => (string?)deps["libraries"]![library.Key]!["type"] == "package")
            .Where(library => (library.Value!["runtime"] ?? library.Value["runtimeTargets"]) is not null)
            .Select(library => library.Key.Replace('/', ' ')).ToList();

        Assert.NotEmpty(packages);
        Assert.Empty(packages.Except(notices));
        Assert.Contains("BSD 3-Clause License", notices);
        Assert.Contains("Apache License", File.ReadAllText(Path.Combine(folder, "LICENSE")));
    }

    /// <summary>Returns the program of a page as it is printed, except for the ports of the servers.</summary>
    private static string WithServers(string program, string servers) => program.Replace(DevServers, servers);

    /// <summary>Saves a program, and returns its folder.</summary>
    private string Save(string name, string code)
    {
        // Each program has its own folder, because the Web SDK copies all JSON files below it to the output.
        var folder = Directory.CreateDirectory(Path.Combine(_folder, name)).FullName;
        File.WriteAllText(Path.Combine(folder, $"{name}.cs"), code);
        return folder;
    }

    /// <summary>Builds a program without a timeout, and returns the path of its assembly.</summary>
    private async Task<string> BuildAsync(string name, string code)
    {
        var folder = Save(name, code);
        await DotNet.RunAsync(folder, _environment, "build", $"{name}.cs", "-o", "bin");
        return Path.Combine(folder, "bin", $"{name}.dll");
    }

    /// <summary>Packs what was built with the tests. A solution filter needs only one run of MSBuild for all projects.</summary>
    private Task PackAsync()
    {
        var filter = Path.Combine(_folder, "packages.slnf");
        var solution = new
        {
            path = Path.Combine(Repository.Folder, "Akka.Zab.sln"),
            projects = _packages.Select(name => Path.Combine("src", name, $"{name}.csproj")),
        };
        File.WriteAllText(filter, JsonSerializer.Serialize(new { solution }));
        var configuration = new DirectoryInfo(AppContext.BaseDirectory).Parent!.Name;
        return DotNet.RunAsync(
            Repository.Folder, new Dictionary<string, string>(), "pack", filter, "--no-build", "-c", configuration, "-o", Source);
    }
}
