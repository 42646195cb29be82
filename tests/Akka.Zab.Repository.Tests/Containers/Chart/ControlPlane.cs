using System.Diagnostics;
using System.Security.Cryptography;

namespace Akka.Zab.Repo.Tests.Containers.Chart;

/// <summary>
/// Kubernetes' API server and the controllers that a StatefulSet needs, in the network namespace of a
/// <see cref="ContainerHost"/>. Every namespace enforces the Pod Security level <c>restricted</c>.
/// </summary>
internal sealed class ControlPlane(ContainerHost host) : IAsyncDisposable
{
    private const string Url = "https://127.0.0.1:6443";

    private const string Admission = """
        apiVersion: apiserver.config.k8s.io/v1
        kind: AdmissionConfiguration
        plugins:
          - name: PodSecurity
            configuration:
              apiVersion: pod-security.admission.config.k8s.io/v1
              kind: PodSecurityConfiguration
              defaults: { enforce: restricted, warn: restricted }
        """;

    // There is no kubelet, so "exec" runs the script that PodEmulator has written for the pod.
    private const string Kubectl = """
        #!/bin/bash
        PATH=${PATH#*:}
        [[ " $* " == *" exec "* ]] || exec kubectl "$@"
        namespace=default
        until [[ $1 == -- ]]; do
          case $1 in -n) namespace=$2; shift ;; exec | -i) ;; *) pod=${1#pod/} ;; esac
          shift || exit
        done
        exec sh "$HOME/exec/$namespace/$pod" "${@:2}"
        """;

    private readonly string _token = Guid.NewGuid().ToString();
    private readonly List<Process> _processes = [];

    /// <summary>The home and working folder of all commands. It has a link to <c>hocon</c>.</summary>
    public FolderOfFiles Files { get; } = new();

    public async Task StartAsync()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        Files.Write("accounts.key", key.ExportECPrivateKeyPem());
        Files.Write("tokens.csv", $"{_token},admin,admin,system:masters");
        Files.Write("admission.yaml", Admission);
        Files.Write("kubeconfig", $$"""
            clusters: [{ name: test, cluster: { server: "{{Url}}", insecure-skip-tls-verify: true } }]
            users: [{ name: test, user: { token: {{_token}} } }]
            contexts: [{ name: test, context: { cluster: test, user: test } }]
            current-context: test
            """);
        new Command("chmod", "700", Files.Write("bin/kubectl", Kubectl), Files.PathOf("kubeconfig")).Run();
        Directory.CreateSymbolicLink(Files.PathOf("hocon"), Repository.Hocon);
        Start("etcd", "--data-dir etcd");
        Start(
            "kube-apiserver",
            $"--etcd-servers http://127.0.0.1:2379 --bind-address 127.0.0.1 --advertise-address {host.Address} "
            + "--cert-dir certificates --token-auth-file tokens.csv --admission-control-config-file admission.yaml "
            + $"--service-cluster-ip-range {host.ServiceRange} --service-account-issuer {Url} "
            + "--service-account-key-file accounts.key --service-account-signing-key-file accounts.key");
        await UntilAsync("kubectl get --raw /readyz");
        Start(
            "kube-controller-manager",
            "--kubeconfig kubeconfig --leader-elect=false --secure-port 0 "
            + "--controllers statefulset,garbagecollector,serviceaccount,pvc-protection,disruption");
        await UntilAsync("kubectl get serviceaccount default");
    }

    /// <summary>Returns a bash script that sees only this cluster, and none of this process's variables.</summary>
    public Command Shell(string script) => new(
    [
        .. host.OnBridge, "env", "-i", $"HOME={Files.Folder}", $"KUBECONFIG={Files.PathOf("kubeconfig")}",
        $"PATH={Files.PathOf("bin")}:{Environment.GetEnvironmentVariable("PATH")}",
        "bash", "--norc", "-o", "pipefail", "-ec", script,
    ])
    { Folder = Files.Folder };

    /// <summary>Runs a script that must succeed, and returns what it prints.</summary>
    public async Task<string> RunAsync(string script)
    {
        var (exitCode, output) = await Shell(script).RunAsync(TimeSpan.FromMinutes(10));
        if (exitCode != 0) Assert.Fail($"{script}\n{output}{host.Logs}");
        return output;
    }

    /// <summary>Runs a script that must fail with this text.</summary>
    public async Task RefusesAsync(string script, string text)
    {
        var (exitCode, output) = await Shell(script).RunAsync(TimeSpan.FromMinutes(10));
        Assert.True(exitCode != 0 && output.Contains(text), $"{script}\n{output}");
    }

    /// <summary>Repeats a script until it succeeds.</summary>
    public async Task UntilAsync(string script)
    {
        var limit = TimeSpan.FromMinutes(3);
        if (!await Poll.HoldsAsync(async () => (await Shell(script).RunAsync(limit)).ExitCode == 0, limit, 1_000))
            await RunAsync(script);
    }

    /// <summary>Sends a request to the core API. The emulator's polling would be too costly with kubectl.</summary>
    public Task<string> CallAsync(string method, string path, string body = "") => new Command(
    [
        .. host.OnBridge, "curl", "-sSk", "--noproxy", "*", "--oauth2-bearer", _token, "-X", method, "-d", body,
        "-H", $"Content-Type: application/{(method == "PATCH" ? "merge-patch+" : "")}json", $"{Url}/api/v1/{path}",
    ]).OutputAsync();

    public async ValueTask DisposeAsync()
    {
        foreach (var process in _processes)
        {
            process.StandardInput.Close();
            await process.WaitForExitAsync();
            process.Dispose();
        }
        Files.Dispose();
    }

    private void Start(string program, string options) => _processes.Add(
        Shell($"exec {program} {options}").UntilInputEnds(Files.PathOf($"{program}.log")).Start());
}
