using System.Diagnostics;
using System.Globalization;

namespace Akka.Zab.Benchmarks.Ensembles;

/// <summary>The processor time that the compilers of Java and of .NET take in some processes, from now on.</summary>
internal sealed class CompilerTime(IReadOnlyList<int> processes)
{
    /// <summary>Of their threads, as far as Linux keeps a name.</summary>
    private static readonly string[] Names = ["C1 Compiler", "C2 Compiler", ".NET Tiered"];

    private readonly Dictionary<string, long> before = Nanoseconds(processes);
    private readonly Stopwatch watch = Stopwatch.StartNew();

    /// <summary>How many cores they have kept busy on average. A thread that has ended is not counted.</summary>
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
