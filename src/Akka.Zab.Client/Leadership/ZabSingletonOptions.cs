using Akka.Actor;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Client.Leadership;

/// <summary>The settings of a <see cref="ZabSingleton"/>.</summary>
public sealed class ZabSingletonOptions
{
    /// <summary>
    /// The election's znode, which nothing else may use. Default null: <c>/singletons/SYSTEM/NAME</c>, with the actor
    /// system's name.
    /// </summary>
    public string? Path { get; init; }

    /// <summary>
    /// How many messages a proxy keeps while no instance runs; 0 or more. Older ones are dead letters. Default 1000.
    /// </summary>
    public int BufferSize { get; init; } = 1000;

    /// <summary>
    /// The instance's last message when its node shuts down, at which it must stop itself. Default
    /// <see cref="PoisonPill"/>.
    /// </summary>
    /// <remarks>
    /// A <see cref="PoisonPill"/> overtakes a stash. So a persistent or stashing instance first receives an internal
    /// message, and is stopped when it leaves that unhandled. Set your own message if the instance handles messages of
    /// every type, or must wait for its children, its tasks or <c>PersistAsync</c>.
    /// </remarks>
    public object TerminationMessage { get; init; } = PoisonPill.Instance;

    /// <summary>
    /// How long the instance may take to stop itself, before it is stopped; positive, and at most a day. Default 10 s.
    /// If you raise it, also raise the timeout of the shutdown phase <c>cluster-sharding-shutdown-region</c>.
    /// </summary>
    public TimeSpan StopTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Returns the options, or the defaults for null.</summary>
    /// <exception cref="ArgumentException">The name or an option is invalid.</exception>
    internal static ZabSingletonOptions Check(string name, ZabSingletonOptions? options)
    {
        Paths.CheckName(name);
        options ??= new();
        if (options.Path is not null) Paths.Check(options.Path);
        ArgumentOutOfRangeException.ThrowIfNegative(options.BufferSize);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(options.StopTimeout, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(options.StopTimeout, TimeSpan.FromDays(1));
        ArgumentNullException.ThrowIfNull(options.TerminationMessage);
        return options;
    }
}
