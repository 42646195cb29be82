using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Akka.Zab.Server.Tests.Disaster;

/// <summary>
/// Hosts below <c>example.com</c>, each with its own address, accounts and folders, on which the manual's commands run
/// unchanged. Scripts stand in for <c>ssh</c>, <c>scp</c>, <c>sudo</c> and <c>systemctl</c>.
/// </summary>
/// <remarks>The process must run under <see cref="ServerNetwork.Namespaces"/>, which also cleans up.</remarks>
internal sealed class ServiceHosts
{
    /// <summary>The operator's working folder, which all hosts see.</summary>
    public const string Folder = "/run/operator";

    // The service's account may be unable to reach the program and .NET where they are installed.
    private const string Prepare = """
        mount -t tmpfs -o mode=755 none /run
        cd /run; mkdir bin hosts operator program dotnet logs
        mount --bind "$1" program; mount --bind "$2" dotnet; mount --bind "$3" logs
        printf '127.0.0.1 localhost %s\n%s' "$(uname -n)" "$4" >names; mount --bind names /etc/hosts
        echo 'hosts: files' >lookup; mount --bind lookup /etc/nsswitch.conf
        """;

    private const string Boot = """
        mkdir -p /run/hosts/$1; cd /run/hosts/$1; echo $$ >pid
        cp -a /etc etc; mount --bind etc /etc; rm -rf /etc/zab; mkdir -p /etc/systemd/system
        sed -i '/^zab:/d' /etc/passwd /etc/group /etc/shadow /etc/gshadow
        mount -t tmpfs -o mode=755 none /var; mount -t tmpfs -o mode=755 none /mnt
        mkdir /var/lib /var/backups /mnt/backups; mkdir -m 1777 /var/tmp
        echo booted; exec cat
        """;

    private static readonly Dictionary<string, string> Programs = new()
    {
        ["zab"] = """exec /run/dotnet/dotnet /run/program/zab.dll "$@" """,
        ["ssh"] = """
            host=${1#*@}; shift
            export HOST=${host%%.*} TMPDIR=/var/tmp
            unset "${!ZAB_@}"
            exec nsenter --target "$(cat /run/hosts/$HOST/pid)" --net --mount bash -ec "cd /run/operator; $*"
            """,
        ["scp"] = """exec ssh "${3%%:*}" cp "$1" "$2" "${3#*:}" """,
        ["sudo"] = """
            [ "$1" = -u ] || exec "$@"
            HOME=/none exec setpriv --reuid "$2" --regid "$2" --clear-groups "${@:3}"
            """,
        ["systemctl"] = """
            cd /run/hosts/$HOST
            case $* in
              'enable --now --no-block zab')
                start=$(sed -n 's/^ExecStart=//p' /etc/systemd/system/zab.service)
                exec 9>running; flock -n 9
                sudo -u zab $start </dev/null >>/run/logs/$HOST.log 2>&1 &
                echo $! >service ;;
              'disable --now zab') flock -n running true || kill "$(cat service)"; flock running true ;;
              *) exit 1 ;;
            esac
            """,
    };

    // A namespace ends with its last process.
    private readonly List<Process> _holders = [];
    private readonly ServerNetwork _network;

    public ServiceHosts(string[] names, string logs)
    {
        _network = new ServerNetwork(Enumerable.Range(1, names.Length));
        var addresses = names.Select(static (name, i) => $"{ServerNetwork.AddressOf(i + 1)} {name}.example.com\n");
        new Command(
            "sh", "-ec", Prepare, "-", Path.GetDirectoryName(Path.GetFullPath(ZabProcess.Program))!,
            $"{RuntimeEnvironment.GetRuntimeDirectory()}../../..", logs, string.Concat(addresses)).Run();
        foreach (var (name, script) in Programs) File.WriteAllText($"/run/bin/{name}", $"#!/bin/bash -e\n{script}\n");
        new Command("chmod", "-R", "755", "/run/bin").Run();
        foreach (var (i, name) in names.Index())
        {
            var holder = new Command([.. _network.In(i + 1), "unshare", "-m", "sh", "-ec", Boot, "-", name]).Start();
            if (holder.StandardOutput.ReadLine() is null) Assert.Fail(holder.StandardError.ReadToEnd());
            _holders.Add(holder);
        }
    }

    /// <summary>Runs a script as root on a host, and returns its output.</summary>
    public Task<string> RunOnAsync(string host, string script) => RunAsync(new Command("/run/bin/ssh", host, script));

    /// <summary>Runs a script on the operator's machine, and returns its output.</summary>
    public Task<string> RunAsync(string script) => RunAsync(new Command("bash", "-ec", script));

    /// <summary>Kills the servers of these hosts at once.</summary>
    public Task KillAsync(IEnumerable<string> hosts) =>
        RunAsync($"kill -9 {string.Join(' ', hosts.Select(static host => $"$(cat /run/hosts/{host}/service)"))}");

    private async Task<string> RunAsync(Command command)
    {
        Assert.DoesNotContain(_holders, static holder => holder.HasExited);
        var (exitCode, output) = await (command with { Folder = Folder })
            .With("PATH", "/run/bin:/usr/sbin:/usr/bin:/sbin:/bin").RunAsync(Hang.Limit);
        await File.AppendAllTextAsync("/run/logs/operator.log", $"{DateTime.UtcNow:T} {command}\n{output}\n");
        Assert.True(exitCode == 0, $"{command}\n{output}");
        return output;
    }
}
