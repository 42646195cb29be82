using System.Diagnostics;
using System.Net;

namespace Akka.Zab.Testing;

/// <summary>
/// Gives each server a network namespace and routes between them in the namespace of this process. A cut link drops packets
/// silently, as a broken switch does.
/// </summary>
/// <remarks>The process must run under <see cref="Namespaces"/>, or it would change the machine's network.</remarks>
public sealed class ServerNetwork
{
    private readonly Dictionary<int, Process> _networks = [];
    private readonly HashSet<(int From, int To)> _cuts = [];
    private readonly HashSet<int> _firewalls = [];

    /// <summary>Creates the namespaces and makes this process the router.</summary>
    public ServerNetwork(IEnumerable<int> servers)
    {
        new Command("ip", "link", "set", "lo", "up").Run();
        File.WriteAllText("/proc/sys/net/ipv4/ip_forward", "1");
        foreach (var server in servers)
        {
            // A namespace exists as long as a process is in it.
            var holder = _networks[server] = new Command("unshare", "--net", "sh", "-c", "echo made; exec cat").Start();
            holder.StandardOutput.ReadLine();
            new Command(
                "ip", "link", "add", $"to{server}", "type", "veth", "peer", "name", "zab0", "netns", $"{holder.Id}").Run();
            new Command("ip", "addr", "add", $"10.77.{server}.1/30", "dev", $"to{server}").Run();
            new Command("ip", "link", "set", $"to{server}", "up").Run();
            new Command([.. In(server), "ip", "addr", "add", $"{AddressOf(server)}/30", "dev", "zab0"]).Run();
            new Command([.. In(server), "ip", "link", "set", "lo", "up"]).Run();
            new Command([.. In(server), "ip", "link", "set", "zab0", "up"]).Run();
            new Command([.. In(server), "ip", "route", "add", "default", "via", $"10.77.{server}.1"]).Run();
        }
    }

    /// <summary>
    /// The wrapper that gives a command its own network, mount and process namespaces. Everything that the command
    /// creates disappears when it exits, even after a crash.
    /// </summary>
    public static IReadOnlyList<string> Namespaces { get; } =
        ["unshare", "--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc"];

    /// <summary>Exits this process when its input ends, so that its namespaces cannot outlive its parent.</summary>
    public static void ExitWhenInputEnds() => new Thread(() =>
    {
        Console.OpenStandardInput().CopyTo(Stream.Null);
        Environment.Exit(2);
    })
    { IsBackground = true }.Start();

    /// <summary>A server's address.</summary>
    public static IPAddress AddressOf(int server) => new([10, 77, (byte)server, 2]);

    /// <summary>The router's address, as a server sees it.</summary>
    public static IPAddress RouterOf(int server) => new([10, 77, (byte)server, 1]);

    /// <summary>The wrapper that runs a command in a server's namespace.</summary>
    public string[] In(int server) => ["nsenter", $"--net={Of(_networks[server])}"];

    /// <summary>Drops all packets from one server to another.</summary>
    public void Cut(int from, int to)
    {
        lock (_cuts)
            if (_cuts.Add((from, to)))
                new Command(["ip", "rule", "add", .. Rule(from, to)]).Run();
    }

    /// <summary>Undoes <see cref="Cut"/>.</summary>
    public void Heal(int from, int to)
    {
        lock (_cuts)
            if (_cuts.Remove((from, to)))
                new Command(["ip", "rule", "del", .. Rule(from, to)]).Run();
    }

    /// <summary>Drops the packets that a server sends to the other servers, those that it receives, or both.</summary>
    public Task IsolateAsync(int server, bool outgoing = true, bool incoming = true)
    {
        var others = _networks.Keys.Where(other => other != server).ToArray();
        (int, int)[] ways =
        [
            .. others.Where(_ => outgoing).Select(other => (server, other)),
            .. others.Where(_ => incoming).Select(other => (other, server)),
        ];
        lock (_cuts) return ChangeAsync("add", [.. ways.Where(_cuts.Add)]);
    }

    /// <summary>Resets all TCP connections to and from a server, as if no process ran there. Needs nftables.</summary>
    public void Reject(int server)
    {
        const string Rule = "tcp flags & rst == 0 reject with tcp reset";
        lock (_cuts)
        {
            if (!_firewalls.Add(server)) return;
            Nft(server, $$"""
                table inet firewall {
                  chain received { type filter hook input priority 0; iifname zab0 {{Rule}}; }
                  chain sent { type filter hook output priority 0; oifname zab0 {{Rule}}; }
                }
                """);
        }
    }

    /// <summary>Undoes <see cref="Reject"/>.</summary>
    public void Accept(int server)
    {
        lock (_cuts)
            if (_firewalls.Remove(server))
                Nft(server, "delete table inet firewall");
    }

    /// <summary>Undoes all cuts and rejections.</summary>
    public Task HealAllAsync()
    {
        foreach (var server in _networks.Keys) Accept(server);
        lock (_cuts) return ChangeAsync("del", [.. _cuts.ToArray().Where(_cuts.Remove)]);
    }

    /// <summary>Changes all rules with one process, so that they apply at almost the same moment.</summary>
    private static async Task ChangeAsync(string verb, (int From, int To)[] ways)
    {
        var rules = string.Concat(ways.Select(way => $"rule {verb} {string.Join(' ', Rule(way.From, way.To))}\n"));
        var (exitCode, output) = await new Command("ip", "-batch", "-").RunAsync(input: rules);
        if (exitCode != 0) throw new InvalidOperationException($"'ip -batch' failed on:\n{rules}{output}");
    }

    private void Nft(int server, string script) => new Command([.. In(server), "nft", script]).Run();

    private static string Of(Process holder) => $"/proc/{holder.Id}/ns/net";

    private static string[] Rule(int from, int to) => ["iif", $"to{from}", "to", $"{AddressOf(to)}", "blackhole"];
}
