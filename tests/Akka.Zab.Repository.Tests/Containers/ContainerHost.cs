using System.Collections.Concurrent;
using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Akka.Zab.Repo.Tests.Containers;

/// <summary>
/// Runs an unpacked image in Linux namespaces, on a network that reaches nothing else. The root is read-only, and this
/// machine's libraries and .NET stand in for those of the base image. Needs root.
/// </summary>
internal sealed class ContainerHost : IAsyncDisposable
{
    // Arguments: the root, the host name, pairs of a source and its mount point, "--", and the command.
    private const string Enter = """
        root=$1; hostname "$2"; shift 2
        mount --bind "$root" "$root"
        while [ "$1" != -- ]; do
          if [ -d "$1" ]; then mkdir -p "$root$2"; else mkdir -p "$root${2%/*}"; touch "$root$2"; fi
          mount --rbind "$1" "$root$2"; shift 2
        done
        mount -t proc proc "$root/proc"
        mount -o remount,bind,ro "$root"
        shift; exec "$@"
        """;

    private static readonly string _dotNet = Path.GetFullPath($"{RuntimeEnvironment.GetRuntimeDirectory()}../../..");

    private readonly FolderOfFiles _files = new();
    private readonly Process _bridge = CreateNamespace();
    private readonly ConcurrentDictionary<string, (Process Holder, string Address)> _networks = [];
    private readonly List<Process> _running = [];
    private readonly UnpackedImage _image;
    private readonly string _prefix, _mask;
    private readonly Dictionary<string, string> _mounts;

    public ContainerHost(UnpackedImage image, IEnumerable<string> names, bool isIPv6)
    {
        _image = image;
        (_prefix, _mask, ServiceRange) =
            isIPv6 ? ("fd00:7::", "/64 nodad", "fd00:8::/112") : ("10.77.0.", "/24", "10.78.0.0/24");
        Configure(_bridge, $"ip link set lo up; ip link add br0 up type bridge; ip addr add {Address}{_mask} dev br0");
        _mounts = new[] { "/usr", "/lib", "/lib64", "/dev", _dotNet }.Where(Path.Exists).ToDictionary(path => path);
        _mounts["/etc/nsswitch.conf"] = _files.Write("nsswitch.conf", "hosts: files\n");
        _mounts["/etc/host.conf"] = _files.Write("host.conf", "multi on\n");
        _mounts["/etc/hosts"] = _files.Write("hosts", "");
        foreach (var name in names) AddNetwork(name);
    }

    /// <summary>The address of the bridge between the containers.</summary>
    public string Address => $"{_prefix}1";

    /// <summary>An unused range of the same address family, for Kubernetes' services.</summary>
    public string ServiceRange { get; }

    /// <summary>The wrapper that runs a command on that bridge.</summary>
    public string[] OnBridge => In(_bridge);

    public string Logs => string.Concat(
        Directory.GetFiles(_files.Folder, "*.log").Order().Select(log => $"\n{log}:\n{File.ReadAllText(log)}"));

    /// <summary>Gives a container an address, unless it has one. Several containers can share an alias.</summary>
    public string AddNetwork(string name, params IEnumerable<string> aliases)
    {
        lock (_networks)
        {
            if (_networks.TryGetValue(name, out var known)) return known.Address;
            var number = _networks.Count + 2;
            var (holder, address) = _networks[name] = (CreateNamespace(), $"{_prefix}{number}");
            Configure(_bridge, $"ip link add v{number} up master br0 type veth peer name eth0 netns {holder.Id}");
            Configure(holder, $"ip link set lo up; ip addr add {address}{_mask} dev eth0; ip link set eth0 up");
            File.AppendAllText(_mounts["/etc/hosts"], $"{address} {name} {string.Join(' ', aliases)}\n");
            return address;
        }
    }

    public Process Start(ContainerSpec container)
    {
        var log = _files.PathOf($"{container.Name}-{_running.Count:D2}.log");
        _running.Add(CommandFor(container).UntilInputEnds(log).Start());
        return _running[^1];
    }

    /// <summary>Sends SIGTERM to the first process in a container that <see cref="Start"/> has returned.</summary>
    public static Task TerminateAsync(Process started) =>
        new Command("sh", "-c", $"kill $(pgrep -P $(pgrep -P {started.Id} -x unshare))").RunAsync();

    /// <summary>Runs a container to its end.</summary>
    public Task<(int ExitCode, string Output)> RunAsync(ContainerSpec container) =>
        CommandFor(container).RunAsync(Hang.Limit);

    /// <summary>Returns a command with a container's user, network, variables and volumes.</summary>
    public Command Exec(ContainerSpec container, params string[] line) =>
        CommandFor(container with { EntryPoint = line, Arguments = [] });

    /// <summary>Returns a request to a container's address from outside it, as the kubelet sends.</summary>
    public Command Get(ContainerSpec container, UriBuilder url, params string[] options)
    {
        url.Host = _networks[container.Name].Address;
        return new([.. In(_bridge), "curl", "-fsSgk", "--noproxy", "*", .. options, $"{url}"]);
    }

    /// <summary>Repeats a probe until it succeeds, or fails with the containers' logs.</summary>
    public async Task WaitForAsync(Command probe)
    {
        var waited = Stopwatch.StartNew();
        while (await probe.RunAsync(Hang.Limit) is (not 0, var output))
        {
            if (waited.Elapsed > Hang.Limit || _running.Exists(process => process.HasExited))
                Assert.Fail(output + Logs);
            await Task.Delay(500);
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var process in _running.Concat(_networks.Values.Select(network => network.Holder)).Append(_bridge))
        {
            process.StandardInput.Close();
            await process.WaitForExitAsync();
            process.Dispose();
        }
        _files.Dispose();
    }

    private Command CommandFor(ContainerSpec container)
    {
        var user = container.User is "" ? _image.User : container.User;
        return new(
        [
            .. In(_networks[container.Name].Holder), "unshare", "--mount", "--uts", "--pid", "--kill-child",
            "sh", "-ec", Enter, "-", _image.Root, container.Name.Split('.')[0],
            .. _mounts.Concat(container.Mounts).SelectMany(mount => new[] { mount.Value, mount.Key }), "--",
            "unshare", $"--root={_image.Root}", $"--wd={_image.WorkingFolder}",
            "setpriv", $"--reuid={user}", $"--regid={user}", "--clear-groups", "--no-new-privs", "--pdeathsig=keep",
            "env", "-i", .. _image.Variables, $"PATH={_dotNet}:/usr/bin", $"DOTNET_ROOT={_dotNet}", "HOME=/home/app",
            .. container.Variables.Select(variable => $"{variable.Key}={variable.Value}"),
            .. container.EntryPoint is [] ? _image.EntryPoint : container.EntryPoint,
            .. container is { EntryPoint: [], Arguments: [] } ? _image.Arguments : container.Arguments,
        ]);
    }

    /// <summary>Starts a process that holds a new network namespace until its input ends.</summary>
    private static Process CreateNamespace()
    {
        var holder = new Command("unshare", "--net", "sh", "-c", "echo created; exec cat").Start();
        if (holder.StandardOutput.ReadLine() is null) Assert.Fail(holder.StandardError.ReadToEnd());
        return holder;
    }

    private static void Configure(Process holder, string script) =>
        new Command([.. In(holder), "sh", "-ec", script]).Run();

    private static string[] In(Process holder) => ["nsenter", $"--net=/proc/{holder.Id}/ns/net"];
}
