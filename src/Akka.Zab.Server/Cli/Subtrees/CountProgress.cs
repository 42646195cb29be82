using Akka.Zab.Server.Cli.Output;

namespace Akka.Zab.Server.Cli.Subtrees;

/// <summary>Shows a growing count on a progress line.</summary>
internal sealed class CountProgress(ProgressLine line, string label) : IProgress<int>
{
    public void Report(int value)
    {
        if (value % 64 == 0) line.Report($"{label}: {value:N0}");
    }
}
