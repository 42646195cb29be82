namespace Akka.Zab.Benchmarks.Ensembles;

/// <summary>A baseline that does only the I/O that every ensemble needs; see <c>Load/zkfloor.c</c>.</summary>
internal sealed class FloorEnsemble(string folder, string program) : Ensemble(Floor, folder, FirstPort)
{
    public const string Floor = "floor";

    private const int FirstPort = 27181;

    /// <exception cref="NotSupportedException">Always: the baseline stores no tree.</exception>
    public override Task<long> LiveHeapAsync(int id) => throw new NotSupportedException("The floor stores no tree.");

    protected override void Configure(int id)
    {
        // All settings are command-line arguments.
    }

    protected override Command Program(int id) =>
        new(program, $"{id}", $"{FirstPort + Offset - 1}", Folder(id));
}
