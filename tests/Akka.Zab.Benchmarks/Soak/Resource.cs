using Akka.Zab.Benchmarks.Ensembles;

namespace Akka.Zab.Benchmarks.Soak;

/// <summary>Something that a server must not accumulate.</summary>
/// <param name="Name">Its name in the output.</param>
/// <param name="Tolerance">The growth that still counts as level.</param>
/// <param name="ReadAsync">Measures it at one server.</param>
internal sealed record Resource(string Name, long Tolerance, Func<Ensemble, int, Task<long>> ReadAsync)
{
    public static IReadOnlyList<Resource> All { get; } =
    [
        new("heap KiB", 1024, static async (ensemble, id) => await ensemble.LiveHeapAsync(id) / 1024),
        new("threads", 4, static (ensemble, id) => CountAsync($"/proc/{ensemble.ProcessOf(id)}/task")),
        new("descriptors", 8, static (ensemble, id) => CountAsync($"/proc/{ensemble.ProcessOf(id)}/fd")),
    ];

    /// <summary>The medians of the second and the last third of the samples. Caches fill during the first.</summary>
    public static (long Earlier, long Later) Levels(IReadOnlyList<long> samples)
    {
        var third = samples.Count / 3;
        return (Median(samples.Skip(third).Take(third)), Median(samples.TakeLast(third)));

        long Median(IEnumerable<long> part) => part.Order().ElementAt(third / 2);
    }

    private static Task<long> CountAsync(string folder) =>
        Task.FromResult(Directory.EnumerateFileSystemEntries(folder).LongCount());
}
