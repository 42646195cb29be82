using System.Diagnostics;
using System.Globalization;
using Akka.Zab.Benchmarks.Ensembles;

namespace Akka.Zab.Benchmarks.SideBySide;

/// <summary>Runs <c>CuratorLoad.java</c>. One process serves all turns, so that its compiled code is kept.</summary>
internal sealed class CuratorProcess : IDisposable
{
    // These follow ZK_CLASSPATH, so a Curator there takes precedence.
    private static readonly string[] DebianJars = ["curator-client", "curator-framework", "curator-recipes", "guava"];

    private Process? _java;

    /// <summary>The process, once it has started.</summary>
    public IReadOnlyList<int> Processes => _java is null ? [] : [_java.Id];

    /// <summary>Returns the operations per second and their mean time, with one client for each host.</summary>
    public async Task<(double PerSecond, double Ms)> MeasureAsync(string load, string[] hosts, double seconds)
    {
        _java ??= Start();
        var request = FormattableString.Invariant($"{load} {seconds} {string.Join(' ', hosts)}");
        await _java.StandardInput.WriteLineAsync(request);
        return (await _java.StandardOutput.ReadLineAsync())?.Split(' ') is [var perSecond, var ms]
            ? (double.Parse(perSecond, CultureInfo.InvariantCulture), double.Parse(ms, CultureInfo.InvariantCulture))
            : throw new InvalidOperationException(
                "Curator has exited. It needs a JDK, and its jars in ZK_CLASSPATH or from libcurator-recipes-java.");
    }

    public void Dispose()
    {
        _java?.Kill();
        _java?.Dispose();
    }

    private static Process Start()
    {
        var jars = DebianJars.Select(jar => $"/usr/share/java/{jar}.jar").Prepend(ZooKeeperEnsemble.ClassPath);
        var source = Path.Combine(LoadTools.Sources, "CuratorLoad.java");
        var java = new Command(ZooKeeperProcess.Java, "-cp", string.Join(':', jars), source) { InheritsErrors = true };
        return java.Start();
    }
}
