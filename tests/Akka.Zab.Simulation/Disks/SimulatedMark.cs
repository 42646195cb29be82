using Akka.Zab.History;

namespace Akka.Zab.Simulation.Disks;

/// <summary>A server's high-water mark, which stays when its database goes back.</summary>
internal sealed class SimulatedMark : IHighWaterMark
{
    /// <summary>The current content. A server reads it before its first update.</summary>
    public MarkValue Initial { get; private set; } = new(0);

    public void Advance(long row) => Initial = new MarkValue(row);

    public void Reset(MarkValue value) => Initial = value;

    public void Dispose()
    {
    }
}
