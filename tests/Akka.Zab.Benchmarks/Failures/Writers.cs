using Akka.Zab.Benchmarks.Ensembles;

namespace Akka.Zab.Benchmarks.Failures;

/// <summary>One <see cref="Writer"/> at each of some servers.</summary>
internal sealed class Writers(Ensemble ensemble, IEnumerable<int> servers) : IDisposable
{
    private readonly Writer[] all = [.. servers.Select(server => Writer.For(ensemble, server))];

    public int Disconnects => all.Sum(static writer => writer.Disconnects);

    /// <summary>Completes when each server has acknowledged a write.</summary>
    public Task WriteAsync() => WritePastAsync(Task.CompletedTask);

    /// <inheritdoc cref="Writer.WritePastAsync"/>
    public Task WritePastAsync(Task signal, Action? acknowledged = null) =>
        Task.WhenAll(all.Select(writer => writer.WritePastAsync(signal, acknowledged)));

    public void Dispose()
    {
        foreach (var writer in all)
            writer.Dispose();
    }
}
