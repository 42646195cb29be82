using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Event;

namespace Akka.Zab.Tests.Hosting;

/// <summary>A logger for <c>akka.loggers</c> that records an actor system's warnings and errors.</summary>
internal sealed class KeptLog : ReceiveActor
{
    private static readonly ConcurrentDictionary<ActorSystem, ConcurrentQueue<string>> Kept = new();

    public KeptLog()
    {
        var system = Context.System;
        Receive<InitializeLogger>(_ => Sender.Tell(new LoggerInitialized()));
        Receive<LogEvent>(
            told => told.LogLevel() >= LogLevel.WarningLevel,
            told => Kept.GetOrAdd(system, _ => []).Enqueue($"{told.Message} {told.Cause}"));
        ReceiveAny(_ => { });
    }

    /// <summary>The settings that install this logger.</summary>
    public static string Hocon => $"akka.loggers = [\"{typeof(KeptLog).AssemblyQualifiedName}\"], akka.loglevel = WARNING";

    /// <summary>Returns and clears the entries of a terminated actor system.</summary>
    public static IReadOnlyCollection<string> Of(ActorSystem system) => Kept.TryRemove(system, out var texts) ? texts : [];
}
