using Akka.Configuration;
using Microsoft.Diagnostics.NETCore.Client;

namespace Akka.Zab.Benchmarks.Ensembles;

/// <summary>
/// This product, as <c>zab server</c> runs it, with its defaults, or with the settings in the variable ZAB_SETTINGS.
/// </summary>
/// <param name="folder">Where the servers keep their data.</param>
/// <param name="otherBuild">The <c>zab.dll</c> of a build to compare with; null for the current one.</param>
/// <param name="shift">Added to every port, so that two ensembles can run at once.</param>
internal sealed class ZabEnsemble(string folder, string? otherBuild = null, int shift = 0)
    : Ensemble(otherBuild is null ? "Akka.Zab" : OtherBuild, folder, firstPort: 2181 + shift)
{
    /// <summary>The name of that build in the results.</summary>
    public const string OtherBuild = "other build";

    private const int FirstRemotePort = 4051;

    private static readonly string Settings = Environment.GetEnvironmentVariable("ZAB_SETTINGS") ?? "";

    private static readonly string Protocol =
        ConfigurationFactory.ParseString(Settings).GetBoolean("akka.remote.dot-netty.tcp.enable-ssl") ? "akka.ssl.tcp" : "akka.tcp";

    /// <summary>The <c>zab.dll</c> that ZAB_PROGRAM names, or else the one that was built with this program.</summary>
    public static string Measured => Environment.GetEnvironmentVariable("ZAB_PROGRAM") is { Length: > 0 } program
        ? program
        : Repository.Built("src/Akka.Zab.Server", "zab.dll");

    /// <summary>HOCON that overrides all other settings.</summary>
    public string MoreSettings { get; init; } = "";

    /// <summary>
    /// Forces a full GC by starting a heap-collection trace session, as dotnet-gcdump does, then reads the heap size.
    /// </summary>
    public override async Task<long> LiveHeapAsync(int id)
    {
        const long heapCollect = 0x800000;
        const long gc = 0x1;
        var client = new DiagnosticsClient(ProcessOf(id));
        var before = await Mntr.ReadAsync(Port(id), "zk_gc_collections_gen2");
        using var session = await client.StartEventPipeSessionAsync(
            new EventPipeProvider("Microsoft-Windows-DotNETRuntime", System.Diagnostics.Tracing.EventLevel.Informational, heapCollect | gc),
            requestRundown: false,
            circularBufferMB: 16,
            CancellationToken.None);
        var drain = session.EventStream.CopyToAsync(Stream.Null);
        while (await Mntr.ReadAsync(Port(id), "zk_gc_collections_gen2") == before)
            await Task.Delay(50);
        await session.StopAsync(CancellationToken.None);
        await drain;
        return await Mntr.ReadAsync(Port(id), "zk_gc_heap_bytes");
    }

    public override Command GetCommand(string path) =>
        ZabProcess.CommandFor(["get", "--servers", Hosts, path], ZabProgram);

    public string AkkaAddress(int id) => $"{Protocol}://zab@{Address(id)}:{AdvertisedPort(id)}";

    public string Log(int id) => Path.Combine(Folder(id), "server.log");

    protected override string ZabProgram => otherBuild ?? base.ZabProgram;

    protected override void Configure(int id)
    {
        if (Setup is { } setup)
        {
            File.WriteAllLines(Config(id), [File.ReadAllText(setup.ServerFile(id, "zab.conf")), Settings]);
            return;
        }

        var members = string.Concat(Shape.Ids.Select(member =>
            $$"""
            { id = {{member}}, address = "{{AkkaAddress(member)}}", client = "{{Host(member)}}" }

            """));
        File.WriteAllText(Config(id),
            $$"""
            akka.zab {
              server-id = {{id}}
              require-secret = off # as in the ZooKeeper that it is compared with
              members = [
            {{members}}]
              client-port { host = "{{Address(id)}}", port = {{Port(id)}} }
            }
            akka.remote.dot-netty.tcp {
              hostname = "{{Address(id)}}", port = {{PeerPort(id)}}, public-port = {{AdvertisedPort(id)}}
            }
            {{Settings}}
            {{MoreSettings}}
            """);
    }

    protected override Command Program(int id) => ZabProcess
        .CommandFor(
            ["server", "--config", Config(id), "--data", Folder(id), "--log", Log(id)],
            ZabProgram);

    protected override int PeerPort(int id) => FirstRemotePort + Offset + shift + id - 1;

    private string Config(int id) => Path.Combine(Folder(id), "zab.conf");
}
