using Akka.Event;

namespace Akka.Zab.Tests;

/// <summary>Records the lines that are logged at INFO and above.</summary>
internal sealed class LogLines() : LoggingAdapterBase(DefaultLogMessageFormatter.Instance)
{
    public List<string> All { get; } = [];

    public override bool IsDebugEnabled => false;

    public override bool IsInfoEnabled => true;

    public override bool IsWarningEnabled => true;

    public override bool IsErrorEnabled => true;

    protected override void NotifyLog(LogLevel logLevel, object message, Exception? cause = null) =>
        All.Add($"{message}");
}
