namespace Akka.Zab.Benchmarks.Ensembles;

/// <summary>The number of servers, and their environment.</summary>
internal sealed record Shape(int Servers = 3)
{
    /// <summary>Whether the servers reach each other through a <see cref="DelayRelay"/>.</summary>
    public bool IsRelayed { get; init; }

    /// <summary>Whether the servers run with an <see cref="InitFolder"/>, on loopback.</summary>
    public bool IsSecured { get; init; }

    /// <summary>Gives each server its own address, so that links can be cut; null for loopback.</summary>
    public ServerNetwork? Network { get; init; }

    /// <summary>Simulates the servers' disks; null for the real one.</summary>
    public SlowDisk? Disk { get; init; }

    /// <summary>Whether each server has its own <see cref="LoopDisk"/>.</summary>
    public bool HasLoopDisks { get; init; }

    /// <summary>Whether ZooKeeper's listen backlog is raised from Java's 50, which a fleet overflows.</summary>
    public bool HasLongBacklog { get; init; }

    public IEnumerable<int> Ids => Enumerable.Range(1, Servers);
}
