using Microsoft.Extensions.Hosting;

namespace Akka.Zab.Sample.Demo;

/// <summary>Shorter timers than Akka's, so that the demo recovers quickly. Keep the defaults in production.</summary>
internal static class DemoSettings
{
    /// <summary>Servers and nodes need the same resolver, because either may be the one that decides.</summary>
    public const string Cluster = """
        akka.cluster {
          # A server must notice a crash of all nodes before its resolver decides.
          failure-detector { heartbeat-interval = 1s, acceptable-heartbeat-pause = 3s }
          # 15s is what Akka's defaults give.
          split-brain-resolver { stable-after = 6s, down-all-when-unstable = 15s }
          gossip-interval = 500ms
          leader-actions-interval = 500ms
        }
        """;

    public const string Node = $$"""
        {{Cluster}}
        akka.cluster { singleton.lease-retry-interval = 1s, sharding.lease-retry-interval = 1s }
        """;

    /// <summary>All nodes share one machine, so they poll less and have fewer threads that spin while idle.</summary>
    public const string FewerThreads = """
        akka.scheduler.tick-duration = 50ms
        akka.actor.internal-dispatcher.executor = default-executor
        akka.remote.default-remote-dispatcher.executor = default-executor
        """;

    /// <summary>Keeps a node from outliving the process that started it.</summary>
    public static void StopWhenInputEnds(IHostApplicationLifetime host) => new Thread(() =>
    {
        Console.In.ReadToEnd();
        host.StopApplication();
    })
    { IsBackground = true }.Start();
}
