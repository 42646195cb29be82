using Akka.Configuration;
using Akka.Persistence.Sql.Config;
using Microsoft.Data.Sqlite;
using static Akka.Zab.Journal.SqliteTables;

namespace Akka.Zab.Journal;

/// <summary>
/// The schema of the journal in a SQLite file. Both layouts have the columns of Akka.Persistence.Sql, so the same
/// statements work on them. A shared table has an index on persistence id and sequence number. An exclusive table holds
/// one persistence id, and the sequence number is its key, so a small write changes one page instead of two.
/// </summary>
internal sealed class JournalTable(SqliteConnection connection, EventJournalTableConfig table)
{
    /// <summary>The plug-in's setting by which a member says that the file is the one in its data folder.</summary>
    public const string ExclusiveKey = "exclusive-file";

    private readonly string name = table.Name;
    private readonly JournalTableColumnNames columns = table.ColumnNames;

    private string NoUniqueIndex => $"DROP INDEX IF EXISTS {name}_uq;";

    /// <summary>The table that a plug-in's configuration names.</summary>
    public static JournalTable Of(SqliteConnection connection, Config plugIn) =>
        new(connection, JournalRows.ConfigOf(plugIn).TableConfig.EventJournalTable);

    /// <summary>
    /// Creates the table if it is missing. Akka.Persistence.Sql adds two unused indexes and an autoincrement counter,
    /// each of which would add a page to every write. The counter is not needed, because the last row is never deleted.
    /// </summary>
    public void Prepare(bool isExclusive) => Run(
        connection,
        Exists(connection, name)
            ? NoIndex(columns.Created) + NoIndex(columns.SequenceNumber) + (IsExclusive() ? NoUniqueIndex : "")
            : Definition(isExclusive));

    /// <summary>True if the table is exclusive, and has a row of another persistence id.</summary>
    public bool Excludes(string persistenceId)
    {
        using var command = connection.CreateCommand();
        command.CommandText = $"SELECT 1 FROM [{name}] WHERE {columns.PersistenceId} IS NOT $id LIMIT 1";
        command.Parameters.AddWithValue("$id", persistenceId);
        return IsExclusive() && command.ExecuteScalar() is not null;
    }

    /// <summary>The statements that convert an exclusive table to a shared one. They need a transaction.</summary>
    public string Conversion() =>
        $"""
        {NoUniqueIndex}
        ALTER TABLE [{name}] RENAME TO [{name}_exclusive];
        {Definition(isExclusive: false)}
        INSERT INTO [{name}] SELECT * FROM [{name}_exclusive];
        DROP TABLE [{name}_exclusive];
        """;

    /// <summary>True if the table exists, and the sequence number is its key.</summary>
    public bool IsExclusive()
    {
        using var command = connection.CreateCommand();
        command.CommandText = "SELECT group_concat(name) FROM pragma_table_info($table) WHERE pk > 0";
        command.Parameters.AddWithValue("$table", name);
        return columns.SequenceNumber.Equals(command.ExecuteScalar());
    }

    private string Definition(bool isExclusive)
    {
        const string key = "NOT NULL PRIMARY KEY";
        var writer = table.UseWriterUuidColumn ? $",\n\t{Column(columns.WriterUuid)} NVarChar(128)      NULL" : "";
        var index = $"{name}_uq ON {name} ({columns.PersistenceId}, {columns.SequenceNumber})";
        return $"""
            CREATE TABLE IF NOT EXISTS [{name}]
            (
            	{Column(columns.Ordering)} INTEGER        {(isExclusive ? $"AS ([{columns.SequenceNumber}])" : key)},
            	{Column(columns.Created)} INTEGER        NOT NULL,
            	{Column(columns.Deleted)} Bit            NOT NULL,
            	{Column(columns.PersistenceId)} NVarChar(255)  NOT NULL,
            	{Column(columns.SequenceNumber)} INTEGER        {(isExclusive ? key : "NOT NULL")},
            	{Column(columns.Message)} VarBinary      NOT NULL,
            	{Column(columns.Tags)} NVarChar(100)      NULL,
            	{Column(columns.Manifest)} NVarChar(500)      NULL,
            	{Column(columns.Identifier)} INTEGER            NULL{writer}
            );
            {(isExclusive ? "" : $"CREATE UNIQUE INDEX IF NOT EXISTS {index};")}
            """;
    }

    private string NoIndex(string column) => $"DROP INDEX IF EXISTS {name}_{column}_idx;";
}
