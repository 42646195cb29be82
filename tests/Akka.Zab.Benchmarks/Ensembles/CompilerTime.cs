using System.Diagnostics;
using System.Globalization;

namespace Akka.Zab.Benchmarks.Ensembles;

/// <summary>Measures the CPU time of the Java and .NET JIT compilers in some processes.</summary>
internal sealed class CompilerTime : IDisposable
{
    /// <summary>The share of a core above which the compilers count as busy.</summary>
    public const double BusyCores = 0.05;

    /// <summary>The names of the compiler threads, as Linux truncates them.</summary>
    private static readonly string[] Names = ["C1 Compiler", "C2 Compiler", ".NET Tiered"];

    // .NET's compiler thread exits after 4 s without work, and its CPU time is then no longer readable.
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(3);

    private readonly IReadOnlyList<int> _processes;
    private readonly Dictionary<string, long> _nanosecondsByThread = [];
    private readonly long _before;
    private readonly Stopwatch _watch = Stopwatch.StartNew();
    private readonly Timer _poll;

    public CompilerTime(IReadOnlyList<int> processes)
    {
        _processes = processes;
        _before = Nanoseconds();
        _poll = new Timer(_ => Nanoseconds(), null, PollInterval, PollInterval);
    }

    /// <summary>True if the compilers have so far used more than <see cref="BusyCores"/> on average.</summary>
    public bool WereBusy() => Nanoseconds() - _before > BusyCores * _watch.Elapsed.TotalNanoseconds;

    public void Dispose() => _poll.Dispose();

    private static string[] Threads(int process)
    {
        try
        {
            return Directory.GetDirectories($"/proc/{process}/task");
        }
        catch (IOException)
        {
            // The measurement has killed this server.
            return [];
        }
    }

    private long Nanoseconds()
    {
        lock (_nanosecondsByThread)
        {
            foreach (var thread in _processes.SelectMany(Threads))
                Read(thread);
            return _nanosecondsByThread.Values.Sum();
        }
    }

    private void Read(string thread)
    {
        try
        {
            var name = File.ReadAllText($"{thread}/comm");
            if (Names.Any(compiler => name.StartsWith(compiler, StringComparison.Ordinal)))
            {
                _nanosecondsByThread[thread] =
                    long.Parse(File.ReadAllText($"{thread}/schedstat").Split(' ')[0], CultureInfo.InvariantCulture);
            }
        }
        catch (IOException)
        {
            // The thread has just ended.
        }
    }
}
