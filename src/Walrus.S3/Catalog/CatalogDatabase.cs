using System.Data;
using System.Data.Common;
using Walrus.Client.Health;
using Walrus.Ledger.Networks;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication;

namespace Walrus.S3.Catalog;

/// <summary>
/// Runs transactions on the catalog, which is opened and migrated on first use. Writes are serialized, so each evaluates its conditions
/// against the latest state. Queued writes share one commit, and none completes before that commit is durable.
/// </summary>
internal sealed class CatalogDatabase(
    ISqlEngine engine, S3Setup setup, LedgerFounding founding, NetworkClock clock, HealthRegistry health, CommitGuard? guard = null)
{
    private const int MaxWritesPerCommit = 60;

    private readonly string _owner = $"account {setup.Key.Account.Address} of network {NetworkId.Of(founding.Genesis)}";
    private readonly SilenceMonitor _silence = new(engine, clock.Underlying);
    private readonly Lock _lock = new();
    private readonly List<PendingWrite> _pending = [];
    private Task? _opening;
    private bool _isWriting;
    private volatile bool _wasOpened;
    private long _failures, _lastSnapshot;
    private long? _calendarSavedAt;

    private sealed record PendingWrite(Func<SqlSession, Task> RunAsync, bool IsLarge, CancellationToken Client)
    {
        public bool IsGuarded { get; init; } = true;

        public TaskCompletionSource Done { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task Outcome { get; set; } = Task.CompletedTask;

        public bool IsAbandoned => Client.IsCancellationRequested || Done.Task.IsCompleted;
    }

    /// <summary>Raised with a webhook's name after this process has committed events for it.</summary>
    public event Action<string>? EventsQueued;

    /// <summary>The number of failures so far. After a failure, the database may have been replaced by a backup or an empty one.</summary>
    public long Failures => Volatile.Read(ref _failures);

    /// <summary>Whether this process has opened the database. Jobs wait for that, so that an unused server does not create one.</summary>
    public bool WasOpened => _wasOpened;

    /// <summary>Creates the tables of a cluster that has lost them, so that a restore can fill them. Nothing else does that.</summary>
    public async Task PrepareRestoreAsync()
    {
        try
        {
            if (await HasLostTablesAsync())
                await MigrateAsync(isRestore: true);
        }
        catch (DbException exception)
        {
            throw RecordFailure(Problems.S3DatabaseDown, exception);
        }
    }

    /// <summary>Whether a cluster's database lacks the tables, so that every query would be refused.</summary>
    public async Task<bool> HasLostTablesAsync()
    {
        try
        {
            return guard is not null && !await CatalogPresence.ExistsAsync(engine);
        }
        catch (DbException exception)
        {
            throw RecordFailure(Problems.S3DatabaseDown, exception);
        }
    }

    /// <summary>Runs a function that sends one query.</summary>
    public Task<T> QueryAsync<T>(Func<SqlSession, Task<T>> query) => ReadAsync(SessionKind.OneQuery, query, guard);

    /// <summary>Runs a query even if the database has gone back. Only a restore may use the result.</summary>
    public Task<T> QueryUnguardedAsync<T>(Func<SqlSession, Task<T>> query) => ReadAsync(SessionKind.OneQuery, query, check: null);

    /// <summary>Runs queries against a consistent view of the catalog.</summary>
    public Task<T> ReadAsync<T>(Func<SqlSession, Task<T>> read) => ReadAsync(SessionKind.Read, read, guard);

    /// <inheritdoc cref="WriteAsync(Func{SqlSession, Task}, CancellationToken)"/>
    public async Task<T> WriteAsync<T>(Func<SqlSession, Task<T>> write, CancellationToken cancellationToken)
    {
        T result = default!;
        await WriteAsync(async db => { result = await write(db); }, cancellationToken);
        return result;
    }

    /// <inheritdoc cref="WriteAsync(Func{SqlSession, Task}, CancellationToken)"/>
    public Task WriteAsync(Action<SqlSession> write, CancellationToken cancellationToken) => WriteAsync(
        db =>
        {
            write(db);
            return Task.CompletedTask;
        },
        cancellationToken);

    /// <summary>Runs a write atomically, rolling it back if it throws. The write must not wait for anything except the database.</summary>
    public Task WriteAsync(Func<SqlSession, Task> write, CancellationToken cancellationToken) =>
        RunAsync(new PendingWrite(write, IsLarge: false, cancellationToken));

    /// <summary>
    /// Runs a write with hundreds of statements. It begins a transaction, where it needs no savepoint. Inside a savepoint, SQLite would
    /// take time for each statement in proportion to the pages that have changed before it.
    /// </summary>
    public Task WriteManyAsync(Func<SqlSession, Task> write, CancellationToken cancellationToken) =>
        RunAsync(new PendingWrite(write, IsLarge: true, cancellationToken));

    /// <summary>Runs a write of a restore in a transaction of its own, even if the database has gone back.</summary>
    public Task WriteUnguardedAsync(Func<SqlSession, Task> write, CancellationToken cancellationToken) =>
        RunAsync(new PendingWrite(write, IsLarge: true, cancellationToken) { IsGuarded = false });

    /// <summary>Recounts the blobs if any process has restored the catalog since they were counted.</summary>
    public async Task RefreshUsageAsync()
    {
        if (await QueryAsync(db => db.IsUsageStaleAsync(engine)))
            await WriteAsync(db => db.RecountIfStaleAsync(engine), CancellationToken.None);
    }

    /// <summary>Continues the calendar from its saved state. The database must be the current one.</summary>
    public async Task ResumeCalendarAsync()
    {
        if (clock.Calendar is { TrustsAtOnce: false, IsResumed: false })
            clock.Calendar.Resume(await QueryAsync(CalendarTable.ReadCalendarAsync));
    }

    private static IEnumerable<List<PendingWrite>> SplitIntoCommits(PendingWrite[] writes)
    {
        List<PendingWrite> batch = [];
        foreach (PendingWrite write in writes)
        {
            if (batch.Count == MaxWritesPerCommit || (write.IsLarge && batch.Count > 0) || batch is [{ IsGuarded: false }])
            {
                yield return batch;
                batch = [];
            }

            batch.Add(write);
        }

        yield return batch;
    }

    private async Task RunAsync(PendingWrite pending)
    {
        try
        {
            await _silence.RequireAnswerAsync();
            Enqueue(pending);
            await _silence.WaitAsync(pending.Done.Task);
        }
        catch (SilentDatabaseException exception)
        {
            pending.Done.TrySetCanceled(CancellationToken.None);
            throw RecordFailure(Problems.S3DatabaseDown, exception);
        }
    }

    private async Task<T> ReadAsync<T>(SessionKind kind, Func<SqlSession, Task<T>> read, CommitGuard? check)
    {
        try
        {
            await _silence.RequireAnswerAsync();
            Task<T> reading = RunAsync();
            await _silence.WaitAsync(reading);
            health.Report(Problems.S3DatabaseDown, null);
            return await reading;
        }
        catch (DbException exception)
        {
            throw RecordFailure(Problems.S3DatabaseDown, exception);
        }

        async Task<T> RunAsync()
        {
            await OpenAsync();
            if (check is not null)
                return await ReadGuardedAsync(kind, read, check);
            await using SqlSession db = await BeginAsync(kind);
            return await read(db);
        }
    }

    /// <summary>Returns a read's result, or its "not found", only if the database was complete.</summary>
    private async Task<T> ReadGuardedAsync<T>(SessionKind kind, Func<SqlSession, Task<T>> read, CommitGuard check)
    {
        string? consulted = check.ConsultedSource;
        CommitMark known = await check.GetMarkAsync();
        StoredCounts stored;
        Task<T> result;
        await using (SqlSession db = await BeginAsync(kind))
        {
            (stored, result) = (db.Counts!, CallAsync(db));
            await ((Task)result).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        if (stored.Source is null)
            return await result;

        if (stored.Source != consulted)
        {
            // The marks of the other processes may be later than these counts, so they are compared with new ones.
            await check.ConsultAsync(stored.Source);
            await ReadGuardedAsync(SessionKind.OneQuery, CatalogSchema.ReadVersionAsync, check);
        }

        return FindRefusal(check, stored, known) is { } refusal ? throw refusal : await result;

        async Task<T> CallAsync(SqlSession db) => await read(db);
    }

    private S3Exception? FindRefusal(CommitGuard check, StoredCounts stored, CommitMark known) =>
        check.FindRefusal(stored.Mark, known) is { } refusal ? RecordLoss(refusal) : null;

    private S3Exception RecordLoss(S3Exception refusal)
    {
        Interlocked.Increment(ref _failures);
        _lastSnapshot = 0;

        // The database does respond, and the host reports its loss as one problem.
        health.Report(Problems.S3DatabaseDown, null);
        health.Report(Problems.S3DatabaseReadOnly, null);
        return refusal;
    }

    private async ValueTask<SqlSession> BeginAsync(SessionKind kind)
    {
        SqlSession db = await engine.BeginAsync(kind);
        db.Now = clock.GetUtcNow();
        db.Counts = guard is null ? null : new StoredCounts(db);
        return db;
    }

    private void Enqueue(PendingWrite write)
    {
        lock (_lock)
        {
            _pending.Add(write);
            if (!_isWriting)
                ThreadPool.UnsafeQueueUserWorkItem(static database => _ = database.DrainAsync(), this, preferLocal: false);
            _isWriting = true;
        }
    }

    private PendingWrite[] TakePending()
    {
        lock (_lock)
        {
            PendingWrite[] writes = [.. _pending];
            _pending.Clear();
            _isWriting = writes.Length > 0;
            return writes;
        }
    }

    private async Task DrainAsync()
    {
        while (TakePending() is { Length: > 0 } writes)
        {
            try
            {
                foreach (List<PendingWrite> batch in SplitIntoCommits(writes))
                    await CommitAsync(batch);
            }
            catch (Exception exception)
            {
                // Fail the later batches too, because each would wait for the same timeout.
                Exception answer = exception is DbException database
                    ? RecordFailure(Problems.S3DatabaseReadOnly, database)
                    : exception;
                Array.ForEach(writes, write => write.Done.TrySetException(answer));
            }

            // SQLite calls complete synchronously. Yield here so that responses are sent first, while the next batch accumulates.
            await Task.Yield();
        }
    }

    private async Task CommitAsync(List<PendingWrite> batch)
    {
        await OpenAsync();
        await using SqlSession db = await BeginAsync(SessionKind.Write);
        db.Earliest = clock.Calendar.Earliest;
        CatalogSchema.AnnounceRelease(db, engine);
        CatalogIdentity? identity = null;
        db.Prefetch(CatalogIdentity.Query, row => (identity, db.LastId) = (CatalogIdentity.Read(row), row.GetInt64("last_id")));
        EventBatch events = db.Events = new EventBatch(clock.Underlying.GetUtcNow(), clock.Calendar.GetUtcNow(), setup.Settings);
        events.Prefetch(db);
        foreach ((int index, PendingWrite write) in batch.Index())
            await ApplyOrRollBackAsync(db, write, needsSavepoint: index > 0 || engine.IsRemote);

        if (identity is null)
            await db.FlushAsync();
        CommitGuard? check = batch[0].IsGuarded ? guard : null;
        if (check is not null && await FindRefusalOfWriteAsync(check, db.Counts!) is { } refusal)
        {
            batch.ForEach(write => write.Done.TrySetException(refusal));
            return;
        }

        RequireSameDatabase(identity!);
        await events.WriteAsync(db);
        bool savesCalendar = events.Count > 0 && IsCalendarDue();
        if (savesCalendar)
            db.SaveCalendarWithNames(clock.Calendar.State);

        // Always write a row, so that the commit waits for a standby. Even unchanged results may depend on an unconfirmed commit.
        db.Execute("UPDATE state SET last_id = $1", db.LastId);
        CommitMark? counted = check?.Count(db);
        await db.CommitAsync();
        check?.Learn(counted!);
        health.Report(Problems.S3DatabaseReadOnly, null);
        if (savesCalendar)
            _calendarSavedAt = clock.GetTimestamp();

        // Rejected writes also wait for the commit, because the rejection may depend on an earlier write in the batch.
        batch.ForEach(static write => write.Done.TrySetFromTask(write.Outcome));
        foreach (string target in events.Targets)
            EventsQueued?.Invoke(target);
    }

    /// <summary>No process can commit while this one has the write lock, so the counts are not older than any mark.</summary>
    private async Task<S3Exception?> FindRefusalOfWriteAsync(CommitGuard check, StoredCounts stored)
    {
        await check.ConsultAsync(stored.Source!);
        return FindRefusal(check, stored, await check.GetMarkAsync());
    }

    private bool IsCalendarDue() =>
        clock.Calendar.IsResumed && (_calendarSavedAt is not { } last || clock.GetElapsedTime(last) >= Calendar.MaxSavedLag);

    private static async Task ApplyOrRollBackAsync(SqlSession db, PendingWrite write, bool needsSavepoint)
    {
        int earlierEvents = db.Events.Count;
        if (needsSavepoint)
            db.Execute("SAVEPOINT one");
        try
        {
            await (write.Outcome = ApplyAsync(db, write));
        }
        catch (Exception ex) when (ex is not DbException)
        {
            db.Execute(needsSavepoint ? "ROLLBACK TO one" : "ROLLBACK");
            if (!needsSavepoint)
                db.Execute("BEGIN IMMEDIATE");
            db.Events.Truncate(earlierEvents);
        }

        if (needsSavepoint)
            db.Execute("RELEASE one");
    }

    /// <summary>
    /// Runs a write unless it was canceled. The client may have sent a newer write since, which this one must not undo, so cancellation has
    /// to be checked while the write lock is held.
    /// </summary>
    private static async Task ApplyAsync(SqlSession db, PendingWrite write)
    {
        if (!write.IsAbandoned)
            await write.RunAsync(db);
        if (db.LastId is null)
            await db.FlushAsync();
        if (write.IsAbandoned)
            throw new OperationCanceledException(write.Client);
    }

    /// <summary>
    /// Throws if the database was replaced or migrated. A pooler or a failover can put another database behind the connection string, and a
    /// newer release can change the schema.
    /// </summary>
    private void RequireSameDatabase(CatalogIdentity found)
    {
        if (found.Owner != _owner || found.Version != CatalogSchema.Version || found.LastSnapshot < _lastSnapshot)
            throw new ReplacedDatabaseException();
        _lastSnapshot = found.LastSnapshot;
    }

    private Task OpenAsync()
    {
        lock (_lock)
            return _opening is { IsFaulted: false } ? _opening : _opening = Task.Run(() => MigrateAsync(isRestore: false));
    }

    private async Task MigrateAsync(bool isRestore)
    {
        await using SqlSession db = await engine.BeginAsync(SessionKind.Write);
        if (guard is not null && !isRestore && await guard.FindRefusalToOpenAsync(db, _wasOpened) is { } refusal)
            throw RecordLoss(refusal);
        try
        {
            await CatalogSchema.MigrateAsync(db, engine, _owner);
            if (guard is not null && !_wasOpened)
                await guard.AcceptRestoreAsync(db);
            await db.CommitAsync();
            (_lastSnapshot, _wasOpened) = (0, true);
        }
        catch (S3Exception exception)
        {
            health.Report(Problems.S3DatabaseDown, exception.Message);
            throw;
        }
    }

    private S3Exception RecordFailure(ProblemKind problem, DbException failure)
    {
        lock (_lock)
            _opening = _opening?.IsCompleted == false ? _opening : null;
        Interlocked.Increment(ref _failures);
        if (problem == Problems.S3DatabaseDown)
            health.Report(Problems.S3DatabaseReadOnly, null);
        string requests = problem == Problems.S3DatabaseDown ? "all requests" : "writes";
        health.Report(problem, $"The S3 database failed, so {requests} get 503: {failure.Message}");
        return S3Exception.SlowDown("The database of names is not available; the server's log has the cause.");
    }

    private sealed record CatalogIdentity(string? Owner, long Version, long LastSnapshot)
    {
        public const string Query =
            "SELECT owner, (SELECT max(version) FROM migration) AS schema_version, snapshot_number, last_id FROM state";

        public static CatalogIdentity Read(DbDataReader row) =>
            new(row["owner"] as string, row.GetNumber("schema_version"), row.GetInt64("snapshot_number"));
    }

    private sealed class ReplacedDatabaseException() : DbException("It was replaced or migrated while this process was using it.");
}
