using Akka.Zab.Benchmarks.Ensembles;

namespace Akka.Zab.Benchmarks.SideBySide;

/// <summary>How much is measured.</summary>
internal sealed record Settings(int Rounds, double Seconds, IReadOnlyList<Row> Rows)
{
    /// <summary>Before each round, over all kinds of load: time for both machines' compilers.</summary>
    public double WarmUpSeconds { get; init; } = Number("WARMUP_SECS", 25);

    /// <summary>How often each system is given each load in a round.</summary>
    public int Turns { get; init; } = (int)Number("TURNS", 3);

    /// <summary>The most attempts at one turn, which is repeated while the JIT compilers are busy.</summary>
    public int Attempts { get; init; } = (int)Number("ATTEMPTS", 20);

    /// <summary>Leaders killed one after the other, of each system.</summary>
    public int Kills { get; } = (int)Number("KILLS", 5);

    /// <summary>The share of refused writes among the requests during those kills.</summary>
    public double RefusedPercent { get; } = Number("REFUSED_PERCENT", 1);

    /// <summary>The duration of each measurement of the slowest single writes.</summary>
    public double TailSeconds { get; } = Number("TAIL_SECS", 60);

    public int Znodes { get; } = (int)Number("ZNODES", 1_000_000);

    /// <summary>For how long the mixed load runs in which the longest stall is looked for.</summary>
    public double StallSeconds { get; } = Number("STALL_SECS", 60);

    public int Restarts { get; } = (int)Number("RESTARTS", 3);

    public int Clients { get; } = (int)Number("CLIENTS", 5_000);

    /// <summary>The size of a fleet.</summary>
    public int Sessions { get; } = Count("SESSIONS", 10_000);

    /// <summary>The sessions of a fleet that list all its members at once.</summary>
    public int Herd { get; } = Count("HERD", 1_000);

    public int StormSessions { get; } = Count("STORM_SESSIONS", 2_000);

    public int StormTimeoutSeconds { get; } = Count("STORM_TIMEOUT_SECS", 10);

    /// <summary>The time limit of each step of a fleet or a storm.</summary>
    public int StepSeconds { get; } = Count("STEP_SECS", 60);

    public bool Wants(string key) => Rows.Any(row => row.Key == key);

    public bool Wants(Part part) => Rows.Any(row => row.Part == part);

    /// <summary>Reads an environment variable.</summary>
    /// <exception cref="FormatException">The setting is no number.</exception>
    public static double Number(string variable, double otherwise) =>
        Environment.GetEnvironmentVariable(variable) is { Length: > 0 } given
            ? double.Parse(given, System.Globalization.CultureInfo.InvariantCulture) : otherwise;

    private static int Count(string variable, int otherwise) => (int)Number(variable, otherwise) is > 0 and var count
        ? count : throw new ArgumentException($"{variable} must be at least 1.");
}

/// <summary>A system under measurement, and what measures it.</summary>
internal sealed record Bench(Settings Settings, Ensemble Ensemble, LoadTools Tools, Samples Samples)
{
    /// <summary>True if a server or a load generator has caused the exception.</summary>
    public static bool IsFailedLoad(Exception e) => e is InvalidOperationException or IOException or KeyNotFoundException
        or InvalidDataException or OperationCanceledException or System.Net.Sockets.SocketException
        or TimeoutException or Client.ZabException;

    /// <summary>Other processes that generate load, and have a JIT compiler.</summary>
    public IReadOnlyList<int> Clients { get; init; } = [];

    private CompilerTime? Compilers { get; init; }

    /// <summary>Starts to measure the JIT compilers of the servers and of their clients.</summary>
    public CompilerTime MeasureCompilers() => new([.. Ensemble.Processes, .. Clients, Environment.ProcessId]);

    /// <summary>Runs a measurement, whose results are marked if the JIT compilers were busy until then.</summary>
    public async Task TakeTurnAsync(Func<Bench, Task> measure)
    {
        using var compilers = MeasureCompilers();
        await measure(this with { Compilers = compilers });
    }

    public void Add(string key, double value) => Samples.Add(Ensemble.Name, key, value, Compilers?.WereBusy() ?? false);

    /// <summary>Adds each result for which the row <c>prefix-name</c> is wanted.</summary>
    public void Add(string prefix, IReadOnlyDictionary<string, double> results)
    {
        foreach (var (name, value) in results.Where(result => Settings.Wants($"{prefix}-{result.Key}")))
            Add($"{prefix}-{name}", value);
    }

    public Task<IReadOnlyDictionary<string, double>> FloodAsync(FormattableString arguments) =>
        Tools.RunAsync("zkflood", Ensemble, FormattableString.Invariant(arguments));

    /// <summary>Measures a row, if it is wanted.</summary>
    public Task TryAsync(string key, Func<Task> measure) => Settings.Wants(key) ? TryAnywayAsync(key, measure) : Task.CompletedTask;

    /// <summary>A load that fails is told of. It is a result that the table lacks, and no reason to lose the others.</summary>
    public async Task TryAnywayAsync(string what, Func<Task> load)
    {
        try
        {
            await load();
        }
        catch (Exception e) when (IsFailedLoad(e))
        {
            await Console.Error.WriteLineAsync($"{Ensemble.Name}, {what}: {e.Message}");
        }
    }
}
