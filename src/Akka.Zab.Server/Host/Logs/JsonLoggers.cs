using Akka.Actor;
using Akka.Dispatch;
using Akka.Event;
using Akka.Zab.Server.Host.Logs;

// Released HOCON type strings name this namespace, so it does not follow the folder.
namespace Akka.Zab.Server.Logs;

/// <summary>Akka.NET's log, given to <see cref="JsonLines"/> entry by entry.</summary>
internal sealed class JsonLogger : UntypedActor, IRequiresMessageQueue<ILoggerMessageQueueSemantics>
{
    /// <summary>The settings that put these in the place of Akka.NET's own.</summary>
    public const string Settings = """
        akka {
          loggers = ["Akka.Zab.Server.Logs.JsonLogger, zab"]
          stdout-logger-class = "Akka.Zab.Server.Logs.JsonStartLogger, zab"
        }
        """;

    protected override void OnReceive(object message)
    {
        if (message is InitializeLogger) Sender.Tell(new LoggerInitialized());
        else if (message is LogEvent) Console.Out.WriteLine(message);
    }
}

/// <summary>The same while an actor system starts or ends, and has no actors for it.</summary>
internal sealed class JsonStartLogger : MinimalLogger
{
    protected override void Log(object message) => Console.Out.WriteLine(message);
}
