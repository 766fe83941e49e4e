using System.Buffers;
using Walrus.S3.Recovery;
using Walrus.Storage;
using Walrus.Storage.Bookmarks;
using Walrus.Storage.Devices;
using Walrus.Storage.Journals;

namespace Walrus.Hosting.Recovery.Copies;

/// <summary>
/// Writes checkpoints: appends new journal records and S3 catalog changes to the files of an open recovery copy. The <c>CopyMark</c>
/// records where they end, and is updated only after the new data is synced, so a crash leaves the previous state intact. After a failure,
/// the copy must be opened again.
/// </summary>
/// <param name="found">What the disk had when the copy was opened, or null for a new copy.</param>
internal sealed class CopyWriter(
    RecoveryDisk disk, IStorageDevice device, LocalLedgerJournal journal, StoredCopy? found, CopySource source) : IAsyncDisposable
{
    // Write and sync in small batches, so that uploads to the same disk never wait for a large flush.
    private const int BatchBytes = 4 << 20, BatchRecords = 2000, BufferBytes = 1 << 20;

    // Only a restore needs the names, so long runs of them bypass the page cache.
    private const int MinUncachedBytes = 256 << 10;

    private readonly ILedgerBookmark _markFile = CopyMark.FileOn(device);

    // The copy as it was found, until a checkpoint has replaced its commit log.
    private StoredCopy? _found = found;

    public IStorageDevice Device => device;

    public CopyMark? Mark { get; private set; } = found?.Checkpoint;

    /// <summary>Updates the recovery copy to the given state of the server. Writes nothing if the only changes are empty blocks.</summary>
    /// <param name="progress">Called after each batch of records.</param>
    public async Task WriteAsync(RecoveryPoint point, Action progress, CancellationToken cancellationToken)
    {
        if (Mark is not null && !CopyMark.Exists(disk.Folder))
            throw new IOException($"The files in {device.Location} are gone or unreadable.");
        if (Has(point))
            return;

        disk.RequireMounted();

        // Before writing a new copy, check that the whole journal fits. An unfinished copy would only take space away from uploads.
        if (Mark is null && source.JournalFolder is { } original)
            disk.RequireRoom(MeasureJournal(original) - MeasureJournal(device.Location), mayUseReserve: false);
        await CopyJournalAsync(point.Place.Position, progress, cancellationToken);
        if (point.Names is ({ } log, { } copied))
            await CopyNamesAsync(log, copied.End, cancellationToken);

        CopiedNames? before = Mark?.Names, names = point.Names?.Copied ?? await KeepLoggedNamesAsync();
        CopyMark next = point.ToMark(source.Founding) with { Names = names };
        await _markFile.WriteAsync(next.ToBytes(), cancellationToken);
        (Mark, _found) = (next, null);
        if (before?.End.Log != names?.End.Log)
            DeleteUnmarkedLogs();
    }

    public ValueTask DisposeAsync() => journal.DisposeAsync();

    private static long MeasureJournal(string folder) => new DirectoryInfo(folder).GetFiles("*.journal").Sum(static file => file.Length);

    private bool Has(RecoveryPoint point) => Mark is { } last && last.Stamp == point.Stamp && last.Position >= point.NeededPosition;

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

    private async Task CopyNamesAsync(NameLog log, NameLogEnd end, CancellationToken cancellationToken)
    {
        NameLogEnd copied = Mark?.Names?.End is { } known && known.Log == end.Log ? known : new(end.Log, Length: 0, Checksum: 0);
        if (copied == end)
            return;
        bool isNew = copied.Length == 0;
        if (isNew)
            DeleteUnmarkedLogs();
        disk.RequireRoom(end.Length - copied.Length, mayUseReserve: Mark is not null);

        string name = CopiedNames.FileOf(end);
        using IStorageFile file = isNew ? device.Create(name) : OpenLog(name);
        if (file.Length < copied.Length)
            throw new InvalidDataException($"{name} in {device.Location} is too short.");
        while (copied.Length < end.Length)
        {
            cancellationToken.ThrowIfCancellationRequested();
            copied = await CopyBatchAsync(log, file, copied, Math.Min(copied.Length + BatchBytes, end.Length));
        }

        if (copied != end)
            throw new IOException("The log of S3's names in the data folder does not match its checksum.");
        if (isNew)
            device.SyncNames();
    }

    private static async Task<NameLogEnd> CopyBatchAsync(NameLog log, IStorageFile file, NameLogEnd copied, long end)
    {
        using IMemoryOwner<byte> buffer = MemoryPool<byte>.Shared.Rent((int)Math.Min(BufferBytes, end - copied.Length));
        while (copied.Length < end)
        {
            Memory<byte> piece = buffer.Memory[..(int)Math.Min(BufferBytes, end - copied.Length)];
            if (log.Read(copied.Length, piece.Span) < piece.Length)
                throw new IOException("The log of S3's names in the data folder is incomplete.");
            if (piece.Length >= MinUncachedBytes)
                await file.AppendUncachedAsync(copied.Length, [piece]);
            else
                await file.WriteAsync(copied.Length, [piece]);
            copied = new NameLogEnd(copied.Log, copied.Length + piece.Length, Checksum.Of(piece.Span, copied.Checksum));
        }

        await file.SyncAsync();
        return copied;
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
        disk.RequireRoom(logged.End.Length - start, mayUseReserve: true);
        if (start == 0)
            DeleteUnmarkedLogs();

        string name = CopiedNames.FileOf(logged.End);
        using IStorageFile file = start == 0 ? device.Create(name) : OpenLog(name);
        if (file.Length < start)
            throw new InvalidDataException($"{name} in {device.Location} is too short.");
        await file.WriteAsync(start, pieces);
        await file.SyncAsync();
        device.SyncNames();
        return logged;
    }

    private IStorageFile OpenLog(string name)
    {
        try
        {
            return device.Open(name, FileAccess.ReadWrite);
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
