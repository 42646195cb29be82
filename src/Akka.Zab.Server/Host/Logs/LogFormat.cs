using System.Globalization;
using System.Text;
using NLog;
using NLog.Layouts;

namespace Akka.Zab.Server.Host.Logs;

/// <summary>Builds and lays out log entries. An entry has no parameters, so its text is never a template.</summary>
internal static class LogFormat
{
    private const string AkkaText = "akka";
    private const string JsonTime = "yyyy-MM-ddTHH:mm:ss.fffZ";

    public static LogEventInfo Entry(Event.LogLevel level, Exception? cause, string text) =>
        new(LevelOf(level), "", text) { TimeStamp = DateTime.UtcNow, Exception = cause };

    public static LogEventInfo Entry(Event.LogEvent line) =>
        new(LevelOf(line.LogLevel()), line.LogSource, $"{line.Message}")
        {
            TimeStamp = line.Timestamp,
            Exception = line.Cause,
            Properties = { [AkkaText] = $"{line}" },
        };

    /// <summary>In text, an entry's further lines are indented, so that quoted text cannot forge an entry.</summary>
    public static Layout Of(bool isJson) => isJson
        ? Json()
        : Layout.FromMethod(static entry => Text(entry).ReplaceLineEndings($"{Environment.NewLine}  "));

    private static JsonLayout Json() => new()
    {
        Attributes =
        {
            Field("time", static entry => entry.TimeStamp.ToString(JsonTime, CultureInfo.InvariantCulture)),
            Field("level", static entry => NameOf(entry.Level)),
            Field("source", static entry => entry.LoggerName),
            Field("message", static entry => entry.Message.Trim(), mayBeEmpty: true),
            Field("error", static entry => $"{entry.Exception}"),
        },
    };

    // The round trip replaces unpaired surrogates. NLog would escape them, which strict JSON parsers refuse.
    private static JsonAttribute Field(string name, Func<LogEventInfo, string> value, bool mayBeEmpty = false) =>
        new(name, Layout.FromMethod(entry => Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(value(entry)))))
        { IncludeEmptyValue = mayBeEmpty };

    private static string Text(LogEventInfo entry) => entry.Properties.TryGetValue(AkkaText, out var text)
        ? $"{text}"
        : (entry.Level > LogLevel.Info ? $"{NameOf(entry.Level)}: " : "") + entry.Message
            + (entry.Exception is null ? "" : $"\nCause: {entry.Exception}");

    private static string NameOf(LogLevel level) => level == LogLevel.Warn ? "warning" : level.Name.ToLowerInvariant();

    private static LogLevel LevelOf(Event.LogLevel level) => level switch
    {
        Event.LogLevel.DebugLevel => LogLevel.Debug,
        Event.LogLevel.InfoLevel => LogLevel.Info,
        Event.LogLevel.WarningLevel => LogLevel.Warn,
        _ => LogLevel.Error,
    };
}
