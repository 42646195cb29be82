using System.Collections.Immutable;
using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence;
using Akka.Persistence.Journal;

namespace Akka.Zab.FailoverApp;

/// <summary>
/// A journal that all nodes share, with an empty file for each event. Like a table's unique index, it refuses a
/// sequence number only until that is deleted. Unlike SQLite, it has no lock that a frozen process could keep.
/// </summary>
internal sealed class FileJournal(Config config) : AsyncWriteJournal
{
    private readonly string _folder = config.GetString("folder");

    public override Task ReplayMessagesAsync(
        IActorContext context, string persistenceId, long fromSequenceNr, long toSequenceNr, long max,
        Action<IPersistentRepresentation> recoveryCallback)
    {
        foreach (var number in NumbersOf(persistenceId).Where(one => fromSequenceNr <= one && one <= toSequenceNr))
            recoveryCallback(new Persistent(Ledger.Entry, number, persistenceId));
        return Task.CompletedTask;
    }

    public override Task<long> ReadHighestSequenceNrAsync(
        string persistenceId, long fromSequenceNr, CancellationToken cancellationToken) =>
        Task.FromResult(NumbersOf(persistenceId).LastOrDefault());

    protected override async Task<IImmutableList<Exception>> WriteMessagesAsync(
        IEnumerable<AtomicWrite> messages, CancellationToken cancellationToken)
    {
        AtomicWrite[] writes = [.. messages];
        // Most pauses of a busy entity thus fall between its last check and the write. A database would not cancel it.
        await Task.Delay(Job.Duration, CancellationToken.None);
        foreach (var write in writes)
            File.OpenHandle(FileOf(write.PersistenceId, write.LowestSequenceNr), FileMode.CreateNew, FileAccess.Write)
                .Dispose();
        return null!;
    }

    protected override Task DeleteMessagesToAsync(
        string persistenceId, long toSequenceNr, CancellationToken cancellationToken)
    {
        foreach (var number in NumbersOf(persistenceId).SkipLast(1).Where(one => one <= toSequenceNr))
            File.Delete(FileOf(persistenceId, number));
        return Task.CompletedTask;
    }

    private string FileOf(string persistenceId, long number) => $"{_folder}/{persistenceId}/{number}";

    private IEnumerable<long> NumbersOf(string persistenceId) => Directory.CreateDirectory($"{_folder}/{persistenceId}")
        .GetFiles().Select(static file => NodeEvent.Number(file.Name)).Order();
}
