using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;

namespace Akka.Zab.Tests.Hosting;

/// <summary>A logger for <c>akka.loggers</c> that records an actor system's warnings and errors.</summary>
internal sealed class KeptLog : ReceiveActor
{
    private static readonly ConditionalWeakTable<ActorSystem, Channel<string>> Kept = [];

    public KeptLog()
    {
        var system = Context.System;
        Receive<InitializeLogger>(_ => Sender.Tell(new LoggerInitialized()));
        Receive<LogEvent>(
            told => told.LogLevel() >= LogLevel.WarningLevel,
            told => EntriesOf(system).Writer.TryWrite($"{told.Message} {told.Cause}"));
        ReceiveAny(_ => { });
    }

    /// <summary>The settings that install this logger.</summary>
    public static string Hocon => $"akka.loggers = [\"{typeof(KeptLog).AssemblyQualifiedName}\"], akka.loglevel = WARNING";

    /// <summary>Installs this logger in a configuration.</summary>
    public static Config AddTo(Config config) => ConfigurationFactory.ParseString(Hocon).WithFallback(config);

    /// <summary>Returns and clears the entries of a terminated actor system.</summary>
    public static IReadOnlyCollection<string> Of(ActorSystem system)
    {
        var entries = new List<string>();
        while (EntriesOf(system).Reader.TryRead(out var entry)) entries.Add(entry);
        return entries;
    }

    /// <summary>Waits for an entry that contains the text, and discards those before it.</summary>
    public static async Task WaitForAsync(ActorSystem system, string text) =>
        await EntriesOf(system).Reader.ReadAllAsync().FirstAsync(entry => entry.Contains(text, StringComparison.Ordinal));

    private static Channel<string> EntriesOf(ActorSystem system) => Kept.GetValue(system, static _ => Channel.CreateUnbounded<string>());
}
