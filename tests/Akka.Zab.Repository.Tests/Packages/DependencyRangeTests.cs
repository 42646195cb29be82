using System.Text.Json;
using System.Xml.Linq;

namespace Akka.Zab.Repo.Tests.Packages;

/// <summary>The version ranges in the nuspec files that <c>dotnet pack</c> writes for our libraries.</summary>
[Collection("builds")]
[Trait("Tier", "System")]
public sealed class DependencyRangeTests : IDisposable
{
    private readonly TestFolder _folder = new("nuspecs");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Packages_exclude_Akka_1_6_and_depend_on_exactly_their_own_version_of_each_other()
    {
        var dependencies = (await PackAsync()).SelectMany(
            metadata => metadata.Descendants().Where(element => element.Name.LocalName == "dependency"),
            (metadata, dependency) => (
                Package: Text(metadata, "id"), Version: Text(metadata, "version"),
                Id: dependency.Attribute("id")!.Value, Range: dependency.Attribute("version")!.Value)).ToList();

        Assert.All(dependencies.Where(each => each.Id.Split('.')[0] == "Akka"), each => Assert.Equal(
            each.Id.StartsWith("Akka.Zab", StringComparison.Ordinal) ? $"[{each.Version}]"
            : each.Id == "Akka.Persistence.Sql" ? "[1.5.73, 1.6.0)"
            : "[1.5.75, 1.6.0)",
            each.Range));
        Assert.Superset(
            new HashSet<(string, string)>
            {
                ("Akka.Zab.Client", "Akka"), ("Akka.Zab.Extensions", "Akka.Zab.Client"),
                ("Akka.Zab", "Akka.Zab.Client"), ("Akka.Zab", "Akka.Persistence.Sql"), ("Akka.Zab.Hosting", "Akka.Zab"),
                ("Akka.Zab.Hosting", "Akka.Hosting"), ("Akka.Zab.ZooKeeper", "Akka.Zab"),
                ("Akka.Zab.Hosting", "Akka.Zab.Client.Hosting"), ("Akka.Zab.Client.Hosting", "Akka.Zab.Client"),
                ("Akka.Zab.TestKit", "Akka.Zab.ZooKeeper"), ("Akka.Zab.TestKit", "Akka.Zab.Extensions"),
                ("Akka.Zab.TestKit", "Akka.TestKit"),
            },
            dependencies.Select(each => (each.Package, each.Id)).ToHashSet());
    }

    private static string Text(XElement metadata, string name) =>
        metadata.Element(metadata.Name.Namespace + name)!.Value;

    /// <summary>Packs every library without its assemblies, so that none has to be built, and returns the packages' metadata.</summary>
    private async Task<IEnumerable<XElement>> PackAsync()
    {
        var libraries =
            from project in Directory.GetDirectories(Path.Combine(Repository.Folder, "src"))
                .SelectMany(folder => Directory.GetFiles(folder, "*.csproj"))
            let text = File.ReadAllText(project)
            where text.Contains("<IsPackable>true", StringComparison.Ordinal) && !text.Contains("<PackAsTool>", StringComparison.Ordinal)
            select Path.GetRelativePath(Repository.Folder, project);
        var filter = Path.Combine(_folder, "libraries.slnf");
        await File.WriteAllTextAsync(
            filter,
            JsonSerializer.Serialize(
                new
                {
                    solution = new { path = Path.Combine(Repository.Folder, "Akka.Zab.sln"), projects = libraries },
                }));
        await DotNet.RunAsync(
            Repository.Folder, new Dictionary<string, string>(), "msbuild", filter, "-restore", "-t:Pack",
            "-nodeReuse:false", "-p:NoBuild=true",
            "-p:IncludeBuildOutput=false", "-p:IncludeSymbols=false", "-p:NoPackageAnalysis=true",
            $"-p:PackageOutputPath={_folder}", $"-p:NuspecOutputPath={_folder}");
        return Directory.GetFiles(_folder, "*.nuspec").Select(file => XDocument.Load(file).Root!.Elements().First());
    }
}
