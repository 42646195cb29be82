using System.Runtime.CompilerServices;
using Akka.Actor;

namespace Akka.Zab.Journal;

/// <summary>Finds files of a journal's tail that were deleted while their rows count. Thread-safe.</summary>
internal sealed class TailWatch
{
    private static readonly ConditionalWeakTable<ActorSystem, TailWatch> _bySystem = [];

    private volatile string[] _files = [];
    private volatile string? _missing;

    /// <summary>The watch of the member's tail, which has no files if there is none.</summary>
    public static TailWatch Of(ActorSystem system) => _bySystem.GetOrCreateValue(system);

    /// <summary>Names the files that a start would need. The tail deletes a file only after leaving it out.</summary>
    public void Expect(string[] files) => _files = files;

    /// <summary>Looks for all files. Returns a sentence if one is missing; otherwise null.</summary>
    public string? FindLoss() => Describe(_missing = Array.Find(_files, IsLost));

    /// <summary>Looks only for the newest file, and for the one that <see cref="FindLoss"/> has missed.</summary>
    public string? FindLossQuickly() => Describe(
        _missing is { } known && IsLost(known) ? known : _files is [.., var newest] && IsLost(newest) ? newest : null);

    private static string? Describe(string? file) => file is null ? null : $"{file} is gone.";

    // The list is read after the disk, because the tail may have deleted the file meanwhile.
    private bool IsLost(string file) => !File.Exists(file) && _files.Contains(file);
}
