using System.Net;
using System.Net.Sockets;
using System.Text;
using static Akka.Zab.Testing.HandwrittenFiles;

namespace Akka.Zab.Migration.Tests;

/// <summary>A ZooKeeper leader on loopback that sends given packets, for situations that a real one produces only by chance.</summary>
internal sealed class ScriptedLeader : IDisposable
{
    private readonly TcpListener _quorum = new(IPAddress.Loopback, FreePorts.One());
    private readonly TcpListener _election = new(IPAddress.Loopback, FreePorts.One());
    private Socket? _learner;

    public ScriptedLeader()
    {
        _quorum.Start();
        _election.Start();
    }

    public static object[] UpToDate => Packet(12, -1);

    public DnsEndPoint QuorumPort => new("127.0.0.1", ((IPEndPoint)_quorum.LocalEndpoint).Port);

    /// <summary>The value of its line in a configuration.</summary>
    public string Address => $"{_quorum.LocalEndpoint}:{((IPEndPoint)_election.LocalEndpoint).Port}:participant";

    public static long At(int epoch, int counter) => ((long)epoch << 32) + counter;

    public static object[] Packet(int type, long zxid, object? data = null) => [type, zxid, data ?? -1, -1];

    public static object[] LeaderInfo(int epoch) => Packet(17, At(epoch, 0), Encode([0x10000]));

    /// <summary>A snapshot with session 7, the root and these znodes.</summary>
    public static object[] Snap(long zxid, params object[][] znodes) =>
        [Packet(15, zxid), 1, 7L, 30_000, 0, Znode(""), znodes, "/", "BenWasHere"];

    public static object[] NewLeader(int epoch, string? configuration = null) => Packet(10, At(epoch, 0), configuration);

    public static object[] Ping(long zxid) => Packet(5, zxid);

    public static object[] Inform(object[] record) => Packet(8, (long)record[2], Encode(record));

    /// <summary>The record that creates /nEPOCH-COUNTER.</summary>
    public static object[] Create(int epoch, int counter) =>
        Record(At(epoch, counter), 1, $"/n{epoch}-{counter}", "", OpenAcl, false, (10 * epoch) + counter);

    /// <summary>Sends the packets to the next learner that connects.</summary>
    public async Task ServeAsync(params object[][] packets)
    {
        _learner?.Dispose();
        _learner = await _quorum.AcceptSocketAsync().WaitAsync(Hang.Limit);
        await _learner.SendAsync(Encode(packets));
    }

    /// <summary>Answers the next connection with a text, and closes it.</summary>
    public async Task AnswerAsync(string text)
    {
        using var client = await _quorum.AcceptSocketAsync().WaitAsync(Hang.Limit);
        await client.ReceiveAsync(new byte[1024]);
        await client.SendAsync(Encoding.UTF8.GetBytes(text));
    }

    /// <summary>Returns all that the learner has sent, once it has closed the connection.</summary>
    public async Task<byte[]> ReceivedAsync()
    {
        using var all = new MemoryStream();
        await new NetworkStream(_learner!).CopyToAsync(all);
        return all.ToArray();
    }

    public void Dispose()
    {
        _election.Dispose();
        _quorum.Dispose();
        _learner?.Dispose();
    }
}
