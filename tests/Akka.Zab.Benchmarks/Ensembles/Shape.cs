namespace Akka.Zab.Benchmarks.Ensembles;

/// <summary>How many servers of which kind; the observers have the highest numbers.</summary>
internal sealed record Shape(int Voters = 3, int Observers = 0)
{
    /// <summary>Whether the servers reach each other through a <see cref="DelayRelay"/>.</summary>
    public bool IsRelayed { get; init; }

    /// <summary>Whether the servers run with an <see cref="InitFolder"/>, on loopback.</summary>
    public bool IsSecured { get; init; }

    /// <summary>Gives each server its own address, so that links can be cut; null for loopback.</summary>
    public ServerNetwork? Network { get; init; }

    public int Servers => Voters + Observers;

    public IEnumerable<int> Ids => Enumerable.Range(1, Servers);

    public bool Observes(int id) => id > Voters;
}
