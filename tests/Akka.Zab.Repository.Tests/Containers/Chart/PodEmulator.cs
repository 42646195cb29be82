using System.Diagnostics;
using System.Text;

namespace Akka.Zab.Repo.Tests.Containers.Chart;

/// <summary>
/// Stands in for the scheduler and the kubelet: runs each pod of a <see cref="ControlPlane"/> on a
/// <see cref="ContainerHost"/>, and reports its readiness. A container that exits is not restarted.
/// </summary>
internal sealed class PodEmulator : IAsyncDisposable
{
    private static readonly string[] Kinds = ["pods", "secrets", "configmaps", "persistentvolumeclaims", "services"];

    private readonly ControlPlane _cluster;
    private readonly ContainerHost _host;
    private readonly PeriodicTimer _timer = new(TimeSpan.FromSeconds(1));
    private readonly Dictionary<string, (ContainerSpec Container, Process Process)> _started = [];
    private readonly HashSet<string> _terminated = [];
    private readonly Dictionary<string, YamlValue[]> _objects = [];
    private readonly Task _running;

    public PodEmulator(ControlPlane cluster, ContainerHost host)
    {
        (_cluster, _host) = (cluster, host);
        _running = Task.Run(RunAsync);
    }

    /// <summary>The name of a pod that gets no node; null for none.</summary>
    public string? Unschedulable { get; set; }

    public async ValueTask DisposeAsync()
    {
        _timer.Dispose();
        await _running;
    }

    private static string NamespaceOf(YamlValue item) => item["metadata"]["namespace"].Text;

    private static string UidOf(YamlValue item) => item["metadata"]["uid"].Text;

    private static string PathOf(YamlValue pod) => $"namespaces/{NamespaceOf(pod)}/pods/{pod.Name}";

    private static bool IsDeleted(YamlValue item) => item["metadata"].Keys.Contains("deletionTimestamp");

    private async Task RunAsync()
    {
        while (await _timer.WaitForNextTickAsync())
        {
            foreach (var kind in Kinds)
            {
                var list = await _cluster.CallAsync("GET", $"{kind}?pretty=false&labelSelector=owner!=helm");
                _objects[kind] = [.. YamlValue.Parse(list).Single()["items"].Items];
            }
            foreach (var pod in _objects["pods"]) await (IsDeleted(pod) ? StopAsync(pod) : KeepAsync(pod));
        }
    }

    private async Task KeepAsync(YamlValue pod)
    {
        // The API server deletes an unscheduled pod at once, so it must not run yet.
        if (pod["spec"]["nodeName"].Text is "")
        {
            if (pod.Name == Unschedulable) return;
            var binding = $$"""{ "metadata": { "name": "{{pod.Name}}" }, "target": { "name": "node" } }""";
            if (TryPrepare(pod) is not null) await _cluster.CallAsync("POST", $"{PathOf(pod)}/binding", binding);
            return;
        }
        if (TryPrepare(pod) is { } prepared && !_started.ContainsKey(UidOf(pod))) Start(pod, prepared);
        if (!_started.TryGetValue(UidOf(pod), out var started)) return;
        var isReady = PodSetup.UrlOf(pod["spec"]["containers"].Items.Single(), "readinessProbe") is not { } url
            || (await _host.Get(started.Container, url, "--max-time", "5").RunAsync()).ExitCode == 0;
        if (pod["status"]["conditions"].Items.Any(one => one["reason"].Text == $"Probe{isReady}")) return;
        await _cluster.CallAsync("PATCH", $"{PathOf(pod)}/status", $$"""
            { "status": { "phase": "Running", "conditions": [
              { "type": "Ready", "status": "{{isReady}}", "reason": "Probe{{isReady}}" } ] } }
            """);
    }

    private void Start(YamlValue pod, ContainerSpec container)
    {
        var services =
            from service in Beside(pod, "services")
            where service["spec"]["selector"]["app"].Text == pod["metadata"]["labels"]["app"].Text
            select $"{service.Name}.{NamespaceOf(pod)}.svc";
        _host.AddNetwork(container.Name, [.. services, $"{pod.Name}.{pod["spec"]["subdomain"].Text}"]);
        _started[UidOf(pod)] = (container, _host.Start(container));
        var words = _host.Exec(container, "env").Line.Select(static word => $"'{word.Replace("'", @"'\''")}'");
        _cluster.Files.Write($"exec/{NamespaceOf(pod)}/{pod.Name}", $"exec {string.Join(' ', words)} \"$@\"");
    }

    private async Task StopAsync(YamlValue pod)
    {
        if (!_started.TryGetValue(UidOf(pod), out var started) || started.Process.HasExited)
        {
            var options = $$"""{ "gracePeriodSeconds": 0, "preconditions": { "uid": "{{UidOf(pod)}}" } }""";
            await _cluster.CallAsync("DELETE", PathOf(pod), options);
        }
        else if (_terminated.Add(UidOf(pod)))
        {
            File.Delete(_cluster.Files.PathOf($"exec/{NamespaceOf(pod)}/{pod.Name}"));
            await ContainerHost.TerminateAsync(started.Process);
        }
        else if (DateTimeOffset.Parse(pod["metadata"]["deletionTimestamp"].Text) < DateTimeOffset.UtcNow)
        {
            started.Process.StandardInput.Close();
        }
    }

    /// <summary>Returns null while an object that the pod needs is missing.</summary>
    private ContainerSpec? TryPrepare(YamlValue pod)
    {
        var setup = new PodSetup(pod, _cluster.Files.PathOf($"pods/{UidOf(pod)}"))
        {
            Secret = name => Find("secrets", name)["data"].Entries.ToDictionary(
                static one => one.Key, static one => Encoding.UTF8.GetString(Convert.FromBase64String(one.Value))),
            ConfigMap = name => Find("configmaps", name)["data"].Entries,
            Claim = volume =>
                _cluster.Files.PathOf($"claims/{UidOf(Find("persistentvolumeclaims", $"{volume}-{pod.Name}"))}"),
        };
        try
        {
            return setup.Prepare($"{pod.Name}.{pod["spec"]["subdomain"].Text}.{NamespaceOf(pod)}.svc");
        }
        catch (KeyNotFoundException)
        {
            return null;
        }

        YamlValue Find(string kind, string name) => Beside(pod, kind).ToDictionary(static item => item.Name)[name];
    }

    private IEnumerable<YamlValue> Beside(YamlValue pod, string kind) =>
        _objects[kind].Where(item => NamespaceOf(item) == NamespaceOf(pod) && !IsDeleted(item));
}
