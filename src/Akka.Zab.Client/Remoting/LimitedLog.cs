using Akka.Event;

namespace Akka.Zab.Client.Remoting;

/// <summary>
/// Limits the lines that a lasting condition or a retrying peer repeats. A kind of line is logged when it starts, and
/// then at doubling intervals with the number of suppressed lines. There is no timer, so callers report a condition
/// for as long as it lasts. Thread-safe.
/// </summary>
/// <remarks>
/// A line may name its culprit, such as a client's host. Each culprit also gets a line at doubling intervals of its
/// own, so that one cannot hide another.
/// </remarks>
internal sealed class LimitedLog(Action<LogLevel, Exception?, string> write, TimeProvider time)
{
    /// <summary>Further kinds share one limit, and further culprits have only that of their kind.</summary>
    public const int MaxKinds = 50;

    /// <summary>The interval of <see cref="ForClientEvents"/>.</summary>
    public static readonly TimeSpan EventInterval = TimeSpan.FromSeconds(10);

    private const int MaxKindLength = 300;

    /// <summary>A kind starts afresh after this many first intervals without an occurrence.</summary>
    private const int QuietIntervals = 5;

    /// <summary>A flapping kind is logged at once this many times, and then once per first interval.</summary>
    private const int MaxRestarts = 3;

    private readonly Dictionary<string, Kind> _kinds = [], _culprits = [];
    private readonly Kind _overflow = new();

    public LimitedLog(ILoggingAdapter log, TimeProvider time)
        : this((level, cause, line) => log.Log(level, cause, "{0}", line), time)
    {
    }

    public TimeSpan FirstInterval { get; init; } = TimeSpan.FromMinutes(1);

    public TimeSpan MaxInterval { get; init; } = TimeSpan.FromHours(1);

    public int LinesPerInterval { get; init; } = 1;

    /// <summary>Creates a limit for events that each deserve a line, but that clients can cause at will.</summary>
    public static LimitedLog ForClientEvents(ILoggingAdapter log, TimeProvider time) =>
        new(log, time) { LinesPerInterval = 20, FirstInterval = EventInterval, MaxInterval = EventInterval };

    public void Warn(string kind, string text, string? culprit = null) =>
        Write(LogLevel.WarningLevel, kind, text, culprit: culprit);

    public void Info(string kind, string text, string? culprit = null) =>
        Write(LogLevel.InfoLevel, kind, text, culprit: culprit);

    public void Write(LogLevel level, string kind, string text, Exception? cause = null, string? culprit = null)
    {
        if (Admit(kind, text, culprit) is { } line) write(level, cause, line);
    }

    /// <summary>Logs at INFO that a condition has ended, if a line has reported it since its last end.</summary>
    /// <param name="kind">The condition.</param>
    /// <param name="text">Null for no line, if another condition replaces this one.</param>
    public void End(string kind, string? text)
    {
        long suppressed;
        lock (_kinds)
        {
            if (!_kinds.TryGetValue(KeyOf(kind), out var state) || !state.IsReported) return;
            (suppressed, state.Suppressed) = (state.Suppressed, 0);
            (state.IsReported, state.Interval) = (false, FirstInterval);
            if (state.Restarts++ < MaxRestarts) state.Lines = 0;
        }
        if (text is not null) write(LogLevel.InfoLevel, null, WithCount(text, suppressed));
    }

    /// <summary>Records an occurrence, and returns the line for the caller to write; null if none is due.</summary>
    public string? Admit(string kind, string text, string? culprit = null) =>
        TryTake(kind, out var suppressed, culprit) ? WithCount(text, suppressed) : null;

    /// <summary>Records an occurrence, and returns true if a line is due.</summary>
    public bool TryTake(string kind, out long suppressed, string? culprit = null)
    {
        lock (_kinds)
        {
            var now = time.GetTimestamp();
            var state = Find(_kinds, kind, now) ?? _overflow;
            var isDue = Take(state, LinesPerInterval, now);
            if (culprit is not null && Find(_culprits, $"{culprit} {kind}", now) is { } own) isDue |= Take(own, 1, now);
            suppressed = state.Suppressed++;
            if (isDue) state.Suppressed = 0;
            return isDue;
        }
    }

    private bool Take(Kind state, int maxLines, long now)
    {
        if (IsQuiet(state, now))
        {
            (state.Lines, state.Restarts, state.Interval) = (0, 0, FirstInterval);
        }
        else if (time.GetElapsedTime(state.Since, now) >= state.Interval)
        {
            state.Lines = 0;
            if (state.IsReported) state.Interval = new(Math.Min(2 * state.Interval.Ticks, MaxInterval.Ticks));
        }
        state.SeenAt = now;
        if (state.Lines == maxLines) return false;
        if (state.Lines++ == 0) state.Since = now;
        return state.IsReported = true;
    }

    private static string WithCount(string text, long suppressed)
    {
        // The text may quote a peer, which must not be able to start a line of its own.
        text = ControlCharacters.Replace(text, ' ');
        return suppressed == 0 ? text : $"{text} (Similar lines suppressed: {suppressed}.)";
    }

    private static string KeyOf(string kind) => kind.Length > MaxKindLength ? kind[..MaxKindLength] : kind;

    private bool IsQuiet(Kind state, long now) =>
        state.SeenAt is not { } seen || time.GetElapsedTime(seen, now) >= QuietIntervals * FirstInterval;

    /// <summary>Returns the entry of a name; null if the table has no room for it.</summary>
    private Kind? Find(Dictionary<string, Kind> table, string name, long now)
    {
        var key = KeyOf(name);
        if (table.TryGetValue(key, out var state)) return state;
        if (table.Count == MaxKinds)
        {
            var (oldestKey, oldest) = table.MinBy(static pair => pair.Value.SeenAt);
            if (!IsQuiet(oldest, now)) return null;
            table.Remove(oldestKey);
        }
        return table[key] = new Kind();
    }

    private sealed class Kind
    {
        public long? SeenAt { get; set; }

        public long Since { get; set; }

        public TimeSpan Interval { get; set; }

        public int Lines { get; set; }

        public long Suppressed { get; set; }

        public long Restarts { get; set; }

        public bool IsReported { get; set; }
    }
}
