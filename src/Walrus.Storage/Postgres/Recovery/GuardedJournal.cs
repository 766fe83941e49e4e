using System.Runtime.CompilerServices;
using Npgsql;
using Walrus.Storage.Journals;

namespace Walrus.Storage.Postgres.Recovery;

/// <summary>
/// A cluster's journal in PostgreSQL, which refuses to work while the database lacks a record that the cluster has already used. Otherwise
/// an orderer would continue the older history, and no recovery could join the two. It works again as soon as the database has the record.
/// It also keeps the newest records, because the recovery copies on the disks may lack them.
/// </summary>
internal sealed class GuardedJournal(ILedgerJournal journal, string connectionString, DatabaseStatus status, TimeProvider time)
    : ILedgerJournal, IJournalWrapper
{
    private const long RecentBytes = 8 << 20;

    private static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(5);

    private readonly PostgresPool _pool = PostgresPool.Acquire(connectionString);
    private readonly Lock _lock = new();
    private volatile RecordDigest? _newestOfOthers;
    private long _first;

    private delegate IAsyncEnumerable<JournalRecord> Reader(long from, CancellationToken cancellationToken);

    public ILedgerJournal Stored => journal;

    public bool CanPrune => journal.CanPrune && !status.IsLedgerInDoubt;

    public RecentRecords Recent { get; } = new(RecentBytes);

    public RecordDigest? FindNewest() => Recent.FindNewest() is { } newest ? RecordDigest.Of(newest) : null;

    /// <summary>Notes a record that another process has used.</summary>
    public void Expect(RecordDigest record)
    {
        lock (_lock)
            _newestOfOthers = _newestOfOthers?.Position > record.Position ? _newestOfOthers : record;
    }

    /// <summary>
    /// Compares the database with the newest known records, and updates <see cref="DatabaseStatus.LedgerLoss"/>.
    /// A record that a pruning has dropped is no loss.
    /// </summary>
    /// <exception cref="IOException">The database cannot be reached.</exception>
    public async Task CheckAsync(CancellationToken cancellationToken)
    {
        // The records are chosen first, so that a journal that is growing cannot appear to lack them.
        RecordDigest[] known = [.. new[] { FindNewest(), _newestOfOthers }.OfType<RecordDigest>()];
        long[] positions = [.. known.Select(static digest => digest.Position)];
        List<RecordDigest> stored = await QueryAsync(database => RecordDigest.ReadAsync(database, positions), cancellationToken);
        RecordDigest? missing = known.Except(stored).MaxBy(static digest => digest.Position);
        if (missing is not null && (missing.Position == 0 || missing.Position >= await journal.GetFirstAsync(cancellationToken)))
            RecordLoss(missing.Position);
        else
            status.LedgerLoss = await QueryAsync(LossSignal.IsRaisedAsync, cancellationToken) ? LossSignal.Meaning : null;
    }

    /// <summary>Checks the database, and throws unless it has every known record and no recovery is writing it.</summary>
    public async Task RequireWritableAsync(CancellationToken cancellationToken)
    {
        await CheckAsync(cancellationToken);
        RequireWritable();
    }

    /// <summary>Takes the lock only if the journal has every record that this process knows of.</summary>
    public async ValueTask<long> AcquireWriterAsync(CancellationToken cancellationToken = default)
    {
        await RequireWritableAsync(cancellationToken);
        return await journal.AcquireWriterAsync(cancellationToken);
    }

    public ValueTask ReleaseWriterAsync() => journal.ReleaseWriterAsync();

    public async ValueTask<long> AppendAsync(
        long expectedPosition, IReadOnlyList<ReadOnlyMemory<byte>> records, CancellationToken cancellationToken = default)
    {
        RequireWritable();
        long head = await journal.AppendAsync(expectedPosition, records, cancellationToken);
        foreach ((int index, ReadOnlyMemory<byte> bytes) in records.Index())
            Recent.TryAdd(new JournalRecord(expectedPosition + index, bytes.ToArray()));
        return head;
    }

    IAsyncEnumerable<JournalRecord> ILedgerJournal.ReadSomeAsync(long from, CancellationToken cancellationToken) =>
        ReadAsync(journal.ReadSomeAsync, from, cancellationToken);

    public IAsyncEnumerable<JournalRecord> ReadAsync(long from, CancellationToken cancellationToken = default) =>
        ReadAsync(journal.ReadAsync, from, cancellationToken);

    /// <summary>Continues from memory if the database fails, so that the recovery copies get the last records.</summary>
    private async IAsyncEnumerable<JournalRecord> ReadAsync(
        Reader read, long from, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await using IAsyncEnumerator<JournalRecord> stored =
            ReadStoredAsync(read, from, cancellationToken).GetAsyncEnumerator(cancellationToken);
        for (; ; from++)
        {
            try
            {
                if (!await stored.MoveNextAsync())
                    yield break;
            }
            catch (IOException) when (Recent.Find(from) is not null)
            {
                break;
            }

            yield return stored.Current;
        }

        for (; Recent.Find(from) is { } record; from++)
            yield return record;
    }

    public async ValueTask<JournalRecord?> FindAsync(long position, CancellationToken cancellationToken = default)
    {
        RequireComplete();
        long known = Recent.End;
        if (await journal.FindAsync(position, cancellationToken) is { } record)
            return Remember(record);
        return position < known ? throw RecordLoss(known - 1) : null;
    }

    public async ValueTask<long> GetHeadAsync(CancellationToken cancellationToken = default)
    {
        RequireComplete();
        long known = Recent.End;
        long head = await journal.GetHeadAsync(cancellationToken);
        return head < known ? throw RecordLoss(known - 1) : head;
    }

    public ValueTask WaitForAppendAsync(long position, CancellationToken cancellationToken = default) =>
        journal.WaitForAppendAsync(position, cancellationToken);

    /// <summary>Repeats its last answer if the database fails, so that the recovery copies still get the last records.</summary>
    public async ValueTask<long> GetFirstAsync(CancellationToken cancellationToken = default)
    {
        try
        {
            long first = await journal.GetFirstAsync(cancellationToken);
            Volatile.Write(ref _first, first);
            return first;
        }
        catch (IOException) when (Volatile.Read(ref _first) is > 0 and var known)
        {
            return known;
        }
    }

    public ValueTask<long?> MeasureAsync(CancellationToken cancellationToken = default) => journal.MeasureAsync(cancellationToken);

    public IAsyncEnumerable<ReadOnlyMemory<byte>> ReadBeginningAsync(long first, CancellationToken cancellationToken = default) =>
        journal.ReadBeginningAsync(first, cancellationToken);

    /// <summary>Drops nothing from a database that has gone back, or is being recovered.</summary>
    public async ValueTask BeginAtAsync(
        JournalRecord first, IAsyncEnumerable<ReadOnlyMemory<byte>> frames, CancellationToken cancellationToken = default)
    {
        await RequireWritableAsync(cancellationToken);
        await journal.BeginAtAsync(first, frames, cancellationToken);
    }

    public async ValueTask DisposeAsync()
    {
        await journal.DisposeAsync();
        _pool.Dispose();
    }

    private async IAsyncEnumerable<JournalRecord> ReadStoredAsync(
        Reader read, long from, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        RequireComplete();
        await foreach (JournalRecord record in read(from, cancellationToken))
            yield return Remember(record);
    }

    private async Task<T> QueryAsync<T>(Func<NpgsqlConnection, Task<T>> query, CancellationToken cancellationToken)
    {
        try
        {
            return await _pool.QueryAsync(query, AnswerLimit, time, cancellationToken);
        }
        catch (NpgsqlException exception)
        {
            throw new IOException($"The ledger journal in {_pool.Server} cannot be reached: {_pool.Explain(exception)}", exception);
        }
    }

    private JournalRecord Remember(JournalRecord record) => Recent.TryAdd(record) ? record : throw RecordLoss(record.Position);

    /// <summary>The answer may have come from an old primary that has thawed, so the next check gets a new connection.</summary>
    private IOException RecordLoss(long position)
    {
        if (status.LedgerLoss is null)
            _pool.Source.Reconnect();
        return new IOException(status.LedgerLoss ??=
            $"Since {time.GetUtcNow():u}, the database has lacked entry {position} of the ledger, which the cluster had used.");
    }

    private void RequireComplete()
    {
        if (status.LedgerLoss is { } loss)
            throw new IOException(loss);
    }

    private void RequireWritable()
    {
        RequireComplete();
        if (status.IsPaused)
            throw new IOException("The cluster's database is being recovered.");
    }
}
