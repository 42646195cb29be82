using Akka.Zab.Client;
using Akka.Zab.Simulation.Checking;

namespace Akka.Zab.Simulation.Clients;

/// <summary>The persistent and resumed watches of a run's clients.</summary>
internal static class WatchMix
{
    private static readonly string[] Paths =
        ["/", "/k0", "/k1", "/dir", "/tree", "/tree/branch", "/zookeeper", "/zookeeper/config"];

    /// <summary>Chooses a watch, which half of the time is sent between writes.</summary>
    /// <param name="chance">The seeded random source.</param>
    /// <param name="value">Returns a unique value to write.</param>
    /// <param name="committed">The transactions so far, from one of which the watch may resume.</param>
    public static (OperationKind Kind, Request Request)[] Next(
        Random chance, Func<long> value, IReadOnlyList<Committed> committed)
    {
        var path = Paths[chance.Next(Paths.Length)];
        var mode = chance.Next(2) == 0 ? AddWatchMode.Persistent : AddWatchMode.PersistentRecursive;
        var index = committed.Count - 1 - chance.Next(chance.Next(4) == 0 ? 500 : 30);
        Request watch = chance.Next(4) == 0
            ? new AddWatch(path, mode)
            : new ResumeWatch(path, mode, index < 0 ? 0 : committed[index].Txn.Header.Zxid);
        if (chance.Next(2) == 0)
            return [(OperationKind.Read, watch)];
        var writes = RequestMix.Pipeline(chance, value);
        var place = chance.Next(writes.Length + 1);
        return [.. writes[..place], (OperationKind.Read, watch), .. writes[place..]];
    }
}
