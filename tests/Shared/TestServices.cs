using Akka.Actor;
using Akka.Event;
using Akka.Zab.Client;
using Akka.Zab.History;
using Akka.Zab.Metrics;
using Akka.Zab.Sessions;

namespace Akka.Zab.Testing;

/// <summary>The services of a member's actors among probes, and in the simulation. They start no timer.</summary>
internal static class TestServices
{
    public static JournalStores Stores { get; } = JournalStores.Offline(owner: null) with { IsOffline = false };

    public static Props History(
        HistorySettings settings, IActorRef replica, TimeProvider? time = null, JournalStores? stores = null) =>
        HistoryActor.Props(
            settings, stores ?? Stores, HistoryServices.Unmonitored(time ?? TimeProvider.System), replica);

    public static SessionServices Sessions(TimeProvider time, Random? random = null) => new()
    {
        Time = time,
        Metrics = MemberMetrics.None,
        Outputs = new OutputBudget(),
        Clients = new ClientDirectory(1, time, new ExpiryLog(NoLogger.Instance, time), hasAuthors: true),
        Queries = new(archive: null, ActorRefs.Nobody, denyOpen: false, memory: 1 << 30, NoLogger.Instance),
        ListSeedNodes = static () => GetSeedNodes.ToReply([]),
        ListAkkaMembers = static _ => new ErrorReply(ZabError.Unimplemented),
        CreateSlowWrites = () => new(TimeSpan.MaxValue, MemberMetrics.None.Stages, new(NoLogger.Instance, time), time),
        FillRandom = (random ?? new Random(1)).NextBytes,
        AkkaWrites = new InFlightBudget(1 << 30),
        AkkaRestores = new InFlightBudget(1 << 30),
        Audit = null,
    };
}
