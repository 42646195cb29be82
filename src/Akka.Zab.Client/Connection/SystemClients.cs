using System.Runtime.CompilerServices;
using Akka.Actor;

namespace Akka.Zab.Client;

/// <summary>Lists the live clients of each actor system, so that a test's faults can reach them. Thread-safe.</summary>
internal static class SystemClients
{
    private static readonly ConditionalWeakTable<ActorSystem, List<ZabClient>> Clients = [];

    /// <summary>Lists a client, once, until its session ends.</summary>
    public static void Add(ActorSystem system, ZabClient client)
    {
        var clients = Clients.GetOrCreateValue(system);
        lock (clients)
        {
            if (clients.Contains(client)) return;
            clients.Add(client);
        }
        client.Session.Ended.Task.ContinueWith(
            _ =>
            {
                lock (clients) clients.Remove(client);
            },
            TaskScheduler.Default);
    }

    /// <summary>Returns the live clients, including the one that it shares with its host.</summary>
    public static List<ZabClient> Of(ActorSystem system)
    {
        if (HostClient.Of(system)?.Sessions.Current is { } shared) Add(system, shared);
        var clients = Clients.GetOrCreateValue(system);
        lock (clients) return clients.FindAll(ZabSessions.IsAlive);
    }
}
