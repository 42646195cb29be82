namespace Akka.Zab.FailoverApp;

/// <summary>The names of the actors that must run only once in the application.</summary>
public static class ActorKeys
{
    /// <summary>The singleton of <c>WithZabSingleton</c>. It exists only with servers.</summary>
    public const string Fenced = "fenced";

    /// <summary>Akka's cluster singleton.</summary>
    public const string Singleton = "singleton";

    /// <summary>The sharded entities.</summary>
    public static IReadOnlyList<string> Entities { get; } = [.. Enumerable.Range(1, 6).Select(id => $"entity{id}")];
}
