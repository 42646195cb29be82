using Akka.Event;
using Akka.Zab.Health;
using Akka.Zab.Protocol;

namespace Akka.Zab.Hosting;

/// <summary>Finds files that were deleted under a running server, which keeps using those that are open.</summary>
internal sealed class MissingFiles(ZabSettings settings, ILoggingAdapter log)
{
    private readonly string[] _databases =
    [
        .. Existing(settings.Journal, Path.Combine(settings.DataFolder, DataFolder.JournalName)),
        .. Existing(settings.Snapshots, Path.Combine(settings.DataFolder, DataFolder.SnapshotsName)),
    ];

    private volatile ServerWarning[] _warnings = [];

    /// <summary>One file in the folder of each shared framework; none in a self-contained program.</summary>
    public static IEnumerable<string> RuntimeManifests => $"{AppContext.GetData("APP_CONTEXT_DEPS_FILES")}".Split(';')
        .Where(static file =>
            Path.GetFileName(file) is "Microsoft.NETCore.App.deps.json" or "Microsoft.AspNetCore.App.deps.json");

    /// <summary>What the checks have found.</summary>
    public IReadOnlyList<ServerWarning> Warnings => _warnings;

    /// <summary>Looks for the files, and logs each new warning. One caller at a time.</summary>
    public void Check()
    {
        ServerWarning[] found =
        [
            .. Find(_databases, ServerCondition.DataDeleted, isUrgent: true),
            .. Find(RuntimeManifests, ServerCondition.RuntimeReplaced, isUrgent: false),
        ];
        // Warnings stay, because a new file of the same name is not the one that the server has open.
        foreach (var warning in found.ExceptBy(_warnings.Select(static one => one.Title), static one => one.Title))
        {
            log.Warning("{0}. {1}", warning.Title, warning.Detail);
            _warnings = [.. _warnings, warning];
        }
    }

    private static string[] Existing(StoreSettings store, string inDataFolder) =>
        (store.ConnectionString.Length == 0 ? inDataFolder : DatabaseFiles.NamedFile(store)) is { } file
        && File.Exists(file) ? [file] : [];

    private static IEnumerable<ServerWarning> Find(IEnumerable<string> files, string title, bool isUrgent) =>
        files.Where(static file => !File.Exists(file)).Take(1)
            .Select(file => new ServerWarning(title, $"{file} is gone. {ServerCondition.AdviceFor(title)}", isUrgent));
}
