namespace Akka.Zab.Nemesis;

/// <summary>The size limits of the servers, in bytes.</summary>
/// <param name="Batch"><c>batch.max-bytes</c></param>
/// <param name="Frame">Akka.Remote's <c>maximum-frame-size</c></param>
/// <param name="Request"><c>client-port.max-request</c></param>
/// <param name="Reply"><c>client-port.max-reply</c></param>
/// <param name="Waiting">
/// <c>batch.max-waiting</c>, <c>client-port.max-outstanding-bytes</c>, <c>history-in-memory</c> and <c>max-behind</c>
/// </param>
internal sealed record Limits(int Batch, int Frame, int Request, int Reply, int Waiting)
{
    /// <summary>The default settings.</summary>
    public static Limits Default { get; } = new(256 << 10, 4 << 20, (1 << 20) - 1, 1 << 30, 64 << 20);

    /// <summary>Limits so low that most large requests are split, queued or refused.</summary>
    public static Limits Low { get; } = new(64 << 10, 32_000, 128 << 10, 96 << 10, 1 << 20);

    public string Hocon => this == Default ? "" : $$"""
        akka.remote.dot-netty.tcp.maximum-frame-size = {{Frame}}b
        akka.zab {
          batch { max-bytes = {{Batch}}b, max-waiting = {{Waiting}}b }
          history-in-memory = {{Waiting}}b
          max-behind = {{Waiting}}b
          client-port { max-request = {{Request}}b, max-reply = {{Reply}}b, max-outstanding-bytes = {{Waiting}}b }
        }
        """;
}
