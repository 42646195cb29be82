using Akka.Zab.Protocol;
using Akka.Zab.Simulation.Worlds;

namespace Akka.Zab.Simulation.Runs;

/// <summary>The situations that the seeds of <see cref="Combinations"/> must reach.</summary>
internal static class CombinationGoals
{
    public const string Reconfiguration = "a reconfiguration";
    public const string Transfer = "a leadership transfer";
    public const string LastingFault = "a lasting fault";
    public const string MinorityOutage = "a recovery while a minority stays down";

    public const string LocalWrite = "a local session writes";
    public const string LocalUpgrade = "a local session is upgraded";
    public const string LocalClose = "a local session is closed";
    public const string ReadOnlyRead = "a read-only session reads";
    public const string ReadOnlyRefusal = "a read-only session is refused a write";
    public const string ReadOnlyUpgrade = "a read-only session gets full access";
    public const string RealClientReadOnly = "real client: has a read-only session";
    public const string PersistentEvent = "a persistent watch fires";
    public const string ReplayedEvent = "a resumed watch replays an event";
    public const string ReplayedReconfiguration = "a resumed watch replays a reconfiguration";
    public const string ResumedBesideWrite = "a watch is resumed while a write of its client is in flight";
    public const string ChangesForgotten = "a watch cannot be resumed";
    public const string StrayStops = "a server that has run alone stops";
    public const string StrayJoins = "a server that has run alone without a write joins as a new one";
    public const string MemberIsRefused = "a member without its list is refused";
    public const string AddedCatchesUp = "an added server without join and without data catches up";

    private static readonly string[] Situations = [Reconfiguration, Transfer, LastingFault, MinorityOutage];

    private static readonly (string Name, Func<World, bool> IsOn)[] Options =
    [
        ("weights", static world => Voters(world).Any(static voter => voter.Weight > 1)),
        ("a voter of weight 0", static world => Voters(world).Any(static voter => voter.Weight == 0)),
        ("groups", static world => Voters(world).DistinctBy(static voter => voter.Group).Count() > 1),
        ("observers", static world => Voters(world).Count() < world.Ensemble.Members.Count),
        ("slower servers", static world => world.Options.IsUneven),
        ("local sessions", static world => world.Options.HasLocalSessions),
        ("read-only mode", static world => world.Options.HasReadOnlyMode),
        ("persistent watches", static world => world.Options.HasPersistentWatches),
    ];

    public static IEnumerable<string> All =>
    [
        .. Enumerable.Range(1, Combinations.MaxVoters).Select(Commit),
        .. Situations.SelectMany(static situation => Options.Select(option => With(situation, option.Name))),
        LocalWrite, LocalUpgrade, LocalClose, ReadOnlyRead, ReadOnlyRefusal, ReadOnlyUpgrade, RealClientReadOnly,
        PersistentEvent, ReplayedEvent, ReplayedReconfiguration, ResumedBesideWrite, ChangesForgotten,
        StrayStops, StrayJoins, MemberIsRefused, AddedCatchesUp,
    ];

    public static string Commit(int voters) => $"a commit of {voters} voters";

    /// <summary>Counts a situation once for each option that is in effect.</summary>
    public static void Hit(World world, string situation)
    {
        foreach (var (name, _) in Options.Where(option => option.IsOn(world)))
            world.Coverage.Hit(With(situation, name));
    }

    private static string With(string situation, string option) => $"{situation} with {option}";

    private static IEnumerable<Member> Voters(World world) =>
        world.Ensemble.Members.Where(static member => member.Role == MemberRole.Participant);
}
