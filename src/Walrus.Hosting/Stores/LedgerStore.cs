using Npgsql;
using Walrus.Core.Files;
using Walrus.Hosting.Options;
using Walrus.Storage;
using Walrus.Storage.Journals;
using Walrus.Storage.Postgres;
using Walrus.Storage.Postgres.Journals;

namespace Walrus.Hosting.Stores;

/// <summary>
/// The folder, schema or container of the ledger's journal. A restore writes a marker there, which tells every process of the cluster that
/// the ledger was rolled back on purpose.
/// </summary>
internal abstract class LedgerStore(ServerOptions options)
{
    protected const string Unfinished = "unfinished";

    /// <summary>A description of the store for use in messages.</summary>
    public abstract string Place { get; }

    /// <summary>Returns the ledger's store, or null if the ledger is in memory or belongs to another cluster.</summary>
    public static LedgerStore? Of(ServerOptions options) => options.Ledger is null ? OfJournal(options) : null;

    /// <summary>
    /// Returns the journal's store, even if the journal is a copy of another operator's. Returns null if it is in memory.
    /// </summary>
    public static LedgerStore? OfJournal(ServerOptions options) => options.Journal switch
    {
        StorageKind.Local => new LocalLedgerStore(options),
        StorageKind.Postgres => new PostgresLedgerStore(options),
        StorageKind.Azure => new AzureLedgerStore(options),
        _ => null,
    };

    public ILedgerJournal OpenJournal() => new StorageFactory(options).CreateJournal();

    /// <summary>Returns whether a journal exists, even if it is damaged. This method does not create a journal.</summary>
    public virtual async Task<bool> HasJournalAsync(CancellationToken cancellationToken)
    {
        await using ILedgerJournal journal = OpenJournal();
        try
        {
            return await journal.GetHeadAsync(cancellationToken) > 0;
        }
        catch (StorageException ex) when (ex is JournalCorruptedException or StorageFormatException)
        {
            return true;
        }
    }

    /// <summary>Describes a running server that uses the journal; null if there is none.</summary>
    public virtual async Task<string?> FindUserAsync(CancellationToken cancellationToken)
    {
        await using ILedgerJournal journal = OpenJournal();
        try
        {
            await journal.AcquireWriterAsync(cancellationToken);
            return null;
        }
        catch (JournalLockedException)
        {
            return $"A running server writes the ledger in {Place}";
        }
        catch (StorageException ex) when (ex is JournalCorruptedException or StorageFormatException)
        {
            // The lock is acquired before the journal is validated, so this failure means that no other process holds the lock.
            return null;
        }
    }

    /// <summary>Returns the note of the last restore, or null if this ledger was never restored.</summary>
    /// <exception cref="OptionException">A restore has not finished.</exception>
    public async Task<RestoreNote?> FindRestoreAsync(CancellationToken cancellationToken)
    {
        if (await ReadNoteAsync(cancellationToken) is not { } note)
            return null;
        return RestoreNote.TryParse(note) ?? throw new OptionException(
            $"The restore of the ledger in {Place} has not finished. If it was interrupted, run 'walrus restore --replace' again.");
    }

    /// <summary>Returns the note of the last restore, or null if there has been none or it has not finished.</summary>
    public async Task<RestoreNote?> FindNoteAsync(CancellationToken cancellationToken) =>
        await ReadNoteAsync(cancellationToken) is { } note ? RestoreNote.TryParse(note) : null;

    /// <summary>Returns the time of the last restore, or null if there has been none or it has not finished.</summary>
    public async Task<DateTimeOffset?> FindFinishedRestoreAsync(CancellationToken cancellationToken) =>
        (await FindNoteAsync(cancellationToken))?.Time;

    public async Task<bool> IsRestoreUnfinishedAsync(CancellationToken cancellationToken) =>
        await ReadNoteAsync(cancellationToken) == Unfinished;

    /// <summary>Prevents servers from starting. If <paramref name="aside"/> is given, moves the old journal there.</summary>
    /// <returns>The new location of the old journal.</returns>
    public abstract Task<string?> BeginRestoreAsync(string? aside, CancellationToken cancellationToken);

    /// <summary>Ends what <see cref="BeginRestoreAsync"/> has begun, or updates the note of that restore.</summary>
    public Task SaveNoteAsync(RestoreNote note, CancellationToken cancellationToken) => WriteNoteAsync(note.Format(), cancellationToken);

    protected abstract Task<string?> ReadNoteAsync(CancellationToken cancellationToken);

    protected abstract Task WriteNoteAsync(string note, CancellationToken cancellationToken);
}

internal sealed class LocalLedgerStore(ServerOptions options) : LedgerStore(options)
{
    private const string Note = "restored", Lock = "lock";

    public override string Place { get; } = StorageFactory.JournalFolder(options);

    private IEnumerable<string> JournalFiles =>
        Directory.EnumerateFiles(Place).Where(static file => Path.GetFileName(file) is not (Note or Lock));

    // Check without opening the journal, because opening it would create its folder.
    public override Task<bool> HasJournalAsync(CancellationToken cancellationToken) =>
        Task.FromResult(Directory.Exists(Place) && JournalFiles.Any());

    /// <summary>
    /// Marks the restore as unfinished and optionally moves the old journal into a subfolder. The folder itself is not renamed, because it
    /// may be a mount point.
    /// </summary>
    public override async Task<string?> BeginRestoreAsync(string? aside, CancellationToken cancellationToken)
    {
        await WriteNoteAsync(Unfinished, cancellationToken);
        if (aside is null)
            return null;

        string folder = Path.Combine(Place, aside);
        DurableFile.CreateFolder(folder);
        foreach (string file in JournalFiles.ToList())
            PortableFile.Move(file, Path.Combine(folder, Path.GetFileName(file)));
        DurableFile.SyncFolder(folder);
        DurableFile.SyncFolder(Place);
        return folder;
    }

    protected override async Task<string?> ReadNoteAsync(CancellationToken cancellationToken) =>
        Path.Combine(Place, Note) is var file && File.Exists(file) ? await File.ReadAllTextAsync(file, cancellationToken) : null;

    protected override Task WriteNoteAsync(string note, CancellationToken cancellationToken)
    {
        DurableFile.Replace(Path.Combine(Place, Note), note);
        return Task.CompletedTask;
    }
}

internal sealed class PostgresLedgerStore(ServerOptions options) : LedgerStore(options)
{
    private static readonly string Schema = new PostgresJournalOptions().Schema;

    private readonly string _connection = options.PostgresConnection!;
    private readonly NpgsqlConnectionStringBuilder _database = StorageFactory.Connect(
        ServerOptions.PostgresName, () => new NpgsqlConnectionStringBuilder(options.PostgresConnection));

    public override string Place => $"the database {PostgresHosts.Describe(_database)}/{_database.Database}";

    /// <summary>Runs all statements in one transaction.</summary>
    public override async Task<string?> BeginRestoreAsync(string? aside, CancellationToken cancellationToken)
    {
        string? schema = aside is null ? null : $"{Schema}_{aside}";
        await RunAsync(
            $"""
            {(schema is null ? "" : $"ALTER SCHEMA {Schema} RENAME TO {schema};")}
            CREATE SCHEMA IF NOT EXISTS {Schema};
            DROP TABLE IF EXISTS {Schema}.restored;
            CREATE TABLE {Schema}.restored AS SELECT text '{Unfinished}' AS note
            """,
            cancellationToken);
        return schema is null ? null : $"the schema {schema}";
    }

    protected override async Task<string?> ReadNoteAsync(CancellationToken cancellationToken) =>
        await RunAsync($"SELECT to_regclass('{Schema}.restored') IS NOT NULL", cancellationToken) is true
            ? await RunAsync($"SELECT note FROM {Schema}.restored", cancellationToken) as string
            : null;

    protected override Task WriteNoteAsync(string note, CancellationToken cancellationToken) =>
        RunAsync($"UPDATE {Schema}.restored SET note = '{note}'", cancellationToken);

    private async Task<object?> RunAsync(string sql, CancellationToken cancellationToken)
    {
        try
        {
            using PostgresPool pool = PostgresPool.Acquire(_connection, prepares: false);
            return await pool.QueryAsync(ExecuteAsync, Timeout.InfiniteTimeSpan, TimeProvider.System, cancellationToken);
        }
        catch (NpgsqlException exception)
        {
            throw new IOException($"The ledger in {Place} cannot be used: {exception.Message.TrimEnd('.')}.", exception);
        }

        async Task<object?> ExecuteAsync(NpgsqlConnection session)
        {
            await using NpgsqlCommand command = PostgresSchema.Command(session, sql);
            return await CommitWarnings.ExecuteAsync(command, cancellationToken);
        }
    }
}
