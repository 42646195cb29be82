using Akka.Zab.Tree;

namespace Akka.Zab.Offline;

/// <summary>What the verification of a folder has found.</summary>
/// <param name="Archive">The result for its backups or its history.</param>
internal sealed record SourceCheck(BackupFolderInfo Archive)
{
    /// <summary>The databases of a data folder; null if none were read.</summary>
    public InspectedFolder? Databases { get; init; }

    /// <summary>The tree of those databases; null if it cannot be built.</summary>
    public ZnodeTree? Tree { get; init; }

    /// <summary>A sentence about the databases' damage; null if none was found.</summary>
    public string? DatabaseDamage { get; init; }

    /// <summary>A sentence that says why a data folder's databases were not read; otherwise null.</summary>
    public string? Unchecked { get; init; }

    /// <summary>Sentences about what the databases may lack.</summary>
    public IReadOnlyList<string> DatabaseWarnings { get; init; } = [];

    /// <summary>The result for the whole folder.</summary>
    public BackupFolderInfo ToInfo() => new(
        Archive.Ranges,
        [.. Archive.Damage.Prepend(DatabaseDamage).OfType<string>()],
        [.. DatabaseWarnings.Prepend(Unchecked).OfType<string>(), .. Archive.Warnings]);
}
