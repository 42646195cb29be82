namespace Akka.Zab.Benchmarks.Ensembles;

/// <summary>Servers that do only what no ensemble can leave out: <c>Load/zkfloor.c</c> says what that is.</summary>
internal sealed class FloorEnsemble(string folder, string program) : Ensemble(Floor, folder, FirstPort)
{
    public const string Floor = "floor";

    private const int FirstPort = 27181;

    /// <exception cref="NotSupportedException">Always: it has no heap to speak of.</exception>
    public override Task<long> LiveHeapAsync(int id) => throw new NotSupportedException("The floor keeps nothing.");

    protected override void Configure(int id)
    {
        // Everything is in its arguments.
    }

    protected override Command Program(int id) =>
        new(program, $"{id}", $"{FirstPort + Offset - 1}", Folder(id));
}
