using System.Diagnostics;

namespace Akka.Zab.Nemesis.SeedNodes;

/// <summary>The hosts and the folder of one round with an application.</summary>
/// <param name="Network">Has the hosts 1 to 6.</param>
/// <param name="Folder">An empty folder.</param>
/// <param name="Seed">Determines the round.</param>
/// <param name="IsShort">True for the only round of a run without a duration.</param>
internal sealed record SiteSetup(ServerNetwork Network, string Folder, int Seed, bool IsShort)
{
    /// <summary>False if the run uses Akka's default timers.</summary>
    public static bool IsScaled { get; } = Environment.GetEnvironmentVariable("NEMESIS_UNSCALED") is null;

    /// <summary>The HOCON of the cluster's timers.</summary>
    public static string Timers => IsScaled ? NemesisSettings.ShortCluster : "";

    public static TimeSpan StableAfter => IsScaled ? NemesisSettings.ShortStableAfter : TimeSpan.FromSeconds(20);

    /// <summary>True if the servers have the lower addresses, so that one of them decides.</summary>
    public bool ServerLeads => Seed % 4 < 2;

    public int[] Servers => ServerLeads ? [1, 2, 3] : [4, 5, 6];

    public int[] Nodes => ServerLeads ? [4, 5, 6] : [1, 2, 3];

    /// <summary>Yields the setups of successive seeds until the time is over, and at least one.</summary>
    public static IEnumerable<SiteSetup> Rounds(int seed, TimeSpan duration, string folder)
    {
        var (network, running) = (new ServerNetwork(Enumerable.Range(1, 6)), Stopwatch.StartNew());
        do
        {
            var place = Directory.CreateDirectory(Path.Combine(folder, $"{seed}")).FullName;
            yield return new SiteSetup(network, place, seed++, IsShort: duration == TimeSpan.Zero);
        }
        while (running.Elapsed < duration);
    }

    public override string ToString() => $"seed {Seed}: a {(ServerLeads ? "server" : "node")} decides";
}
