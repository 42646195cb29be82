using System.Text.RegularExpressions;

namespace Akka.Zab.Repo.Tests.Containers;

/// <summary><c>hocon/compose.yaml</c>, with the variables that its user has set.</summary>
internal sealed class ComposeFile(FolderOfFiles files, IReadOnlyDictionary<string, string> variables)
{
    private readonly YamlValue _file = YamlValue.Read("compose.yaml").Single();

    public YamlValue Services => _file["services"];

    /// <summary>Creates a service's files and volumes, which belong to root, and returns its container.</summary>
    public ContainerSpec Prepare(string name)
    {
        var service = Services[name];
        var mounts = service["volumes"].Texts.Select(volume => volume.Split(':')).ToDictionary(
            volume => volume[1], volume => Directory.CreateDirectory(Path.Combine(files.Folder, volume[0])).FullName);
        foreach (var config in service["configs"].Items)
        {
            var source = config["source"].Text;
            mounts[config["target"].Text] = files.Write(source, Interpolate(_file["configs"][source]["content"]));
        }
        var environment = service["environment"];
        return new(name, environment.Keys.ToDictionary(key => key, key => Interpolate(environment[key])), mounts)
        {
            User = service["user"].Text,
            EntryPoint = service["entrypoint"].Texts,
            Arguments = service["command"].Texts,
        };
    }

    private string Interpolate(YamlValue value) => Regex.Replace(
        value.Text,
        @"\$\$|\$\{(?<name>\w+)(:-(?<default>[^}]*)|:\?[^}]*)?\}",
        match => match.Value == "$$"
            ? "$"
            : variables.GetValueOrDefault(match.Groups["name"].Value, match.Groups["default"].Value));
}
