using System.Data.Common;
using System.IO.Compression;

namespace Walrus.S3.Catalog;

/// <summary>A row in a snapshot. Missing columns are read as null.</summary>
internal sealed record SavedRow(string Table, string[] Columns, object?[] Values)
{
    public object? this[string column] => Values.ElementAtOrDefault(Array.IndexOf(Columns, column));
}

/// <summary>
/// Writes and loads catalog rows in a format that works with both SQLite and PostgreSQL. A snapshot is one gzip member, so snapshots can be
/// concatenated to form a chain. Each contains the schema version, the last id, the ids to delete, and each table's name, columns and rows.
/// </summary>
internal static class SnapshotFormat
{
    private const int BufferBytes = 64 << 10, IdsPerStatement = 5000, RowsPerReport = 10_000;

    // The indexes of the saved tables that have a row which changed after the change $1.
    private static readonly string ChangedTables = string.Join(" UNION ALL ", CatalogSchema.SavedTables.Select(static (saved, index) =>
        $"SELECT {index} WHERE EXISTS (SELECT 1 FROM change c CROSS JOIN {saved.Table} t WHERE c.id > $1 AND t.id = c.row_id)"));

    private enum ValueKind : byte { Null, Number, Text, Bytes }

    /// <summary>Saves a catalog that this release has opened. Returns the number of rows written.</summary>
    public static async Task<long> SaveAsync(SqlSession db, Stream destination, bool onlyChanges, Action<long>? progress = null)
    {
        bool hasHolds = await db.FindLastHoldAsync() > 0;
        return await SaveTablesAsync(db, destination, CatalogSchema.SavedTablesOf(CatalogSchema.Version, hasHolds), onlyChanges, progress);
    }

    public static Task<long> SaveTablesAsync(
        SqlSession db, Stream destination, IReadOnlyList<(string Table, string Filter)> tables, bool onlyChanges, Action<long>? progress) =>
        WriteAsync(db, new GZipStream(destination, CompressionLevel.Fastest, leaveOpen: true), tables, onlyChanges ? 0 : null, progress);

    /// <summary>
    /// Saves the rows that changed after <c>afterChange</c>, or all rows if it is null. Only a full save is compressed, because recent rows
    /// mostly contain small encrypted files.
    /// </summary>
    public static async Task SaveStepAsync(SqlSession db, Stream destination, long? afterChange, CancellationToken cancellationToken)
    {
        // A step usually has one request's changes, so it leaves out the tables that have none.
        IReadOnlyList<(string, string)> tables = afterChange is > 0 and { } after
            ? await db.QueryAsync(ChangedTables, static row => CatalogSchema.SavedTables[row.GetInt32(0)], after)
            : CatalogSchema.SavedTables;
        CompressionLevel level = afterChange is null ? CompressionLevel.Fastest : CompressionLevel.NoCompression;
        GZipStream compressed = new(destination, level, leaveOpen: true);
        await WriteAsync(db, compressed, tables, afterChange, _ => cancellationToken.ThrowIfCancellationRequested());
    }

    /// <summary>
    /// Replaces all rows with those of a snapshot chain, and clears the tracked changes. The table names in the chain are trusted.
    /// </summary>
    public static async Task LoadAsync(SqlSession db, Stream source, Action<long>? progress = null)
    {
        db.AllowLongStatements();
        string resume = await db.SuspendTriggersAsync();
        foreach ((string table, _) in CatalogSchema.SavedTables)
            await db.TruncateAsync(table);

        // TRUNCATE would block requests that read this table, instead of letting them be rejected.
        db.Execute("DELETE FROM change");
        ProgressTable.Forget(db, ProgressTable.SnapshotCheck);
        bool lacksLocks = await LoadChainAsync(db, source, new RowCounter(progress));
        await db.RunScriptAsync(resume);
        DroppedLocks.BeginSearch(db);
        if (lacksLocks)
            await db.RunScriptAsync(LockTable.AddMissingRows);
        await db.RecordRestoreAsync();
    }

    /// <summary>Reads the rows of the given tables from a chain, including rows that a later snapshot replaces or deletes.</summary>
    public static IEnumerable<SavedRow> ReadTables(Stream source, params string[] wanted)
    {
        GZipStream compressed = new(source, CompressionMode.Decompress, leaveOpen: true);
        using BinaryReader reader = new(new BufferedStream(compressed, BufferBytes));
        while (reader.BaseStream.ReadByte() >= 0)
        {
            (_, _) = (reader.ReadInt64(), ReadRows(reader, reader.ReadString()).Count());
            for (int tables = reader.ReadInt32(); tables > 0; tables--)
            {
                (string table, string columns) = (reader.ReadString(), reader.ReadString());
                string[] names = columns.Split(',');
                foreach (object?[] row in ReadRows(reader, columns).Where(_ => wanted.Contains(table)))
                    yield return new SavedRow(table, names, row);
            }
        }
    }

    /// <summary>
    /// Loads a chain, and returns whether any part of it was written by the release that supported locks but not lock records.
    /// </summary>
    private static async Task<bool> LoadChainAsync(SqlSession db, Stream source, RowCounter rows)
    {
        bool lacksLocks = false;
        GZipStream compressed = new(source, CompressionMode.Decompress, leaveOpen: true);
        using BinaryReader reader = new(new BufferedStream(compressed, BufferBytes));
        while (reader.BaseStream.ReadByte() is >= 0 and var version)
        {
            if (version > CatalogSchema.Version)
            {
                throw S3Exception.InvalidRequest(
                    $"The snapshot has version {version}, but this server knows only {CatalogSchema.Version}. Run the newer release.");
            }

            lacksLocks |= version == 3;
            db.LastId = reader.ReadInt64();
            foreach (long[] ids in ReadRows(reader, reader.ReadString()).Select(static row => (long)row[0]!).Chunk(IdsPerStatement))
            {
                foreach ((string table, _) in CatalogSchema.SavedTables)
                    db.Execute($"DELETE FROM {table} WHERE id {db.InList}", ids);
                await db.FlushAsync();
            }

            for (int tables = reader.ReadInt32(); tables > 0; tables--)
            {
                (string table, string columns) = (reader.ReadString(), reader.ReadString());
                await db.InsertRowsAsync(table, columns, ReadRows(reader, columns).Select(rows.Add));
            }
        }

        return lacksLocks;
    }

    private static async Task<long> WriteAsync(
        SqlSession db, GZipStream compressed, IReadOnlyList<(string Table, string Filter)> tables, long? afterChange,
        Action<long>? progress)
    {
        string changes = afterChange > 0 ? "change WHERE id > $1" : "change";
        object?[] values = afterChange > 0 ? [afterChange] : [];
        await using BinaryWriter writer = new(new BufferedStream(compressed, BufferBytes));
        long version = await db.ReadVersionAsync();
        writer.Write((byte)version);
        writer.Write(await db.NumberAsync("SELECT last_id FROM state"));

        // Write the ids of the changed rows first. The loader deletes these rows, and then inserts those that still exist.
        string limit = afterChange is null ? " LIMIT 0" : "";
        await WriteRowsAsync(db, $"SELECT DISTINCT row_id FROM {changes}{limit}", values, writer, new RowCounter(null));
        writer.Write(tables.Count);
        RowCounter rows = new(progress);
        foreach ((string table, string filter) in tables)
        {
            writer.Write(table);
            string changed = afterChange is null ? "" : $" AND id IN (SELECT row_id FROM {changes})";

            // A prepared SELECT * fails once its table has gained a column. The table alias therefore contains the schema version: after a
            // migration, the statement has a different text and is prepared again.
            await WriteRowsAsync(db, $"SELECT * FROM {table} v{version} WHERE {filter} <> 0{changed}", values, writer, rows);
        }

        return rows.Count;
    }

    private static async Task WriteRowsAsync(SqlSession db, string query, object?[] values, BinaryWriter writer, RowCounter rows)
    {
        await using DbDataReader row = await db.OpenAsync(query, values);
        writer.Write(string.Join(',', Enumerable.Range(0, row.FieldCount).Select(row.GetName)));
        while (await row.ReadAsync())
        {
            rows.Add(row);
            writer.Write(true);
            for (int column = 0; column < row.FieldCount; column++)
                WriteValue(writer, row[column]);
        }

        writer.Write(false);
    }

    private static IEnumerable<object?[]> ReadRows(BinaryReader reader, string columns)
    {
        string[] names = columns.Split(',');
        while (reader.ReadBoolean())
            yield return Array.ConvertAll(names, _ => ReadValue(reader));
    }

    private static void WriteValue(BinaryWriter writer, object value)
    {
        switch (value)
        {
            case long number:
                writer.Write((byte)ValueKind.Number);
                writer.Write7BitEncodedInt64(number);
                break;
            case string text:
                writer.Write((byte)ValueKind.Text);
                writer.Write(text);
                break;
            case byte[] bytes:
                writer.Write((byte)ValueKind.Bytes);
                writer.Write7BitEncodedInt(bytes.Length);
                writer.Write(bytes);
                break;
            default:
                writer.Write(
                    value is DBNull ? (byte)ValueKind.Null : throw new InvalidDataException($"A column holds a {value.GetType()}."));
                break;
        }
    }

    private static object? ReadValue(BinaryReader reader) => (ValueKind)reader.ReadByte() switch
    {
        ValueKind.Null => null,
        ValueKind.Number => reader.Read7BitEncodedInt64(),
        ValueKind.Text => reader.ReadString(),
        ValueKind.Bytes => reader.ReadBytes(reader.Read7BitEncodedInt()),
        ValueKind other => throw new InvalidDataException($"The snapshot has a value of the unknown kind {other}."),
    };

    private sealed class RowCounter(Action<long>? progress)
    {
        public long Count { get; private set; }

        public T Add<T>(T row)
        {
            if (++Count % RowsPerReport == 0)
                progress?.Invoke(Count);
            return row;
        }
    }
}
