using System.Diagnostics.CodeAnalysis;
using Microsoft.Data.Sqlite;
using Walrus.Core.Identifiers;
using Walrus.Hosting.Backups.Targets;

namespace Walrus.Hosting.Backups.Runs;

/// <summary>Why a backup lacks a blob.</summary>
internal enum Absence
{
    /// <summary>Nobody can want the blob back: it was deleted meanwhile, is blocked, or was never encoded correctly.</summary>
    Excused = 1,

    /// <summary>The blob should be there.</summary>
    Lost,
}

/// <summary>A needed blob, and what the target has of it.</summary>
/// <param name="IsUsed">Whether S3's names in the archive refer to it.</param>
/// <param name="LastBackup">The newest backup that needs it.</param>
/// <param name="Copies">The copies that are not marked as damaged.</param>
/// <param name="NextCopy">The name under which to store it again.</param>
internal sealed record IndexedBlob(ListedBlob Blob, bool IsUsed, long LastBackup, BlobCopy[] Copies, BlobCopy NextCopy);

/// <summary>
/// Compares the blobs that backups need with the files that a target has. There may be many millions of each, in different orders, so they
/// are kept in a temporary SQLite database, which leaves memory once it outgrows its cache. The methods may be called concurrently.
/// </summary>
internal sealed class BlobIndex : IDisposable
{
    private const int RowsPerPage = 1000;

    private const string Schema = """
        PRAGMA journal_mode = OFF; PRAGMA synchronous = OFF; PRAGMA temp_store = FILE; PRAGMA cache_size = -16384;
        CREATE TABLE blob (
            id BLOB PRIMARY KEY, hash TEXT NOT NULL, encoding INT NOT NULL DEFAULT 1, size INT NOT NULL DEFAULT 0,
            is_used INT NOT NULL DEFAULT 0, last_backup INT, absence INT) WITHOUT ROWID;
        CREATE TABLE copy (hash TEXT, number INT, is_stored INT, is_marked INT, PRIMARY KEY (hash, number)) WITHOUT ROWID;
        BEGIN
        """;

    private const string IntactCopies = "FROM copy c WHERE c.hash = b.hash AND NOT c.is_marked";

    private readonly BackupTarget _target;
    private readonly SqliteConnection _database = new("Data Source=;Pooling=False");
    private readonly Dictionary<string, SqliteCommand> _commands = [];
    private readonly Lock _lock = new();

    public BlobIndex(BackupTarget target)
    {
        _target = target;
        _database.Open();
        Execute(Schema);
    }

    /// <summary>Notes that S3's names refer to a blob. Unless it is also added, the ledger lacks it, and so does the backup.</summary>
    public void AddUsed(BlobId blob) =>
        Execute("INSERT OR IGNORE INTO blob (id, hash, is_used) VALUES (@0, @1, 1)", blob.Bytes.ToArray(), _target.HashOf(blob));

    /// <summary>Notes that a backup needs a blob. Add the backups in the order of their numbers.</summary>
    public void Add(ListedBlob blob, long backup) => Execute(
        """
        INSERT INTO blob (id, hash, encoding, size, last_backup) VALUES (@0, @1, @2, @3, @4)
        ON CONFLICT (id) DO UPDATE SET encoding = @2, size = @3, last_backup = @4
        """,
        blob.Id.Bytes.ToArray(), _target.HashOf(blob.Id), (int)blob.Encoding, blob.Size, backup);

    public void MarkAbsent(BlobId blob, Absence why) =>
        Execute("UPDATE blob SET absence = @1 WHERE id = @0", blob.Bytes.ToArray(), (int)why);

    /// <summary>Reads which copies the target has now.</summary>
    public async Task LoadCopiesAsync(ProgressLog progress, CancellationToken cancellationToken)
    {
        Execute("DELETE FROM copy");
        long count = 0;
        await foreach (BlobCopy copy in _target.ListCopiesAsync(TargetNames.Blobs, cancellationToken))
        {
            Execute("INSERT OR IGNORE INTO copy VALUES (@0, @1, 1, 0)", copy.Hash, copy.Number);
            progress.Report($"Found {++count:N0} blobs in the target", cancellationToken);
        }

        await foreach (BlobCopy mark in _target.ListCopiesAsync(TargetNames.Damaged, cancellationToken))
            Execute("INSERT INTO copy VALUES (@0, @1, 0, 1) ON CONFLICT DO UPDATE SET is_marked = 1", mark.Hash, mark.Number);
        await _target.RequirePresentAsync(cancellationToken);
    }

    /// <summary>Lists all blobs, in the order of their ids.</summary>
    public IEnumerable<IndexedBlob> ListAll() => List("1");

    /// <summary>Lists the blobs that a run has to copy.</summary>
    public IEnumerable<IndexedBlob> ListLacking() =>
        List($"absence IS NULL AND (last_backup IS NULL OR NOT EXISTS (SELECT 1 {IntactCopies}))");

    public IEnumerable<IndexedBlob> ListAbsent() => List("absence IS NOT NULL");

    public IEnumerable<IndexedBlob> ListLost() => List($"absence = {(int)Absence.Lost}");

    /// <summary>Lists the files of the blobs that were not added. A copy precedes its mark.</summary>
    public IEnumerable<string> ListUnneededFiles()
    {
        Execute("CREATE INDEX IF NOT EXISTS blob_by_hash ON blob (hash)");
        const string Select = """
            SELECT hash, number, is_stored, is_marked FROM copy c
            WHERE (hash, number) > (@0, @1) AND NOT EXISTS (SELECT 1 FROM blob b WHERE b.hash = c.hash) ORDER BY hash, number LIMIT @2
            """;
        BlobCopy after = new("", 0);
        while (Query(Select, Read, after.Hash, after.Number, RowsPerPage) is [.., var last] page)
        {
            foreach ((BlobCopy copy, bool isStored, bool isMarked) in page)
            {
                if (isStored)
                    yield return copy.File;
                if (isMarked)
                    yield return copy.Mark;
            }

            after = last.Copy;
        }

        static (BlobCopy Copy, bool, bool) Read(SqliteDataReader row) =>
            (new BlobCopy(row.GetString(0), row.GetInt32(1)), row.GetBoolean(2), row.GetBoolean(3));
    }

    public void Dispose()
    {
        foreach (SqliteCommand command in _commands.Values)
            command.Dispose();
        _database.Dispose();
    }

    private static IndexedBlob ReadBlob(SqliteDataReader row)
    {
        ListedBlob blob = new(new BlobId((byte[])row[0]), (EncodingType)row.GetInt32(1), row.GetInt64(2));
        string hash = row.GetString(3);
        IEnumerable<string> numbers = row.IsDBNull(6) ? [] : row.GetString(6).Split(',');
        BlobCopy[] copies = [.. numbers.Select(number => new BlobCopy(hash, int.Parse(number, provider: null)))];
        return new IndexedBlob(blob, row.GetBoolean(4), row.GetInt64(5), copies, new BlobCopy(hash, row.GetInt32(7)));
    }

    private IEnumerable<IndexedBlob> List(string condition)
    {
        string select = $"""
            SELECT id, encoding, size, hash, is_used, coalesce(last_backup, 0), (SELECT group_concat(number) {IntactCopies}),
                (SELECT coalesce(max(number) + 1, 0) FROM copy c WHERE c.hash = b.hash)
            FROM blob b WHERE id > @0 AND {condition} ORDER BY id LIMIT @1
            """;
        for (byte[] after = []; Query(select, ReadBlob, after, RowsPerPage) is [.., var last] page; after = last.Blob.Id.Bytes.ToArray())
        {
            foreach (IndexedBlob blob in page)
                yield return blob;
        }
    }

    private void Execute(string sql, params object[] values) => Use(sql, values, static command => command.ExecuteNonQuery());

    private List<T> Query<T>(string sql, Func<SqliteDataReader, T> read, params object[] values) => Use(sql, values, command =>
    {
        List<T> rows = [];
        using SqliteDataReader reader = command.ExecuteReader();
        while (reader.Read())
            rows.Add(read(reader));
        return rows;
    });

    [SuppressMessage("Security", "CA2100", Justification = "Every statement is a text of this class, and values are parameters.")]
    private T Use<T>(string sql, object[] values, Func<SqliteCommand, T> run)
    {
        lock (_lock)
        {
            if (!_commands.TryGetValue(sql, out SqliteCommand? command))
                _commands[sql] = command = new SqliteCommand(sql, _database);
            command.Parameters.Clear();
            foreach ((int index, object value) in values.Index())
                command.Parameters.AddWithValue($"@{index}", value);
            try
            {
                return run(command);
            }
            catch (SqliteException exception)
            {
                throw new BackupException(
                    $"The list of blobs needs a temporary file. Set TMPDIR to a folder with room. {exception.Message}", exception);
            }
        }
    }
}
