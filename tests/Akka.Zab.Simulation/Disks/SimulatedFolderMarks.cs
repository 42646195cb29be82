using Akka.Zab.History;

namespace Akka.Zab.Simulation.Disks;

/// <summary>The marks in a server's data folder, which stay when its database goes back.</summary>
internal sealed class SimulatedFolderMarks : IFolderMarks
{
    public int LoneEpoch { get; set; }

    public RecoveryCommand? Command { get; set; }
}
