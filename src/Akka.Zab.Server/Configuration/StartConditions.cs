namespace Akka.Zab.Server.Configuration;

/// <summary>When a start verifies a condition, in order.</summary>
internal enum StartStage
{
    /// <summary>Before anything runs.</summary>
    Process,

    /// <summary>After a live migration, which fills the data folder.</summary>
    Folder,

    /// <summary>While the member opens its data. It applies these rules itself, as in any other host.</summary>
    Member,
}

/// <summary>
/// What a server with valid settings needs in order to start. The start throws the first problem, and <c>zab check</c>
/// prints all, so no condition may change anything.
/// </summary>
internal static class StartConditions
{
    private static readonly (StartStage Stage, Func<ServerPlan, IEnumerable<string?>> Find)[] _all =
    [
        (StartStage.Process, static plan => plan.Exposures),
        (StartStage.Process, static _ => [ContainerMemory.Read().FindRefusal()]),
        (StartStage.Folder, static plan => [new MigrationMarker(plan.Settings.DataFolder).FindRefusal()]),
        (StartStage.Member, static plan => [StoredDataCheck.FindRefusal(plan)]),
    ];

    /// <summary>Returns the problems of the stages up to <paramref name="last"/>.</summary>
    public static IEnumerable<RefusedException> Find(ServerPlan plan, StartStage last) =>
        from condition in _all
        where condition.Stage <= last
        from problem in condition.Find(plan).OfType<string>()
        select new RefusedException(
            problem, condition.Stage == StartStage.Process ? ExitCode.Refused : ExitCode.DataError);

    /// <exception cref="RefusedException">A stage up to <paramref name="last"/> has a problem.</exception>
    public static void Require(ServerPlan plan, StartStage last)
    {
        if (Find(plan, last).FirstOrDefault() is { } problem) throw problem;
    }
}
