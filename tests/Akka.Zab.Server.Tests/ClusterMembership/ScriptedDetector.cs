using System.Collections.Concurrent;
using Akka.Configuration;
using Akka.Event;
using Akka.Remote;
using Akka.Util;

namespace Akka.Zab.Server.Tests.ClusterMembership;

/// <summary>
/// A failure detector that misses exactly the nodes that a test names. Akka exchanges no gossip with a member that it
/// accuses, so that cuts the link for the cluster.
/// </summary>
internal sealed class ScriptedDetector(Config config, EventStream events) : PhiAccrualFailureDetector(config, events)
{
    private static readonly ConcurrentDictionary<(EventStream, string), bool> Missed = [];

    private readonly EventStream _events = events;

    public static string Hocon { get; } =
        $"akka.cluster.failure-detector.implementation-class = \"{typeof(ScriptedDetector).TypeQualifiedName()}\"";

    public override bool IsAvailable => !Missed.ContainsKey((_events, Address));

    public static void Miss(HostedApplication observer, HostedApplication silent) =>
        Missed[(observer.System.EventStream, $"{silent.Node.SelfAddress}")] = true;
}
