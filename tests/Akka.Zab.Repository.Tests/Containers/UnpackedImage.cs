using System.Reflection;
using System.Text.Json.Nodes;
using Akka.Zab.Repo.Tests.Packages;

namespace Akka.Zab.Repo.Tests.Containers;

/// <summary>The image that the SDK makes of the built program, on a stand-in base image.</summary>
public sealed class UnpackedImage : IAsyncLifetime
{
    private readonly FolderOfFiles _files = new();

    /// <summary>The folder with the files of all layers.</summary>
    public string Root => Path.Combine(_files.Folder, "root");

    public string Name => (string)Index["RepoTags"]![0]!;

    public string User => (string)Config["User"]!;

    public string WorkingFolder => (string)Config["WorkingDir"]!;

    public string[] EntryPoint => Texts(Config["Entrypoint"]);

    public string[] Arguments => Texts(Config["Cmd"]);

    public string[] Variables => Texts(Config["Env"]);

    private JsonNode Index => Read("manifest.json")[0]!;

    private JsonNode Config => Read((string)Index["Config"]!)["config"]!;

    public async Task InitializeAsync()
    {
        await using var registry = await StandInRegistry.StartAsync();
        var host = new Uri(registry.Urls.Single()).Authority;
        var configuration = GetType().Assembly.GetCustomAttribute<AssemblyConfigurationAttribute>()!.Configuration;
        await DotNet.RunAsync(
            Repository.Folder,
            // The SDK leaves its layers in the temporary folder.
            new Dictionary<string, string>
            {
                ["TMPDIR"] = _files.Folder,
                ["DOTNET_CONTAINER_INSECURE_REGISTRIES"] = host,
            },
            "publish", "src/Akka.Zab.Server", "-t:PublishContainer", "--no-build", "--disable-build-servers", "-m:1",
            "-c", configuration, "-o", $"{_files.Folder}/program", "-p:PublishReadyToRun=false",
            $"-p:ContainerBaseImage={host}/aspnet:stand-in",
            $"-p:ContainerArchiveOutputPath={_files.Folder}/image.tar.gz");
        Unpack("image.tar.gz", _files.Folder);
        foreach (var layer in Texts(Index["Layers"])) Unpack(layer, Directory.CreateDirectory(Root).FullName);
    }

    public Task DisposeAsync()
    {
        _files.Dispose();
        return Task.CompletedTask;
    }

    private void Unpack(string file, string folder) =>
        new Command("tar", "-xf", Path.Combine(_files.Folder, file), "-C", folder).Run();

    private JsonNode Read(string file) => JsonNode.Parse(File.ReadAllText(Path.Combine(_files.Folder, file)))!;

    private static string[] Texts(JsonNode? list) => [.. list!.AsArray().Select(item => (string)item!)];
}

/// <summary>The tests that run the image. They take turns, because each starts several servers.</summary>
[CollectionDefinition(nameof(ImageCollection))]
public sealed class ImageCollection : ICollectionFixture<UnpackedImage>;
