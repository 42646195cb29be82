using Akka.Zab.FailoverApp;

namespace Akka.Zab.Benchmarks.Applications;

/// <summary>A row of the table: the actors whose slowest answer counts.</summary>
internal sealed record Subject(string Title, params IReadOnlyList<string> Keys);

/// <summary>A configuration of the application, and the rows that it measures.</summary>
/// <param name="Name">Names its folders.</param>
/// <param name="HasServers">False for Akka.NET alone.</param>
/// <param name="Settings">HOCON that overrides the defaults.</param>
/// <param name="Subjects">Its rows.</param>
internal sealed record AppSetup(string Name, bool HasServers, string Settings, params IReadOnlyList<Subject> Subjects)
{
    /// <summary>The slowest is first, so that it does not prolong the run.</summary>
    public static IReadOnlyList<AppSetup> All { get; } =
    [
        new(
            "akka", HasServers: false, "",
            new Subject("Akka.NET alone: cluster singleton", ActorKeys.Singleton),
            new Subject("Akka.NET alone: shards", ActorKeys.Entities)),
        WithServers("zab", "", ""),
        WithServers("zab-4s", "akka.zab.client.session-timeout = 4s", ", 4 s session"),
    ];

    private static AppSetup WithServers(string name, string settings, string remark) => new(
        name, HasServers: true, settings,
        new Subject($"`WithZabSingleton`{remark}", ActorKeys.Fenced),
        new Subject($"`WithZabDowning`: cluster singleton{remark}", ActorKeys.Singleton),
        new Subject($"`WithZabDowning`: shards{remark}", ActorKeys.Entities));
}
