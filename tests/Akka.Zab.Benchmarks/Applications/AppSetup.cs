using Akka.Zab.FailoverApp;

namespace Akka.Zab.Benchmarks.Applications;

/// <summary>A column of the table: the actors whose slowest answer counts.</summary>
internal sealed record Subject(string Title, params IReadOnlyList<string> Keys);

/// <summary>A configuration of the application, and the columns that it measures.</summary>
/// <param name="Name">Names its folders.</param>
/// <param name="HasServers">False for Akka.NET alone.</param>
/// <param name="IsEarly">True if the nodes call <c>WithZabDowning</c>.</param>
/// <param name="Subjects">Its columns.</param>
internal sealed record AppSetup(string Name, bool HasServers, bool IsEarly, params IReadOnlyList<Subject> Subjects)
{
    private static readonly string[] AkkasTools = [ActorKeys.Singleton, .. ActorKeys.Entities];

    /// <summary>The slowest is first, so that it does not prolong the run.</summary>
    public static IReadOnlyList<AppSetup> All { get; } =
    [
        new("akka", HasServers: false, IsEarly: false, new Subject("Akka.NET alone", AkkasTools)),
        new(
            "zab", HasServers: true, IsEarly: false,
            new Subject("Default", AkkasTools), new Subject("`WithZabSingleton`", ActorKeys.Fenced)),
        new("zab-downing", HasServers: true, IsEarly: true, new Subject("`WithZabDowning`", AkkasTools)),
    ];
}
