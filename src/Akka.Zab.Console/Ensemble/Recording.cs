using System.Collections.Immutable;

namespace Akka.Zab.Pages.Ensemble;

/// <summary>
/// The events and the samples of a server. They outlive its actor system, which a long outage can restart. Only one
/// <see cref="Recorder"/> at a time writes them.
/// </summary>
internal sealed class Recording
{
    public EventLog Events { get; } = new();

    /// <summary>The samples of the last 15 minutes, oldest first.</summary>
    public ImmutableList<Sample> Samples { get; private set; } = [];

    public void Add(Sample sample) =>
        Samples = Samples.RemoveAll(old => sample.At - old.At > Timeline.Length).Add(sample);
}
