using Akka.Actor;
using Akka.Configuration;
using Akka.Serialization;
using Akka.Zab.Client;
using Akka.Zab.Protocol;
using Akka.Zab.Tree;
using BenchmarkDotNet.Attributes;

namespace Akka.Zab.Benchmarks.Parts;

/// <summary>Serializes and deserializes a message as Akka.Remote does, and prints its size.</summary>
[MemoryDiagnoser]
public class MessageBenchmarks
{
    private const long Link = 0x1234_5678_9ABC;

    private ActorSystem system = null!;
    private Serializer serializer = null!;
    private object message = null!;
    private string manifest = "";
    private byte[] bytes = [];

    [Params("Propose", "Ack", "Commit", "PeerPing", "Requests", "Replies")]
    public string Message { get; set; } = "";

    [GlobalSetup]
    public void Start()
    {
        system = ActorSystem.Create("messages", ZabSettings.Reference.WithFallback(ConfigurationFactory.FromResource(
            "Akka.Zab.Client.reference.conf", typeof(ZabMessageSerializer).Assembly)));
        message = Message switch
        {
            "Propose" => new Propose(Link, 77, Zxid.Of(3, 1000), Zxid.Of(3, 1001), new byte[300], Zxid.Of(3, 999)),
            "Ack" => new Ack(Link, 77, Zxid.Of(3, 1000)),
            "Commit" => new Commit(Link, 77, Zxid.Of(3, 1000)),
            "PeerPing" => new PeerPing(Link, 77, 20),
            "Requests" => new ClientRequests(
                [.. Enumerable.Range(0, 10).Select(i => new NumberedRequest(i, new GetData("/services/orders/instance-17")))]),
            _ => new ClientOutputs([.. Enumerable.Range(0, 10).Select(i => new ClientOutput(i, 5, new DataReply(new byte[128], default)))]),
        };
        serializer = system.Serialization.FindSerializerFor(message);
        manifest = Akka.Serialization.Serialization.ManifestFor(serializer, message);
        bytes = serializer.ToBinary(message);
        Console.WriteLine($"// {Message}: {bytes.Length} bytes, and a manifest of {manifest.Length}");
    }

    [GlobalCleanup]
    public Task Stop() => system.Terminate();

    [Benchmark]
    public byte[] Write() => serializer.ToBinary(message);

    [Benchmark]
    public object Read() => system.Serialization.Deserialize(bytes, serializer.Identifier, manifest);
}
