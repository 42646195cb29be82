using System.Diagnostics;
using System.Net;

namespace Akka.Zab.Nemesis;

/// <summary>
/// A network of its own for each server, and one in the middle, that of this process, through which all of them speak.
/// What the middle does not pass on is lost without a word, as behind a broken switch.
/// </summary>
internal sealed class Network
{
    readonly Dictionary<int, Process> _networks = [];
    readonly HashSet<(int From, int To)> _cuts = [];

    /// <summary>Makes the network of this process the middle.</summary>
    public Network(IEnumerable<int> servers)
    {
        new Command("ip", "link", "set", "lo", "up").Run();
        File.WriteAllText("/proc/sys/net/ipv4/ip_forward", "1");
        foreach (var server in servers)
        {
            // A network lives as long as a process is in it.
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

    /// <summary>Where a server is.</summary>
    public static IPAddress AddressOf(int server) => new([10, 77, (byte)server, 2]);

    /// <summary>Where a server finds what is in the middle.</summary>
    public static IPAddress MiddleOf(int server) => new([10, 77, (byte)server, 1]);

    /// <summary>What stands before a command that is to run in a server's network.</summary>
    public string[] In(int server) => ["nsenter", $"--net={Of(_networks[server])}"];

    /// <summary>From now on nothing that one server says reaches the other.</summary>
    public void Cut(int from, int to)
    {
        lock (_cuts)
            if (_cuts.Add((from, to)))
                new Command(["ip", "rule", "add", .. Rule(from, to)]).Run();
    }

    /// <summary>It does again.</summary>
    public void Join(int from, int to)
    {
        lock (_cuts)
            if (_cuts.Remove((from, to)))
                new Command(["ip", "rule", "del", .. Rule(from, to)]).Run();
    }

    static string Of(Process holder) => $"/proc/{holder.Id}/ns/net";

    static string[] Rule(int from, int to) => ["iif", $"to{from}", "to", $"{AddressOf(to)}", "blackhole"];
}
