using Akka.Zab.Client;
using Akka.Zab.Simulation.Checking;

namespace Akka.Zab.Simulation.Clients;

/// <summary>
/// The requests of a run's clients: reads, writes, conditional writes, synced reads, watches, ephemeral and
/// sequential znodes, and multis, on so few paths that they conflict.
/// </summary>
internal static class RequestMix
{
    private const int Paths = 4;

    /// <summary>Chooses a client's next action.</summary>
    /// <param name="chance">The seeded random source.</param>
    /// <param name="value">Returns a unique value to write.</param>
    /// <param name="subtree">The client's source of the other kinds of write.</param>
    /// <returns>The requests to send; empty to disconnect, null to stay idle.</returns>
    public static (OperationKind Kind, Request Request)[]? Next(Random chance, Func<long> value, SubtreeMix subtree)
    {
        var path = $"/k{chance.Next(Paths)}";
        switch (chance.Next(100))
        {
            case < 12:
                return subtree.Next(chance, value);
            case < 28:
                return [(OperationKind.Read, new GetData(path, Watch: chance.Next(3) == 0))];
            case < 41:
                return [(OperationKind.Write, Set(path))];
            case < 48:
                return [(OperationKind.Write, Set(path) with { Version = chance.Next(6) })];
            case < 58:
                return [(OperationKind.Write, Make(path))];
            case < 62:
                return [(OperationKind.Write, new Delete(path))];
            case < 72:
                return [(OperationKind.SyncedRead, new GetData(path))];
            case < 80:
                return
                [
                    (OperationKind.Write, Set(path)),
                    (OperationKind.Read, new GetData(path)),
                    (OperationKind.Read, new GetData(path, Watch: true)),
                ];
            case < 83:
                return [(OperationKind.Read, new Exists(path, Watch: true))];
            case < 86:
                return [(OperationKind.Read, new GetChildren("/dir", Watch: true))];
            case < 89:
                return
                [
                    (OperationKind.Write, new Create(
                        "/dir/e-", Values.Of(value()), Acl.Open, CreateMode.EphemeralSequential)),
                ];
            case < 91:
                return [(OperationKind.Write, Make("/dir"))];
            case < 94:
                return [(OperationKind.Write, new Multi([Set(path), Set($"/k{chance.Next(Paths)}")]))];
            case < 98:
                return Pipeline(chance, value);
            case 98:
                return [];
            default:
                return chance.Next(3) == 0 ? [(OperationKind.Write, new CloseSession())] : null;
        }

        SetData Set(string at) => new(at, Values.Of(value()));

        Create Make(string at) => new(at, Values.Of(value()), Acl.Open);
    }

    /// <summary>Writes to one znode. The first is often refused, and would succeed if it were repeated after the others.</summary>
    public static (OperationKind Kind, Request Request)[] Pipeline(Random chance, Func<long> value)
    {
        var path = $"/k{chance.Next(Paths)}";
        var create = (OperationKind.Write, new Create(path, Values.Of(value()), Acl.Open));
        return chance.Next(2) == 0
            ? [Set(), create, Set()]
            : [create, Set(), Set(), (OperationKind.Read, new GetData(path)), (OperationKind.Write, new Delete(path))];

        (OperationKind, Request) Set() => (OperationKind.Write, new SetData(path, Values.Of(value())));
    }
}
