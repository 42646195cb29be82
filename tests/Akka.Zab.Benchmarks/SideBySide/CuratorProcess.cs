using System.Diagnostics;
using System.Globalization;
using Akka.Zab.Benchmarks.Ensembles;

namespace Akka.Zab.Benchmarks.SideBySide;

/// <summary>Runs a Java program. One process serves all turns, so that its compiled code is kept.</summary>
/// <param name="program">A source file in the folder <c>Load</c>.</param>
internal sealed class CuratorProcess(string program = "CuratorLoad.java") : IDisposable
{
    // These follow ZK_CLASSPATH, so a Curator there takes precedence.
    private static readonly string[] DebianJars = ["curator-client", "curator-framework", "curator-recipes", "guava"];

    private Process? _java;

    /// <summary>The process, once it has started.</summary>
    public IReadOnlyList<int> Processes => _java is null ? [] : [_java.Id];

    /// <summary>Returns a lock's acquisitions per second and their mean time, with one client for each host.</summary>
    public async Task<(double PerSecond, double Ms)> MeasureAsync(string name, string[] hosts, double seconds)
    {
        var answer = await RunAsync(FormattableString.Invariant($"{name} {seconds} {string.Join(' ', hosts)}"));
        return (answer[0], answer[1]);
    }

    /// <summary>Sends the program a line, and returns the numbers of its answer.</summary>
    public async Task<double[]> RunAsync(string request)
    {
        var java = Start();
        await java.StandardInput.WriteLineAsync(request);
        return await java.StandardOutput.ReadLineAsync() is { } answer
            ? [.. answer.Split(' ').Select(static number => double.Parse(number, CultureInfo.InvariantCulture))]
            : throw new InvalidOperationException(
                "Curator has exited. It needs a JDK, and its jars in ZK_CLASSPATH or from libcurator-recipes-java.");
    }

    public void Dispose()
    {
        _java?.Kill();
        _java?.Dispose();
    }

    /// <summary>Starts the program, unless it has been started.</summary>
    public Process Start()
    {
        var jars = DebianJars.Select(jar => $"/usr/share/java/{jar}.jar").Prepend(ZooKeeperEnsemble.ClassPath);
        var source = Path.Combine(LoadTools.Sources, program);
        var java = new Command(ZooKeeperProcess.Java, "-cp", string.Join(':', jars), source) { InheritsErrors = true };
        return _java ??= java.Start();
    }
}
