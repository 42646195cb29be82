using Akka.Zab.Client;
using Akka.Zab.Simulation.Checking;

namespace Akka.Zab.Simulation.Clients;

/// <summary>The requests for one number, to which all clients of a run add.</summary>
internal static class CounterMix
{
    private const string Path = "/counter";

    /// <summary>Chooses requests. Each amount is unique, so the checks find an unanswered add in the log.</summary>
    public static (OperationKind Kind, Request Request)[] Next(Random chance, Func<long> value) =>
        chance.Next(100) switch
        {
            < 15 => [Write(new Multi([new Create(Path, Values.Of(value()), Acl.Open), new SetData(Path, [])]))],
            < 60 => [Write(new AddToNumber(Path, value())), (OperationKind.Read, new GetData(Path, Watch: true))],
            < 75 => [Write(new AddToNumber(Path, value())), Write(new AddToNumber(Path, value()))],
            < 85 => [Write(new AddToNumber(Path, value(), chance.Next(1, 8)))],
            < 95 => [(OperationKind.SyncedRead, new GetData(Path))],
            < 99 => [Write(new Delete(Path))],
            _ => [Write(new Multi([new Check(Path, 0)]))],
        };

    private static (OperationKind, Request) Write(WriteRequest write) => (OperationKind.Write, write);
}
