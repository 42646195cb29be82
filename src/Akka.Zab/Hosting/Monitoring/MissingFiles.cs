using Akka.Event;
using Akka.Zab.Health;
using Akka.Zab.Journal;
using Akka.Zab.Protocol;

namespace Akka.Zab.Hosting;

/// <summary>Finds files that were deleted or replaced under a running server, which keeps the open ones.</summary>
internal sealed class MissingFiles(ZabSettings settings, ILoggingAdapter log, TailWatch? tail = null)
{
    private readonly WatchedFile[] _databases = DatabasesOf(settings);

    private readonly WatchedFile[] _runtime = [.. RuntimeManifests.Select(static file => new WatchedFile(file, null))];

    private volatile ServerWarning[] _warnings = [];

    /// <summary>One file in the folder of each shared framework; none in a self-contained program.</summary>
    public static IEnumerable<string> RuntimeManifests => $"{AppContext.GetData("APP_CONTEXT_DEPS_FILES")}".Split(';')
        .Where(static file =>
            Path.GetFileName(file) is "Microsoft.NETCore.App.deps.json" or "Microsoft.AspNetCore.App.deps.json");

    /// <summary>What the last check has found.</summary>
    public IReadOnlyList<ServerWarning> Warnings => _warnings;

    /// <summary>Returns a function for <see cref="PeerContext.FindMissingDatabase"/>. One caller at a time.</summary>
    public static Func<string?> WatchDatabases(ZabSettings settings, TailWatch tail)
    {
        var databases = DatabasesOf(settings);
        return () => databases.Select(static file => file.Check()).FirstOrDefault(static loss => loss is not null)
            ?? tail.FindLossQuickly();
    }

    /// <summary>Looks for the files, and logs each new warning. One caller at a time.</summary>
    public void Check()
    {
        ServerWarning[] found =
        [
            .. Find([.. LossesOf(_databases), tail?.FindLoss()], ServerCondition.DataDeleted, isUrgent: true),
            .. Find(LossesOf(_runtime), ServerCondition.RuntimeReplaced, isUrgent: false),
        ];
        foreach (var warning in found.ExceptBy(_warnings.Select(static one => one.Title), static one => one.Title))
            log.Warning("{0}. {1}", warning.Title, warning.Detail);
        _warnings = found;
    }

    private static WatchedFile[] DatabasesOf(ZabSettings settings) =>
    [
        .. new[] { DatabaseFiles.JournalOf(settings), DatabaseFiles.SnapshotsOf(settings) }.OfType<string>()
            .Where(File.Exists).Select(static file => new WatchedFile(file, FileIdentity.FromKernel(file))),
    ];

    private static string?[] LossesOf(WatchedFile[] files) => Array.ConvertAll(files, static file => file.Check());

    private static IEnumerable<ServerWarning> Find(string?[] losses, string title, bool isUrgent) =>
        losses.OfType<string>().Take(1)
            .Select(loss => new ServerWarning(title, $"{loss} {ServerCondition.AdviceFor(title)}", isUrgent));

    private sealed class WatchedFile(string path, FileIdentity? opened)
    {
        private string? _loss;

        /// <summary>Returns a sentence if the path no longer leads to the opened file; otherwise null.</summary>
        public string? Check()
        {
            // Without both identities a loss stays, because a file of the same name may be another one.
            if (opened is not null && FileIdentity.FromKernel(path) is { } current)
                _loss = current == opened ? null : $"{path} is no longer the file that the server has opened.";
            else if (!File.Exists(RealPath.OfDatabase(path)))
                _loss = $"{path} is gone.";
            return _loss;
        }
    }
}
