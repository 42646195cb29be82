namespace Akka.Zab.Migration;

/// <summary>Recognises a log that a server on another machine writes: it has each new transaction at once.</summary>
/// <param name="File">The identity of the last log at the previous sample.</param>
/// <param name="End">Its last zxid then.</param>
/// <param name="Steps">How often in a row it had a transaction that it lacked at the sample before.</param>
internal readonly record struct LogPace(string? File, long End, int Steps)
{
    // A copy that is refreshed now and then may be up to date once by chance.
    private const int RequiredSteps = 3;

    public bool KeptUp => Steps >= RequiredSteps;

    /// <param name="file">The identity of the last log.</param>
    /// <param name="end">Its last zxid.</param>
    /// <param name="streamed">The leader's last zxid before the log was read.</param>
    public LogPace After(string? file, long end, long streamed) =>
        new(file, end, file != File || end < streamed ? 0 : Steps + (streamed > End ? 1 : 0));
}
