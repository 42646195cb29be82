using Akka.Zab.Client;
using Akka.Zab.Replica;
using Akka.Zab.Simulation.Clients;
using Akka.Zab.Simulation.Runs;
using Akka.Zab.Simulation.Worlds;

namespace Akka.Zab.Simulation.Mutations;

/// <summary>Changes what a replica reports of the writes of a lost connection.</summary>
internal sealed class RecoveryMutation(string name, string invariant, Func<ResultPage, ResultPage> alter) : Mutation
{
    public static IEnumerable<Mutation> Kinds =>
    [
        new RecoveryMutation(
            "unknown reported as unapplied", "ExactlyOnce",
            static page => page.LastXid == ResultPage.Unknown.LastXid ? ResultPage.None : page),
        new RecoveryMutation(
            "last xid too low", "ExactlyOnce",
            static page => page.Results is [.., var last] ? new(last.Xid - 1, [.. page.Results.SkipLast(1)]) : page),
        new RecoveryMutation("results dropped too early", "KnownOutcome", static page => page with { Results = [] }),
        new RecoveryMutation(
            "the result of another write", "TrueResult",
            static page => page with
            {
                Results = [.. page.Results.Select(result => result with { Reply = page.Results[^1].Reply })],
            }),
    ];

    public override string Name => name;

    public override string Invariant => invariant;

    public override WorldOptions Change(WorldOptions options) => Run.WithShortHistory(options);

    public override void Apply(World world) => world.AlterLocal = (_, message) =>
        message is Tapped { Message: SessionResults results } tapped
            ? tapped with { Message = new SessionResults([.. results.Results.Select(Alter)]) }
            : message;

    private SessionResult Alter(SessionResult result) => result.Content is PieceReply piece
        ? result with { Content = alter(ResultPage.Decode(piece)).Encode() }
        : result;
}
