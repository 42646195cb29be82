using System.Text.RegularExpressions;

namespace Akka.Zab.Repo.Tests.Containers;

/// <summary>Prepares the variables and volumes of a pod with one container, as the kubelet does.</summary>
/// <param name="pod">The pod, or its template.</param>
/// <param name="folder">Receives the volumes that end with the pod.</param>
internal sealed class PodSetup(YamlValue pod, string folder)
{
    /// <summary>Returns the decoded keys of a secret.</summary>
    public required Func<string, Dictionary<string, string>> Secret { get; init; }

    /// <summary>Returns the keys of a ConfigMap.</summary>
    public required Func<string, Dictionary<string, string>> ConfigMap { get; init; }

    /// <summary>Returns the folder of the claim behind a volume's name.</summary>
    public required Func<string, string> Claim { get; init; }

    private YamlValue Container => pod["spec"]["containers"].Items.Single();

    /// <summary>Returns the URL of a container's probe, without its host; null if it has no such probe.</summary>
    public static UriBuilder? UrlOf(YamlValue container, string probe)
    {
        var get = container[probe]["httpGet"];
        return container["ports"].Items.SingleOrDefault(port => port["name"].Text == get["port"].Text) is { } port
            ? new(get["scheme"].Text, "pod", int.Parse(port["containerPort"].Text), get["path"].Text)
            : null;
    }

    /// <summary>Creates or updates the volumes, and returns the container.</summary>
    public ContainerSpec Prepare(string name) => new(
        name,
        Variables(),
        Container["volumeMounts"].Items.ToDictionary(
            mount => mount["mountPath"].Text, mount => PrepareVolume(mount["name"].Text)))
    {
        User = pod["spec"]["securityContext"]["runAsUser"].Text,
        EntryPoint = Container["command"].Texts,
        Arguments = Container["args"].Texts,
    };

    private Dictionary<string, string> Variables()
    {
        Dictionary<string, string> all = [];
        foreach (var variable in Container["env"].Items)
        {
            var (from, key) = (variable["valueFrom"], variable["valueFrom"]["secretKeyRef"]);
            if (key["optional"].Text == "true" && !Secret(key["name"].Text).ContainsKey(key["key"].Text)) continue;
            all[variable["name"].Text] = key.Keys.Any() ? Secret(key["name"].Text)[key["key"].Text]
                : from.Keys.Any() ? FieldOf(from)
                : Regex.Replace(variable["value"].Text, @"\$\((\w+)\)", earlier => all[earlier.Groups[1].Value]);
        }
        return all;
    }

    private string FieldOf(YamlValue source) => source["fieldRef"]["fieldPath"].Text.Split('\'') switch
    {
        ["metadata.namespace"] => pod["metadata"]["namespace"].Text,
        ["metadata.annotations[", var key, "]"] => pod["metadata"]["annotations"][key].Text,
        var path => throw new NotSupportedException(string.Concat(path)),
    };

    private string PrepareVolume(string name)
    {
        var volume = pod["spec"]["volumes"].Items.SingleOrDefault(volume => volume["name"].Text == name);
        var isClaim = volume is null || volume.Keys.Contains("persistentVolumeClaim");
        var path = isClaim ? Claim(name) : Path.Combine(folder, name);
        if (!Directory.Exists(path))
        {
            Directory.CreateDirectory(isClaim ? Path.Combine(path, "lost+found") : path);
            new Command("chgrp", "-R", pod["spec"]["securityContext"]["fsGroup"].Text, path).Run();
            new Command("chmod", "-R", isClaim || volume!.Keys.Contains("emptyDir") ? "g=rwX" : "g=rXs,o=", path).Run();
        }
        foreach (var (key, text) in isClaim ? [] : FilesOf(volume!))
        {
            var file = Path.Combine(path, key);
            if (!File.Exists(file) || File.ReadAllText(file) != text) File.WriteAllText(file, text);
        }
        return path;
    }

    private Dictionary<string, string> FilesOf(YamlValue source) => source.Keys.Single(key => key != "name") switch
    {
        "emptyDir" => [],
        "secret" => Secret(source["secret"]["secretName"].Text),
        "configMap" => ConfigMap(source["configMap"]["name"].Text),
        "downwardAPI" => source["downwardAPI"]["items"].Items.ToDictionary(item => item["path"].Text, FieldOf),
        "projected" => source["projected"]["sources"].Items.SelectMany(FilesOf).ToDictionary(),
        var kind => throw new NotSupportedException(kind),
    };
}
