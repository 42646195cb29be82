namespace Akka.Zab.FailoverApp;

/// <summary>How two instances of one key conflict.</summary>
public enum OverlapKind
{
    /// <summary>Both ran at the same time.</summary>
    RanTogether,

    /// <summary>The later instance has the lower token, so a fenced store would refuse it.</summary>
    TokenFell,

    /// <summary>A fenced store could not tell the instances apart.</summary>
    TokenShared,
}

/// <summary>Two instances that conflict, in the order of their tokens.</summary>
public sealed record Overlap(OverlapKind Kind, Instance Old, Instance New);

/// <summary>Checks that each singleton and entity runs only once, and that its fencing tokens rise.</summary>
/// <remarks>
/// An instance must end before one with a higher token starts. Only a frozen process is excused, because it cannot stop
/// anything: if it is replaced meanwhile, its instance may act again after the freeze, but only with a lower token.
/// The actors of a node that only seems to have crashed stop when their lease is lost. Until then they take no
/// message, which <see cref="LateWork"/> checks.
/// </remarks>
public static class Overlaps
{
    /// <summary>How long a resumed process may take to notice that its session has ended.</summary>
    public static readonly TimeSpan ResumeGrace = TimeSpan.FromSeconds(5);

    /// <summary>The time from a cut until the lease is lost, and the same grace.</summary>
    public static readonly TimeSpan CutOffGrace = TimeSpan.FromSeconds(20) + ResumeGrace;

    /// <param name="events">The events of all nodes. Those of each node are in their order.</param>
    public static List<Overlap> Find(IReadOnlyList<NodeEvent> events)
    {
        var freezes = FreezesOf(events);
        NodeEvent[] cuts = [.. events.Where(static one => one.Kind == EventKind.Rejected)];
        return
        [
            .. from ofKey in Instance.AllOf(events).GroupBy(instance => instance.Key)
               let ordered = ofKey.OrderBy(instance => (instance.Token, instance.Start)).ToArray()
               from old in ordered.Index()
               from newer in ordered.Skip(old.Index + 1)
               let kind = Judge(old.Item, newer, freezes, cuts)
               where kind is not null
               select new Overlap(kind.Value, old.Item, newer),
        ];
    }

    private static OverlapKind? Judge(Instance old, Instance newer, List<Freeze> freezes, NodeEvent[] cuts)
    {
        if (old.End > newer.Start)
        {
            if (old.Token < newer.Token && freezes.Exists(freeze => freeze.Excuses(old, newer))) return null;
            if (old.Token < newer.Token && Array.Exists(cuts, cut => HasOnlyWaited(old, newer, cut))) return null;
            return old.Start > newer.Start ? OverlapKind.TokenFell : OverlapKind.RanTogether;
        }
        // An entity or a cluster singleton keeps its token while its node keeps the lease.
        var mayShare = old.Token == 0 || (old.Node == newer.Node && old.Key != ActorKeys.Fenced);
        return old.Token == newer.Token && !mayShare ? OverlapKind.TokenShared : null;
    }

    private static bool HasOnlyWaited(Instance old, Instance newer, NodeEvent cut) =>
        cut.Node == old.Node && old.Start < newer.Start && cut.At < newer.Start
        && old.End <= cut.At + CutOffGrace;

    private static List<Freeze> FreezesOf(IReadOnlyList<NodeEvent> events) =>
    [
        .. from frozen in events
           where frozen.Kind == EventKind.Frozen
           let resumed = events.FirstOrDefault(
               later => later.Kind == EventKind.Resumed && later.Node == frozen.Node && later.At > frozen.At)
           select new Freeze(frozen.Node, frozen.At, resumed?.At + ResumeGrace ?? TimeSpan.MaxValue),
    ];

    private sealed record Freeze(int Node, TimeSpan From, TimeSpan Until)
    {
        // The old instance can even start after its successor, if its node was frozen just before that start.
        public bool Excuses(Instance old, Instance newer) =>
            old.Node == Node && From <= newer.Start && newer.Start <= Until && old.Start <= Until;
    }
}
