using Akka.Persistence.Sql.Journal.Types;
using Microsoft.Data.Sqlite;

namespace Akka.Zab.Journal;

/// <summary>Where <see cref="SqliteJournal"/> keeps the rows of a persistence id.</summary>
internal interface IJournalStore
{
    /// <summary>Appends rows atomically. They are durable when it returns.</summary>
    /// <exception cref="SqliteException">No row was written. A retry must come before any other write.</exception>
    /// <exception cref="LostRowsException">A row would have no predecessor; none was written.</exception>
    /// <exception cref="SyncFailedException">The rows may be lost, and every later call fails.</exception>
    void Write(IReadOnlyList<JournalRow> rows);

    /// <summary>The highest sequence number ever used for a persistence id; 0 if there is none.</summary>
    long Highest(string persistenceId);

    /// <summary>Reads the rows of a range that are not deleted, in order.</summary>
    IEnumerable<JournalRow> Read(string persistenceId, long from, long to);

    /// <summary>The lowest sequence number, and the highest one up to a limit; 0 if there is none.</summary>
    (long Lowest, long Highest) Extent(string persistenceId, long to);

    /// <summary>
    /// Deletes the rows before a number, in a transaction that a later call commits. So deleting needs no fsync of its
    /// own, and yet every commit is synced, which <see cref="WriteAheadLog"/> relies on.
    /// </summary>
    void DeleteBefore(string persistenceId, long number);

    /// <summary>Deletes the rows up to a number. The last is only marked, so that its number is not reused.</summary>
    void MarkDeleted(string persistenceId, long number);
}
