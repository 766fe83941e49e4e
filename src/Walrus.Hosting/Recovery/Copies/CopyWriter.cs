using Walrus.S3.Recovery;
using Walrus.Storage.Bookmarks;
using Walrus.Storage.Commits;
using Walrus.Storage.Devices;
using Walrus.Storage.Journals;

namespace Walrus.Hosting.Recovery.Copies;

/// <summary>
/// Moves the mark: appends new journal records and S3 catalog changes to the files of an open recovery copy. The <c>CopyMark</c>
/// records where they end, and is updated only after the new data is synced, so a crash leaves the previous state intact. After a failure,
/// the copy must be opened again.
/// </summary>
/// <param name="found">What the disk had when the copy was opened, or null for a new copy.</param>
internal sealed class CopyWriter(
    RecoveryDisk disk, IStorageDevice device, LocalLedgerJournal journal, StoredCopy? found, CopySource source) : IAsyncDisposable
{
    // Write and sync in small batches, so that uploads to the same disk never wait for a large flush.
    private const int BatchBytes = 4 << 20, BatchRecords = 2000;

    // Only a restore needs the names, so long runs of them bypass the page cache.
    private const int MinUncachedBytes = 256 << 10;

    private readonly ILedgerBookmark _markFile = CopyMark.FileOn(device);

    // The copy as it was found, until a new mark has replaced its commit log.
    private StoredCopy? _found = found;

    public IStorageDevice Device => device;

    public CopyMark? Mark { get; private set; } = found?.FileMark;

    /// <summary>Updates the recovery copy to the given state of the server. Writes nothing if the only changes are empty blocks.</summary>
    /// <param name="kept">The names that need not be copied, because the disk has them in segments.</param>
    /// <param name="progress">Called after each batch of records.</param>
    public async Task WriteAsync(RecoveryPoint point, KeptNames[] kept, Action progress, CancellationToken cancellationToken)
    {
        if (Mark is not null && !CopyMark.Exists(disk.Folder))
            throw new IOException($"The files in {device.Location} are gone or unreadable.");
        if (Has(point))
            return;

        disk.RequireMounted();

        // Before writing a new copy, check that the whole journal fits. An unfinished copy would only take space away from uploads.
        if (Mark is null && source.JournalFolder is { } original)
            disk.RequireRoom(MeasureJournal(original) - MeasureJournal(device.Location), mayUseReserve: false);
        if (Mark is null)
            await SkipDroppedRecordsAsync(point.Place.Position, progress, cancellationToken);
        await CopyJournalAsync(point.Place.Position, progress, cancellationToken);
        CopiedNames? before = Mark?.Names;
        CopiedNames? names = point.Names is ({ } log, { } copied)
            ? await CopyNamesAsync(log, copied, kept, cancellationToken)
            : await KeepLoggedNamesAsync();
        CopyMark next = point.ToMark(source.Founding) with { Names = names, Mode = source.Mode, NoKeysOnDisks = source.NoKeysOnDisks };
        await _markFile.WriteAsync(next.ToBytes(), cancellationToken);
        (Mark, _found) = (next, null);
        if (before?.End.Log != names?.End.Log)
            DeleteUnmarkedLogs();
    }

    public bool Has(RecoveryPoint point) => Mark is { } last && last.Stamp == point.Stamp && last.Position >= point.NeededPosition;

    public ValueTask<long> GetFirstAsync(CancellationToken cancellationToken) => journal.GetFirstAsync(cancellationToken);

    /// <summary>Gives the copy the ledger's beginning, which drops the copy's older records. Appends may continue meanwhile.</summary>
    /// <param name="first">The ledger's first position.</param>
    /// <param name="copied">Called with the length of each frame, before it is written.</param>
    /// <param name="cancellationToken">Leaves the copy as it was.</param>
    public async Task CopyBeginningAsync(long first, Func<int, ValueTask> copied, CancellationToken cancellationToken)
    {
        JournalRecord record = await source.VerifyBeginningAsync(first, cancellationToken);
        disk.RequireMounted();
        await journal.BeginAtAsync(record, ReadAsync(), cancellationToken);

        async IAsyncEnumerable<ReadOnlyMemory<byte>> ReadAsync()
        {
            long written = 0;
            await foreach (ReadOnlyMemory<byte> frame in source.Journal.ReadBeginningAsync(first, cancellationToken))
            {
                written += frame.Length;
                if (written >= BatchBytes)
                {
                    // A marked copy gets the space back, so it may use the reserve.
                    disk.RequireRoom(written, mayUseReserve: Mark is not null);
                    written = 0;
                }

                await copied(frame.Length);
                yield return frame;
            }
        }
    }

    public ValueTask DisposeAsync() => journal.DisposeAsync();

    private static long MeasureJournal(string folder) =>
        new DirectoryInfo(folder).GetFiles().Where(static file => file.Extension is ".journal" or BeginningFile.Suffix)
            .Sum(static file => file.Length);

    /// <summary>Starts a new copy of a pruned journal at its beginning.</summary>
    private async Task SkipDroppedRecordsAsync(long end, Action progress, CancellationToken cancellationToken)
    {
        long head = await journal.GetHeadAsync(cancellationToken), first = await source.Journal.GetFirstAsync(cancellationToken);
        if (first == ILedgerJournal.Whole || head > first)
            return;
        if (end <= first)
            throw new IOException("This process has not reached the first block of the ledger's journal.");
        if (head == 0)
            await journal.AppendAsync(0, [(await source.Journal.FindAsync(0, cancellationToken))!.Value.Bytes], cancellationToken);
        await CopyBeginningAsync(first, Report, cancellationToken);

        ValueTask Report(int bytes)
        {
            progress();
            return ValueTask.CompletedTask;
        }
    }

    private async Task CopyJournalAsync(long end, Action progress, CancellationToken cancellationToken)
    {
        for (long head = await journal.GetHeadAsync(cancellationToken); head < end; progress())
        {
            List<ReadOnlyMemory<byte>> batch = [];
            long bytes = 0;
            await foreach (JournalRecord record in source.Journal.ReadAsync(head, cancellationToken))
            {
                batch.Add(record.Bytes);
                bytes += record.Bytes.Length;
                if (bytes >= BatchBytes || batch.Count == Math.Min(BatchRecords, end - head))
                    break;
            }

            if (batch.Count == 0)
                throw new IOException($"The ledger's journal no longer has record {head}.");
            disk.RequireRoom(bytes, mayUseReserve: Mark is not null);
            head = await journal.AppendAsync(head, batch, cancellationToken);
        }
    }

    /// <summary>Copies the new names that no segment has. Each byte goes to its own offset, so the file has holes for the others.</summary>
    private async Task<CopiedNames> CopyNamesAsync(NameLog log, CopiedNames names, KeptNames[] kept, CancellationToken cancellationToken)
    {
        NameRange missing = NameRange.Between(Mark?.Names?.End, names.End);
        bool isNew = missing.Start.Length == 0;
        List<SegmentEnd> segments = isNew ? [] : [.. Mark!.Names!.Segments ?? []];
        List<NameRange> gaps = [];
        foreach ((long sequence, NameRange range, SegmentEnd place) in kept)
        {
            // A record that an earlier mark has passed may be in a segment that is being reused.
            if (sequence <= Mark!.Stamp.Sequence || !missing.Contains(range))
                continue;
            gaps.Add(missing with { End = range.Start });
            missing = missing with { Start = range.End };
            segments.RemoveAll(known => known.Segment == place.Segment);
            segments.Add(place);
        }

        gaps.Add(missing);
        gaps.RemoveAll(static gap => gap.Length == 0);
        if (isNew || gaps.Count > 0)
            await FillGapsAsync(log, names.End, gaps, isNew, cancellationToken);
        return names with { Segments = segments is [] ? null : segments };
    }

    private async Task FillGapsAsync(NameLog log, NameLogEnd end, List<NameRange> gaps, bool isNew, CancellationToken cancellationToken)
    {
        using IStorageFile file = OpenNames(end, isNew, addedBytes: gaps.Sum(static gap => gap.Length));
        long unsynced = 0;
        foreach ((long offset, List<ReadOnlyMemory<byte>> pieces) in gaps.SelectMany(gap => gap.Read(log, BatchBytes)))
        {
            cancellationToken.ThrowIfCancellationRequested();
            int bytes = pieces.Sum(static piece => piece.Length);
            await (bytes >= MinUncachedBytes ? file.AppendUncachedAsync(offset, pieces) : file.WriteAsync(offset, pieces));
            unsynced += bytes;
            if (unsynced >= BatchBytes)
            {
                await file.SyncAsync();
                unsynced = 0;
            }
        }

        if (unsynced > 0)
            await file.SyncAsync();
        if (isNew)
            device.SyncNames();
    }

    /// <summary>
    /// Moves the names that only the commit log has into the copy's files, and returns where they end. The next mark ends that log, and if
    /// the server cannot read its catalog, no other place has them.
    /// </summary>
    private async Task<CopiedNames?> KeepLoggedNamesAsync()
    {
        if (_found is not { Mark.Names: { } logged } || logged.End == Mark!.Names?.End)
            return Mark?.Names;

        ReadOnlyMemory<byte>[] pieces = [.. _found.ListLoggedNames()];
        long start = logged.End.Length - pieces.Sum(static piece => piece.Length);
        using IStorageFile file = OpenNames(logged.End, isNew: start == 0, addedBytes: logged.End.Length - start);
        await file.WriteAsync(start, pieces);
        await file.SyncAsync();
        device.SyncNames();
        return logged with { Segments = start == 0 ? null : Mark.Names!.Segments };
    }

    /// <summary>Creates the file of a new log, or opens that of the marked one.</summary>
    private IStorageFile OpenNames(NameLogEnd end, bool isNew, long addedBytes)
    {
        string name = CopiedNames.FileOf(end);
        if (isNew)
            DeleteUnmarkedLogs();
        disk.RequireRoom(addedBytes, mayUseReserve: Mark is not null);
        try
        {
            IStorageFile file = isNew ? device.Create(name) : device.Open(name, FileAccess.ReadWrite);
            if (isNew || Mark!.Names!.Segments is not null || file.Length >= Mark.Names.End.Length)
                return file;
            file.Dispose();
            throw new InvalidDataException($"{name} in {device.Location} is too short.");
        }
        catch (FileNotFoundException exception)
        {
            throw new InvalidDataException($"{name} in {device.Location} is missing.", exception);
        }
    }

    private void DeleteUnmarkedLogs()
    {
        string? marked = Mark?.Names is { } names ? CopiedNames.FileOf(names.End) : null;
        IEnumerable<string> logs = device.List().Where(static name => name.StartsWith(CopiedNames.Prefix, StringComparison.Ordinal));
        foreach (string name in logs.Where(name => name != marked))
            device.Delete(name);
    }
}
