using System.Data.Common;
using Microsoft.Extensions.Logging;
using Walrus.Grains.Ledger;
using Walrus.Grains.Time;
using Walrus.Ledger.Networks;
using Walrus.S3.Addressing;

namespace Walrus.S3.Names;

/// <summary>
/// Runs transactions on the database of names, which it opens at the first use. Writes run one after the other, so each decides its
/// conditions on the final state. Writes that wait together share one commit, and none is answered before that commit is durable.
/// </summary>
internal sealed partial class NameDatabase(ISqlEngine engine, S3Options options, LedgerFounding founding, NetworkClock clock, ILogger<NameDatabase> logger)
{
    private const int MaxWritesPerCommit = 60;

    private readonly Lock _lock = new();
    private readonly List<PendingWrite> _pending = [];
    private Task? _opening;
    private bool _isWriting;
    private string? _trouble;
    private long _failures;

    private sealed record PendingWrite(Func<SqlSession, Task> RunAsync)
    {
        public TaskCompletionSource Done { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task Outcome { get; set; } = Task.CompletedTask;
    }

    /// <summary>Counts failures. The database that comes back after one may be a backup, or empty.</summary>
    public long Failures => Volatile.Read(ref _failures);

    public async Task<T> ReadAsync<T>(Func<SqlSession, Task<T>> read)
    {
        try
        {
            await OpenAsync();
            await using SqlSession db = await engine.BeginAsync(writes: false);
            db.Now = clock.GetUtcNow();
            return await read(db);
        }
        catch (DbException failure)
        {
            throw NoteFailure(failure);
        }
    }

    /// <summary>A write for a client. If that has given up, it may have sent a newer write since, which this one must not undo.</summary>
    public Task<T> WriteAsync<T>(S3Request request, Func<SqlSession, Task<T>> write) =>
        WriteAsync(db => request.Aborted.IsCancellationRequested ? Task.FromCanceled<T>(request.Aborted) : write(db));

    /// <inheritdoc cref="WriteAsync{T}(S3Request, Func{SqlSession, Task{T}})"/>
    public Task WriteAsync(S3Request request, Func<SqlSession, Task> write) =>
        WriteAsync(db => request.Aborted.IsCancellationRequested ? Task.FromCanceled(request.Aborted) : write(db));

    public async Task<T> WriteAsync<T>(Func<SqlSession, Task<T>> write)
    {
        T result = default!;
        await WriteAsync(async db => { result = await write(db); });
        return result;
    }

    /// <summary>Applies all of a write, or nothing if it throws. It must not wait for anything but the database.</summary>
    public Task WriteAsync(Func<SqlSession, Task> write)
    {
        PendingWrite pending = new(async db => await write(db));
        lock (_lock)
        {
            _pending.Add(pending);
            if (!_isWriting)
                ThreadPool.UnsafeQueueUserWorkItem(static database => _ = database.DrainAsync(), this, preferLocal: false);
            _isWriting = true;
        }

        return pending.Done.Task;
    }

    private async Task DrainAsync()
    {
        while (TakePending() is { Length: > 0 } writes)
        {
            try
            {
                foreach (PendingWrite[] batch in writes.Chunk(MaxWritesPerCommit))
                    await CommitAsync(batch);
            }
            catch (Exception failure)
            {
                // The later batches fail too: each would wait for the same timeout.
                Exception answer = failure is DbException database ? NoteFailure(database) : failure;
                Array.ForEach(writes, write => write.Done.TrySetException(answer));
            }

            // SQLite never yields. The answers go out first, and the next batch grows during that time.
            await Task.Yield();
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

    private async Task CommitAsync(PendingWrite[] batch)
    {
        await OpenAsync();
        await using SqlSession db = await engine.BeginAsync(writes: true);
        (db.Now, db.LastId) = (clock.GetUtcNow(), await db.NumberAsync("SELECT last_id FROM state"));
        foreach (PendingWrite write in batch)
        {
            await db.ExecuteAsync("SAVEPOINT one");
            try
            {
                await (write.Outcome = write.RunAsync(db));
            }
            catch (Exception refusal) when (refusal is not DbException)
            {
                await db.ExecuteAsync("ROLLBACK TO one");
            }

            await db.ExecuteAsync("RELEASE one");
        }

        await db.ExecuteAsync("UPDATE state SET last_id = $1 WHERE last_id <> $1", db.LastId);
        await db.ExecuteAsync("COMMIT");
        _trouble = null;

        // A refusal waits for the commit too: it may rest on an earlier write of the batch.
        Array.ForEach(batch, static write => write.Done.SetFromTask(write.Outcome));
    }

    private Task OpenAsync()
    {
        lock (_lock)
            return _opening is { IsFaulted: false } ? _opening : _opening = Task.Run(MigrateAsync);
    }

    private async Task MigrateAsync()
    {
        await using SqlSession db = await engine.BeginAsync(writes: true);
        await NameSchema.MigrateAsync(db, engine);

        string owner = $"account {options.Key.Account.Address} of network {NetworkId.Of(founding.Genesis)}";
        await db.ExecuteAsync("UPDATE state SET owner = $1 WHERE owner IS NULL", owner);
        if (await db.FindAsync("SELECT owner FROM state", static row => row.GetString(0)) is var found && found != owner)
        {
            throw S3Exception.ServiceUnavailable(
                $"The S3 database belongs to {found}, but this process has {owner}. Give it the matching buckets.key, or another database.");
        }

        await db.ExecuteAsync("COMMIT");
    }

    private S3Exception NoteFailure(DbException failure)
    {
        Interlocked.Increment(ref _failures);
        lock (_lock)
            _opening = _opening?.IsCompleted == false ? _opening : null;
        if (Interlocked.Exchange(ref _trouble, failure.Message) != failure.Message)
            LogFailure(failure.Message);
        return S3Exception.SlowDown("The database of names is not available; the server's log has the cause.");
    }

    [LoggerMessage(1, LogLevel.Warning, "The S3 database failed, so requests are answered 503: {Cause}")]
    private partial void LogFailure(string cause);
}
