using Akka.Zab.Server.Tests.Settings;

namespace Akka.Zab.Server.Tests.Containers;

/// <summary><c>hocon/kubernetes.yaml</c>.</summary>
internal static class Manifest
{
    static readonly YamlValue[] _objects = [.. YamlValue.Read("kubernetes.yaml")];

    public static string Settings => Find("ConfigMap")["data"]["zab.conf"].Text;

    public static YamlValue Pod => Find("StatefulSet")["spec"]["template"]["spec"];

    public static YamlValue Container => Pod["containers"].Items.Single();

    /// <summary>Creates the secrets and volumes, as the manual and the kubelet do, and returns the pods.</summary>
    public static async Task<ContainerSpec[]> PrepareAsync(FolderOfFiles files)
    {
        await ManualSecrets.CreateAsync(files.Folder);
        var (name, set) = (Find("StatefulSet")["metadata"]["name"].Text, Find("StatefulSet")["spec"]);
        var variables = Container["env"].Items.ToDictionary(variable => variable["name"].Text, ValueOf);
        return [.. Enumerable.Range(0, int.Parse(set["replicas"].Text)).Select(index => Prepare($"{name}-{index}"))];

        ContainerSpec Prepare(string pod) => new(
            $"{pod}.{set["serviceName"].Text}",
            variables,
            Container["volumeMounts"].Items.ToDictionary(
                mount => mount["mountPath"].Text, mount => CreateVolume(files, pod, mount["name"].Text)))
        {
            User = Pod["securityContext"]["runAsUser"].Text,
            EntryPoint = Container["command"].Texts,
            Arguments = Container["args"].Texts,
        };

        string ValueOf(YamlValue variable) => variable["valueFrom"]["secretKeyRef"] is var secret && secret.Keys.Any()
            ? File.ReadAllText(Path.Combine(files.Folder, secret["name"].Text, secret["key"].Text))
            : variable["value"].Text;
    }

    static string CreateVolume(FolderOfFiles files, string pod, string name)
    {
        var volume = Pod["volumes"].Items.SingleOrDefault(volume => volume["name"].Text == name);
        var (folder, mode) = ($"{name}-{pod}", "g=rwX");
        if (volume is null)
        {
            Assert.Contains(
                Find("StatefulSet")["spec"]["volumeClaimTemplates"].Items,
                claim => claim["metadata"]["name"].Text == name);
            Directory.CreateDirectory(Path.Combine(files.Folder, folder, "lost+found"));
        }
        else if (volume.Keys.Contains("secret")) (folder, mode) = (volume["secret"]["secretName"].Text, "g=rX");
        else if (volume.Keys.Contains("configMap")) files.Write($"{folder}/zab.conf", Settings);

        var path = Directory.CreateDirectory(Path.Combine(files.Folder, folder)).FullName;
        new Command("chgrp", "-R", Pod["securityContext"]["fsGroup"].Text, path).Run();
        new Command("chmod", "-R", mode, path).Run();
        return path;
    }

    static YamlValue Find(string kind) => _objects.Single(item => item["kind"].Text == kind);
}
