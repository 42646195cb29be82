using Akka.Event;
using Microsoft.Extensions.Logging;
using LogLevel = Microsoft.Extensions.Logging.LogLevel;

namespace Akka.Zab.Pages.Site;

/// <summary>Writes ASP.NET Core's warnings and errors to the server's log.</summary>
internal sealed class AkkaLog(ILoggingAdapter log) : ILoggerProvider, ILogger
{
    public ILogger CreateLogger(string categoryName) => this;

    public IDisposable? BeginScope<TState>(TState state) where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => logLevel is >= LogLevel.Warning and < LogLevel.None;

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        if (!IsEnabled(logLevel)) return;
        // Blazor quotes what a browser sends.
        var text = Sessions.AuditLog.OneLine(formatter(state, exception).ReplaceLineEndings(" "));
        if (logLevel == LogLevel.Warning) log.Warning(exception, "{0}", text);
        else log.Error(exception, "{0}", text);
    }

    public void Dispose()
    {
        // The HTTP port owns the log.
    }
}
