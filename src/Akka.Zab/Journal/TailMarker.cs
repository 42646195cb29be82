using System.Buffers.Binary;
using Akka.Persistence.Sql.Config;
using Akka.Persistence.Sql.Journal.Types;
using Akka.Zab.Tree;
using Microsoft.Data.Sqlite;

namespace Akka.Zab.Journal;

/// <summary>
/// The last row of a table that continues in a tail. Earlier releases and other plug-ins do not know its kind, so they
/// stop instead of running without the tail's rows. Its bytes are the row's checksum and the three fields.
/// </summary>
/// <param name="FirstRow">The first row that counts in the tail, and the marker's own sequence number.</param>
/// <param name="Id">A random number that ties the files to this table.</param>
/// <param name="NewestFile">The file that must exist; 0 if the table has all rows, and the files are obsolete.</param>
internal sealed record TailMarker(long FirstRow, long Id, long NewestFile)
{
    private const string Manifest = "tail/1";

    /// <summary>Reads the marker of a persistence id; null if it has none, or a damaged one.</summary>
    public static TailMarker? Find(SqliteConnection connection, EventJournalTableConfig table, string persistenceId)
    {
        if (!SqliteTables.Exists(connection, table.Name))
            return null;
        var columns = table.ColumnNames;
        using var command = connection.CreateCommand();
        command.CommandText =
            $"""
            SELECT {columns.SequenceNumber}, {columns.Message},
              {columns.Manifest} IS '{Manifest}' AND {columns.Identifier} IS {RowFormat.SerializerId}
                AND {columns.Deleted} IS 0 AND typeof({columns.Message}) = 'blob'
            FROM [{table.Name}] WHERE {columns.PersistenceId} = $id ORDER BY {columns.SequenceNumber} DESC LIMIT 1
            """;
        command.Parameters.AddWithValue("$id", persistenceId);
        using var row = command.ExecuteReader();
        if (!row.Read() || !row.GetBoolean(2) || row.GetFieldValue<byte[]>(1) is not { Length: 28 } bytes)
            return null;
        var marker = new TailMarker(row.GetInt64(0), Field(12), Field(20));
        return bytes.SequenceEqual(marker.ToRow(persistenceId).Message) ? marker : null;

        long Field(int offset) => BinaryPrimitives.ReadInt64LittleEndian(bytes.AsSpan(offset));
    }

    public JournalRow ToRow(string persistenceId)
    {
        var bytes = new ByteWriter(28);
        bytes.UInt32(0);
        bytes.Int64(FirstRow);
        bytes.Int64(Id);
        bytes.Int64(NewestFile);
        bytes.PutUInt32(0, RowFormat.ChecksumOf(Manifest, bytes.Written));
        return new JournalRow
        {
            PersistenceId = persistenceId,
            SequenceNumber = FirstRow,
            Manifest = Manifest,
            Identifier = RowFormat.SerializerId,
            Message = bytes.ToArray(),
        };
    }
}
