using System.Runtime.CompilerServices;
using Azure.Storage.Blobs;
using Walrus.Storage.Journals;

namespace Walrus.Storage.Azure.Journals;

/// <summary>
/// A journal in append blobs, stored as segments of records with chained checksums. There is no lock. Instead, every append is conditional
/// on the segment's length, so one of two competing writers gets a conflict, and each segment is sealed before the next is started. The
/// format is described in <c>docs/spec/storage-format.md</c>.
/// </summary>
internal sealed class AzureLedgerJournal : ILedgerJournal
{
    private readonly AzureJournalOptions _options;
    private readonly AzureSegments _segments;
    private readonly JournalIndex _index = new();
    private readonly AppendSignal _appended = new();

    // Held while acquiring, appending or closing; guards the fields below.
    private readonly SemaphoreSlim _writer = new(1, 1);
    private AzureTail? _tail;
    private bool _isOutcomeUnknown;

    // The durable head while this instance is the writer, otherwise -1. It is read without the semaphore.
    private long _head = -1;

    // The highest head that this instance has seen, from any writer.
    private long _seen;
    private volatile bool _disposed;

    // Guards the reader that tracks the journal's head while another instance is the writer.
    private readonly SemaphoreSlim _follower = new(1, 1);
    private AzureJournalWalk? _following;

    /// <summary>Creates a journal in the given container, which is created if it does not exist. No request is sent yet.</summary>
    public AzureLedgerJournal(BlobContainerClient container, AzureJournalOptions? options = null)
    {
        _options = options ?? new AzureJournalOptions();
        _segments = new AzureSegments(container, _options.Prefix);
    }

    /// <inheritdoc/>
    public async ValueTask<long> AcquireWriterAsync(CancellationToken cancellationToken = default)
    {
        await _writer.WaitAsync(cancellationToken);
        try
        {
            ObjectDisposedException.ThrowIf(_disposed, this);
            if (_tail is { } tail && !_isOutcomeUnknown)
                return tail.End.Position;
            CloseTail();
            _tail = await new AzureRecovery(_segments, _index, _options.NewId).RunAsync(cancellationToken);
            _isOutcomeUnknown = false;
            Publish(_tail.End.Position);
            return _tail.End.Position;
        }
        catch (Exception ex) when (ex is not IOException && AzureErrors.IsFailure(ex))
        {
            throw AzureErrors.Unreachable(_segments.Where, ex);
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
            CloseTail();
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
            if (_isOutcomeUnknown)
                throw new JournalUnknownOutcomeException(Volatile.Read(ref _head));
            if (_tail is not { } tail)
                throw new InvalidOperationException("Acquire the writer before the first append.");
            if (expectedPosition != tail.End.Position)
                throw new JournalConflictException(expectedPosition, tail.End.Position);
            return records.Count == 0 ? expectedPosition : await CommitAsync(tail, records);
        }
        finally
        {
            _writer.Release();
        }
    }

    /// <summary>Waits for any append in progress, and then closes the journal.</summary>
    public async ValueTask DisposeAsync()
    {
        await _writer.WaitAsync();
        try
        {
            if (_disposed)
                return;
            _disposed = true;
            _appended.Set();
            CloseTail();
            _following?.Dispose();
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
        long head = await GetHeadAsync(cancellationToken);
        if (from >= head)
            yield break;
        using AzureJournalWalk walk = await BeginAsync(from, cancellationToken);
        while (walk.Point.Position < head)
        {
            long position = walk.Point.Position;
            await StepAsync(walk, head, cancellationToken);
            if (position >= from)
                yield return new JournalRecord(position, walk.Record.ToArray());
        }
    }

    /// <inheritdoc/>
    public async ValueTask<JournalRecord?> FindAsync(long position, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(position);
        // Request the head only if the record is not already known to exist.
        if (position >= Volatile.Read(ref _seen) && position >= await GetHeadAsync(cancellationToken))
            return null;
        using AzureJournalWalk walk = await BeginAsync(position, cancellationToken);
        while (walk.Point.Position <= position)
            await StepAsync(walk, position + 1, cancellationToken);
        return new JournalRecord(position, walk.Record.ToArray());
    }

    /// <inheritdoc/>
    public ValueTask<long> GetHeadAsync(CancellationToken cancellationToken = default)
    {
        ObjectDisposedException.ThrowIf(_disposed, this);
        long head = Volatile.Read(ref _head);
        return head >= 0 ? ValueTask.FromResult(head) : new ValueTask<long>(FollowAsync(cancellationToken));
    }

    /// <inheritdoc/>
    public async ValueTask WaitForAppendAsync(long position, CancellationToken cancellationToken = default)
    {
        for (TimeSpan pause = _options.PollInterval; ;
            pause = TimeSpan.FromTicks(Math.Min(2 * pause.Ticks, _options.MaxPollInterval.Ticks)))
        {
            Task appended = _appended.Next;
            if (await GetHeadAsync(cancellationToken) > position)
                return;
            TimeSpan limit = Volatile.Read(ref _head) >= 0 ? Timeout.InfiniteTimeSpan : pause;
            await appended.WaitAsync(limit, _options.Time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    /// <inheritdoc/>
    public void Expect(long position)
    {
        if (position > Volatile.Read(ref _seen))
            _appended.Set();
    }

    private async Task<long> CommitAsync(AzureTail tail, IReadOnlyList<ReadOnlyMemory<byte>> records)
    {
        long head = tail.End.Position;
        // Any exception before the last step has succeeded leaves the outcome unknown.
        _isOutcomeUnknown = true;
        try
        {
            (byte[] bytes, JournalPoint end) = tail.Lay(records);
            int blocks = (bytes.Length + _options.BlockBytes - 1) / _options.BlockBytes;
            if (tail.End.Offset >= _options.SegmentBytes
                || tail.Blocks + blocks > _options.SegmentBlocks && tail.End.Offset > AzureSegmentHead.Length)
            {
                AzureTail next = await tail.RollAsync(_segments) ?? throw await LostAsync(head);
                tail.Dispose();
                _tail = tail = next;
                (bytes, end) = tail.Lay(records);
            }
            for (int offset = 0; offset < bytes.Length; offset += _options.BlockBytes)
            {
                ReadOnlyMemory<byte> block = bytes.AsMemory(offset, Math.Min(_options.BlockBytes, bytes.Length - offset));
                if (!await _segments.AppendAsync(tail.Number, tail.End.Offset + offset, block, CancellationToken.None))
                    throw offset == 0 ? await LostAsync(head) : new JournalUnknownOutcomeException(head);
            }
            tail.Advance(bytes, end, blocks);
            _index.Add(end);
        }
        catch (Exception ex) when (AzureErrors.IsFailure(ex))
        {
            throw new JournalUnknownOutcomeException(head, ex);
        }
        _isOutcomeUnknown = false;
        Publish(tail.End.Position);
        return tail.End.Position;
    }

    /// <summary>Handles a conflict with another writer. This instance stops being the writer until it acquires the journal again.</summary>
    private async Task<Exception> LostAsync(long expected)
    {
        CloseTail();
        return new JournalConflictException(expected, await FollowAsync(CancellationToken.None));
    }

    private void CloseTail()
    {
        Volatile.Write(ref _head, -1);
        _tail?.Dispose();
        _tail = null;
    }

    private void Publish(long head)
    {
        Volatile.Write(ref _head, head);
        Volatile.Write(ref _seen, head);
        _appended.Set();
    }

    /// <summary>Reads the current head from the blobs.</summary>
    private async Task<long> FollowAsync(CancellationToken cancellationToken)
    {
        await _follower.WaitAsync(cancellationToken);
        try
        {
            if (_following is null)
            {
                // Start at the last segment. Earlier segments were verified when they were written, and are verified again when read.
                if (await _segments.FindLastStartedAsync(cancellationToken) is not (long number, AzureSegmentHead head))
                    return 0;
                _following = new AzureJournalWalk(_segments, head, number);
            }
            while (await _following.NextAsync(cancellationToken))
                _index.Add(_following.Point);
            return _seen = _following.Point.Position;
        }
        finally
        {
            _follower.Release();
        }
    }

    /// <summary>Reads the next record, which must exist.</summary>
    private async ValueTask StepAsync(AzureJournalWalk walk, long end, CancellationToken cancellationToken)
    {
        if (!await walk.NextAsync(cancellationToken))
            throw _segments.Corrupted(
                walk.Point.Segment, walk.Point.Offset, walk.Flaw ?? $"records {walk.Point.Position} to {end - 1} are missing");
        _index.Add(walk.Point);
    }

    /// <summary>
    /// Creates a reader that starts at or before an existing record, using a binary search over the segment headers. Headers are small and
    /// immutable, so each is downloaded only once.
    /// </summary>
    private async Task<AzureJournalWalk> BeginAsync(long from, CancellationToken cancellationToken)
    {
        (long low, AzureSegmentHead? found) = (0, null);
        for (long high = _segments.LastKnown; low < high;)
        {
            long middle = (low + high + 1) / 2;
            if (await _segments.FindHeadAsync(middle, cancellationToken) is { } head && head.Header.First <= from)
                (low, found) = (middle, head);
            else
                high = middle - 1;
        }
        return found is null
            ? throw _segments.Corrupted(1, 0, $"the segment with record {from} is missing")
            : await BeginAsync(low, found, from, cancellationToken);
    }

    private async Task<AzureJournalWalk> BeginAsync(long number, AzureSegmentHead head, long from, CancellationToken cancellationToken)
    {
        (JournalPoint? before, JournalPoint? behind) = _index.Find(number, from);
        JournalPoint start = before ?? head.Start(number);
        // The next segment's header bounds the search. The last segment has no successor, but was indexed when the head was read.
        if (behind is null && await _segments.FindHeadAsync(number + 1, cancellationToken) is { } next)
            behind = new JournalPoint(number, next.PreviousLength, next.Header.First, next.Header.Chain);
        var file = new AzureJournalFile(_segments.Blob(number));
        if (behind is { } end)
            start = await JournalSearch.ApproachAsync(file, head.Header.Seed, start, end, from, cancellationToken);
        return new AzureJournalWalk(_segments, head, start, file);
    }
}

/// <summary>
/// Prepares a writer for appending. Checks that all segments exist, scans the last one, throws on corruption, and seals a segment with a
/// torn tail. An append blob cannot be truncated, so the next segment records its valid length. Earlier segments were complete when the
/// last one was started, and are verified when they are read.
/// </summary>
internal sealed class AzureRecovery(AzureSegments segments, JournalIndex index, Func<Guid> newId)
{
    /// <summary>Returns the tail to append to.</summary>
    public async Task<AzureTail> RunAsync(CancellationToken cancellationToken)
    {
        await segments.CreateContainerAsync(cancellationToken);
        while (true)
        {
            // Another writer may win the race at any step. The next attempt then continues from that writer's changes.
            if (await TryAsync(cancellationToken) is { } tail)
                return tail;
        }
    }

    private async Task<AzureTail?> TryAsync(CancellationToken cancellationToken)
    {
        if (await segments.FindLastStartedAsync(cancellationToken) is not (long number, AzureSegmentHead head))
        {
            var header = JournalSegmentHeader.Begin(newId());
            return await AzureTail.BeginAsync(segments, 1, new AzureSegmentHead(header, 0, new byte[AzureSegmentHead.HashLength]));
        }
        var walk = new AzureJournalWalk(segments, head, number, hashes: true);
        index.Add(walk.Point);
        while (await walk.NextAsync(cancellationToken))
            index.Add(walk.Point);
        var tail = new AzureTail(
            walk.Point.Segment, walk.Head, walk.Point, await segments.CountBlocksAsync(walk.Point.Segment, cancellationToken), walk.Hash!);
        if (walk.Flaw is not { } flaw)
            return tail;
        if (await walk.FindLaterAppendAsync(cancellationToken))
            throw segments.Corrupted(walk.Point.Segment, walk.Point.Offset, flaw);
        await segments.SealAsync(tail.Number, cancellationToken);
        return await tail.BeginNextAsync(segments);
    }
}
