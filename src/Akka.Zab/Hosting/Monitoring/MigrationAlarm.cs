using System.Runtime.CompilerServices;
using Akka.Actor;

namespace Akka.Zab.Hosting;

/// <summary>Tells the metrics and the console that the ZooKeeper which a server has replaced is active.</summary>
internal sealed class MigrationAlarm
{
    private static readonly ConditionalWeakTable<ActorSystem, MigrationAlarm> BySystem = [];

    /// <summary>The evidence and what to do, in whole sentences; null if there is no alarm.</summary>
    public string? Text { get; set; }

    public static MigrationAlarm Of(ActorSystem system) => BySystem.GetOrCreateValue(system);
}
