using System.Runtime.CompilerServices;
using Npgsql;
using Walrus.Storage.Journals;

namespace Walrus.Storage.Postgres.Journals;

/// <summary>
/// A journal in a PostgreSQL database. Each record is a row with a checksum over all records up to it. The writer holds an advisory lock
/// and appends in the same session, so it cannot append after losing the lock. Every append also states the head that it expects.
/// </summary>
internal sealed partial class PostgresLedgerJournal : ILedgerJournal
{
    // The first page is small, for readers that need only a few records. Later pages are larger.
    private const int FirstPageBytes = 64 << 10;
    private const int PageBytesMax = 4 << 20;
    private const int PageRowsMax = 16_384;

    private readonly PostgresJournalOptions _options;
    private readonly PostgresSchema _schema;
    private readonly PostgresBeginning _beginning;
    private readonly PostgresPool _pool;
    private readonly PostgresSource _writers;
    private readonly string _location;
    private readonly AppendSignal _appended = new();
    private readonly PostgresNotices _notices;

    // Held while acquiring, appending or closing; guards every field below.
    private readonly SemaphoreSlim _writer = new(1, 1);
    private PostgresWriter? _session;
    private bool _wasWriter;
    private bool _isOutcomeUnknown;
    private uint _chain;

    // The durable head while this instance is the writer, otherwise -1. It is read without the semaphore.
    private long _head = -1;
    private volatile bool _disposed;

    /// <summary>Creates a journal in the given database. No connection is opened yet.</summary>
    /// <exception cref="ArgumentException">The connection string or the schema name is invalid.</exception>
    public PostgresLedgerJournal(string connectionString, PostgresJournalOptions? options = null)
    {
        _options = options ?? new PostgresJournalOptions();
        _schema = new PostgresSchema(_options.Schema);
        _location = _schema.Describe(connectionString);
        _beginning = new PostgresBeginning(_schema, _location);
        _pool = PostgresPool.Acquire(connectionString);
        _notices = new PostgresNotices(_pool.CreateSessions(), _schema.Listen, _appended, _options);
        // The lock is tied to its session, so the session must not return to a pool.
        int keepAlive = Math.Max(1, (int)_options.SilenceLimit.TotalSeconds / 3);
        _writers = _pool.CreateSessions(session => (session.KeepAlive, session.CancellationTimeout) = (keepAlive, -1));
    }

    /// <summary>Checks in advance that the connection string provides dedicated sessions, which the writer's lock requires.</summary>
    /// <exception cref="SharedSessionException">A connection pooler shares sessions between clients.</exception>
    /// <exception cref="IOException">The database cannot be reached.</exception>
    public async Task CheckConnectionAsync(CancellationToken cancellationToken = default)
    {
        try
        {
            await using PostgresWriter session = await BeginSessionAsync(cancellationToken);
        }
        catch (NpgsqlException exception)
        {
            throw Unreachable(exception);
        }
    }

    /// <inheritdoc/>
    public async ValueTask<long> AcquireWriterAsync(CancellationToken cancellationToken = default)
    {
        await _writer.WaitAsync(cancellationToken);
        try
        {
            ObjectDisposedException.ThrowIf(_disposed, this);
            if (_session is not null && !_isOutcomeUnknown)
                return Volatile.Read(ref _head);
            await CloseSessionAsync();
            _session = await OpenSessionAsync(cancellationToken);
            (long head, _chain) = await FindTailAsync(_session.Session, cancellationToken);
            (_wasWriter, _isOutcomeUnknown) = (true, false);
            Publish(head);
            return head;
        }
        catch (NpgsqlException exception)
        {
            await CloseSessionAsync();
            throw Unreachable(exception);
        }
        finally
        {
            _writer.Release();
        }
    }

    /// <inheritdoc/>
    public async ValueTask ReleaseWriterAsync()
    {
        await _writer.WaitAsync();
        try
        {
            await CloseSessionAsync();
            _appended.Set();
        }
        finally
        {
            _writer.Release();
        }
    }

    /// <inheritdoc/>
    public async ValueTask<long> AppendAsync(
        long expectedPosition, IReadOnlyList<ReadOnlyMemory<byte>> records, CancellationToken cancellationToken = default)
    {
        JournalLimits.Check(records);
        await _writer.WaitAsync(cancellationToken);
        try
        {
            ObjectDisposedException.ThrowIf(_disposed, this);
            long head = Volatile.Read(ref _head);
            if (_isOutcomeUnknown)
                throw new JournalUnknownOutcomeException(head);
            if (_session is not { } session)
                throw new InvalidOperationException("Acquire the writer before the first append.");
            if (expectedPosition != head)
                throw new JournalConflictException(expectedPosition, head);
            return records.Count == 0 ? head : await CommitAsync(session, head, records);
        }
        finally
        {
            _writer.Release();
        }
    }

    /// <summary>Waits for any append in progress and closes the session, which releases the lock.</summary>
    public async ValueTask DisposeAsync()
    {
        await _writer.WaitAsync();
        try
        {
            if (_disposed)
                return;
            _disposed = true;
            _appended.Set();
            await CloseSessionAsync();
            await _notices.DisposeAsync();
            await _writers.DisposeAsync();
            _pool.Dispose();
        }
        finally
        {
            _writer.Release();
        }
    }

    /// <inheritdoc/>
    public async IAsyncEnumerable<JournalRecord> ReadAsync(
        long from, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(from);
        Task<long> asking = GetHeadAsync(cancellationToken).AsTask();
        for (; await _notices.BringsAsync(from, asking) && _notices.Records.Take(from) is { } announced; from++)
            yield return announced;
        long head = await asking;
        for (int bytes = FirstPageBytes; from < head; bytes = Math.Min(bytes * 4, PageBytesMax))
        {
            (List<JournalRecord> records, _) = await ReadPageAsync(from, head, bytes, cancellationToken);
            foreach (JournalRecord record in records)
                yield return record;
            from += records.Count;
        }
    }

    IAsyncEnumerable<JournalRecord> ILedgerJournal.ReadSomeAsync(long from, CancellationToken cancellationToken) =>
        _notices.Records.Take(from) is { } announced ? new[] { announced }.ToAsyncEnumerable() : ReadAsync(from, cancellationToken);

    /// <inheritdoc/>
    public async ValueTask<JournalRecord?> FindAsync(long position, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(position);
        if (position >= await GetHeadAsync(cancellationToken))
            return null;
        (List<JournalRecord> records, _) = await ReadPageAsync(position, position + 1, bytes: 1, cancellationToken);
        return records[0];
    }

    /// <inheritdoc/>
    public async ValueTask<long> GetHeadAsync(CancellationToken cancellationToken = default)
    {
        ObjectDisposedException.ThrowIf(_disposed, this);
        long head = Volatile.Read(ref _head);
        if (head >= 0)
            return head;
        try
        {
            TimeSpan limit = 2 * _options.AnswerPatience;
            return await QueryAsync(connection => ReadHeadAsync(connection, CancellationToken.None), limit, cancellationToken);
        }
        catch (IOException ex) when (ex.InnerException is PostgresException missing
            && missing.SqlState is PostgresErrorCodes.UndefinedTable or PostgresErrorCodes.InvalidSchemaName)
        {
            // No writer has created the tables yet.
            return 0;
        }
    }

    /// <inheritdoc/>
    public async ValueTask WaitForAppendAsync(long position, CancellationToken cancellationToken = default)
    {
        // If the last notification has ended at this position, the next append sends another. Until then, the poll is enough.
        Task next = _appended.Next;
        if (_notices.Records.EndsAt(position) && Volatile.Read(ref _head) < 0 && !_disposed)
            await _notices.WaitAsync(next, cancellationToken);
        while (true)
        {
            Task appended = _appended.Next;
            if (_notices.Records.Has(position))
                return;
            Task<long> asking = GetHeadAsync(cancellationToken).AsTask();
            if (await _notices.BringsAsync(position, asking) || await asking > position)
                return;
            if (Volatile.Read(ref _head) >= 0)
                await appended.WaitAsync(cancellationToken);
            else
                await _notices.WaitAsync(appended, cancellationToken);
        }
    }

    private async Task<long> CommitAsync(PostgresWriter session, long head, IReadOnlyList<ReadOnlyMemory<byte>> records)
    {
        _isOutcomeUnknown = true;
        int[] chains = new int[records.Count];
        uint chain = _chain;
        for (int i = 0; i < chains.Length; i++)
            chains[i] = unchecked((int)(chain = PostgresChain.Continue(chain, head + i, records[i].Span)));
        try
        {
            byte[][] bytes = [.. records.Select(static record => record.ToArray())];
            object[] values = [head, chains, bytes, session.Process, AnnouncedRecords.ToNotice(head, records, _options.Remarks?.Take())];
            object? added = await session.WriteAsync(_schema.Append, values, CancellationToken.None);
            if (added is 0L)
            {
                await session.RequireLockAsync(_schema, CancellationToken.None);
                throw new JournalConflictException(head, await ReadHeadAsync(session.Session, CancellationToken.None));
            }
        }
        catch (PostgresException ex) when (ex is { SqlState: PostgresErrorCodes.DiskFull, InvariantSeverity: "ERROR" })
        {
            // The statement failed, but the session is alive, so nothing was written.
            _isOutcomeUnknown = false;
            throw new JournalFullException(_location, ex);
        }
        catch (NpgsqlException exception)
        {
            throw new JournalUnknownOutcomeException(head, exception);
        }
        (_chain, _isOutcomeUnknown) = (chain, false);
        Publish(head + records.Count);
        return head + records.Count;
    }

    private async Task<PostgresWriter> BeginSessionAsync(CancellationToken cancellationToken) =>
        await PostgresWriter.BeginAsync(_writers, _pool, _options, _location, cancellationToken);

    private async Task<PostgresWriter> OpenSessionAsync(CancellationToken cancellationToken)
    {
        PostgresWriter session = await BeginSessionAsync(cancellationToken);
        try
        {
            await LockAsync(session.Session, cancellationToken);
            await session.RequireLockAsync(_schema, cancellationToken);
            await using NpgsqlCommand exists = PostgresSchema.Command(session.Session, _schema.Exists);
            if (await exists.ExecuteScalarAsync(cancellationToken) is not true)
                await ConfirmAsync(session, _schema.Create, cancellationToken);
            object? version = await ConfirmAsync(session, _schema.Confirm, cancellationToken);
            if (version is not (PostgresSchema.Version or PostgresSchema.PrunedVersion))
            {
                throw new StorageFormatException(
                    $"The ledger journal in {_location} has version {version}; this program reads up to {PostgresSchema.PrunedVersion}.");
            }

            if (await PostgresSchema.QueryAsync(session.Session, _schema.IsExtended) is not true)
                await ConfirmAsync(session, _schema.Extend, cancellationToken);
            return session;
        }
        catch
        {
            await session.DisposeAsync();
            throw;
        }
    }

    private async Task<object?> ConfirmAsync(PostgresWriter session, string text, CancellationToken cancellationToken)
    {
        using CancellationTokenSource limit = new(_options.LockPatience, _options.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            return await session.WriteAsync(text, [], either.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new NpgsqlException(
                $"it confirmed no write within {_options.LockPatience.TotalSeconds:F0} s; a synchronous standby may be down");
        }
    }

    /// <summary>
    /// Takes the writer's lock, replacing a holder that has stopped responding. A process that was never the writer fails immediately if
    /// the holder is alive. A former writer waits, because its own lost session may still exist on the server.
    /// </summary>
    private async Task LockAsync(NpgsqlConnection session, CancellationToken cancellationToken)
    {
        long begin = _options.Time.GetTimestamp();
        await using NpgsqlCommand take = PostgresSchema.Command(session, _schema.TryLock);
        await using NpgsqlCommand replace = PostgresSchema.Command(session, _schema.EndSilentHolder, _options.SilenceLimit.TotalSeconds);
        while (await take.ExecuteScalarAsync(cancellationToken) is not true)
        {
            bool isReplaced = await replace.ExecuteScalarAsync(cancellationToken) is true;
            if (!isReplaced && !_wasWriter || _options.Time.GetElapsedTime(begin) > _options.LockPatience)
                throw new JournalLockedException(_location);
            await Task.Delay(_options.PollInterval, _options.Time, cancellationToken);
        }
    }

    private async ValueTask CloseSessionAsync()
    {
        Volatile.Write(ref _head, -1);
        if (_session is { } session)
            await session.DisposeAsync();
        _session = null;
    }

    private void Publish(long head)
    {
        Volatile.Write(ref _head, head);
        _appended.Set();
    }

    private IOException Unreachable(Exception error) =>
        new($"The ledger journal in {_location} cannot be reached: {_pool.Explain(error)}", error);

    /// <summary>
    /// Reads as many records from a position as fit in the byte limit, and at least one. The page is fully buffered, so that no connection
    /// is held while the caller processes it.
    /// </summary>
    private Task<(List<JournalRecord> Records, uint Chain)> ReadPageAsync(
        long from, long end, int bytes, CancellationToken cancellationToken) =>
        QueryAsync(
            connection => ReadPageAsync(connection, from, Math.Min(end, from + PageRowsMax), bytes, CancellationToken.None),
            Timeout.InfiniteTimeSpan,
            cancellationToken);

    /// <summary>Looks at the beginning only if a row is missing, so that following the journal costs no further query.</summary>
    private async Task<(List<JournalRecord> Records, uint Chain)> ReadPageAsync(
        NpgsqlConnection connection, long from, long end, long bytes, CancellationToken cancellationToken)
    {
        if (from == 0)
            return await ReadRowsAsync(connection, from, end: 1, bytes, before: 0, cancellationToken);
        for (uint? before = null; ;)
        {
            try
            {
                return await ReadRowsAsync(connection, from, end, bytes, before, cancellationToken);
            }
            catch (JournalCorruptedException)
            {
                BeginningRow beginning = await _beginning.FindAsync(connection);
                if (from < beginning.First)
                    throw new JournalPrunedException(from, beginning.First);
                if (from > beginning.First || from == ILedgerJournal.Whole || before is not null)
                    throw;
                before = beginning.Chain;
            }
        }
    }

    private async Task<(List<JournalRecord> Records, uint Chain)> ReadRowsAsync(
        NpgsqlConnection connection, long from, long end, long bytes, uint? before, CancellationToken cancellationToken)
    {
        List<JournalRecord> records = [];
        var chain = new PostgresChain(_location, from, before);
        await using NpgsqlCommand read = PostgresSchema.Command(connection, _schema.Read, from, end, bytes);
        await using NpgsqlDataReader rows = await read.ExecuteReaderAsync(cancellationToken);
        int positionColumn = rows.GetOrdinal("position");
        int chainColumn = rows.GetOrdinal("chain");
        int bytesColumn = rows.GetOrdinal("bytes");
        while (await rows.ReadAsync(cancellationToken))
        {
            byte[] record = await rows.IsDBNullAsync(bytesColumn, cancellationToken) ? [] : rows.GetFieldValue<byte[]>(bytesColumn);
            if (chain.Accept(rows.GetInt64(positionColumn), unchecked((uint)rows.GetInt32(chainColumn)), record) is { } next)
                records.Add(next);
        }
        if (records.Count == 0)
            chain.RequireEnd(end);
        return (records, chain.Value);
    }

    /// <summary>
    /// Reads the head and the checksum of all records before it. Older records are verified when they are read or scrubbed.
    /// </summary>
    private async Task<(long Head, uint Chain)> FindTailAsync(NpgsqlConnection session, CancellationToken cancellationToken)
    {
        long head = await ReadHeadAsync(session, cancellationToken);
        return head == 0 ? (0, 0) : (head, (await ReadPageAsync(session, head - 1, head, bytes: 1, cancellationToken)).Chain);
    }

    private async Task<long> ReadHeadAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        await using NpgsqlCommand command = PostgresSchema.Command(connection, _schema.Head);
        return (long)(await command.ExecuteScalarAsync(cancellationToken))!;
    }

    private async Task<T> QueryAsync<T>(Func<NpgsqlConnection, Task<T>> ask, TimeSpan limit, CancellationToken cancellationToken)
    {
        try
        {
            return await _pool.QueryAsync(ask, limit, _options.Time, cancellationToken);
        }
        catch (NpgsqlException exception)
        {
            throw Unreachable(exception);
        }
    }
}
