using System.Diagnostics;
using System.Globalization;

namespace Akka.Zab.Benchmarks.Ensembles;

/// <summary>Measures the CPU time of the Java and .NET JIT compilers in some processes.</summary>
internal sealed class CompilerTime(IReadOnlyList<int> processes)
{
    /// <summary>The names of the compiler threads, as Linux truncates them.</summary>
    private static readonly string[] Names = ["C1 Compiler", "C2 Compiler", ".NET Tiered"];

    private readonly Dictionary<string, long> before = Nanoseconds(processes);
    private readonly Stopwatch watch = Stopwatch.StartNew();

    /// <summary>The average number of cores that the compilers have used. Threads that have exited are not counted.</summary>
    public double Cores() =>
        Nanoseconds(processes).Sum(thread => thread.Value - before.GetValueOrDefault(thread.Key)) / watch.Elapsed.TotalNanoseconds;

    private static Dictionary<string, long> Nanoseconds(IReadOnlyList<int> processes)
    {
        var times = new Dictionary<string, long>();
        foreach (var thread in processes.SelectMany(process => Directory.GetDirectories($"/proc/{process}/task")))
        {
            try
            {
                var name = File.ReadAllText($"{thread}/comm");
                if (Names.Any(compiler => name.StartsWith(compiler, StringComparison.Ordinal)))
                    times[thread] = long.Parse(File.ReadAllText($"{thread}/schedstat").Split(' ')[0], CultureInfo.InvariantCulture);
            }
            catch (IOException)
            {
                // The thread has just ended.
            }
        }

        return times;
    }
}
