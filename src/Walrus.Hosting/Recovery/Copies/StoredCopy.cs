using System.Runtime.CompilerServices;
using Walrus.Hosting.Options;
using Walrus.Hosting.Stores;
using Walrus.S3.Recovery;
using Walrus.Storage;
using Walrus.Storage.Checkpoints;
using Walrus.Storage.Commits;
using Walrus.Storage.Devices;
using Walrus.Storage.Journals;
using Walrus.Storage.Snapshots;

namespace Walrus.Hosting.Recovery.Copies;

/// <summary>
/// Reads and verifies a recovery copy: its files up to the mark, and then the changes in its commit log. Writes nothing, so the disk
/// may be read-only.
/// </summary>
internal sealed class StoredCopy(IStorageDevice device, CopyMark fileMark, List<CopyChange> changes)
{
    private const int BufferBytes = 1 << 20;

    /// <summary>Where the copy's files end.</summary>
    public CopyMark FileMark => fileMark;

    /// <summary>Where the copy ends, including its commit log.</summary>
    public CopyMark Mark { get; } = changes.Aggregate(
        fileMark,
        static (last, next) => next.Mark with
        {
            Names = next.Mark.Names ?? last.Names,
            Disks = next.Mark.Disks ?? last.Disks,
            Mode = last.Mode,
            NoKeysOnDisks = last.NoKeysOnDisks,
        });

    /// <summary>Whether the commit log has changes that cannot be read.</summary>
    public bool HasDamagedLog { get; private init; }

    public string Folder => device.Location;

    public LocalLedgerSnapshots Snapshots { get; } = new(device);

    /// <summary>Opens the copy in a folder. Returns null if its mark is missing or damaged.</summary>
    /// <param name="warn">Receives a warning if the commit log cannot be read to its end.</param>
    public static async Task<StoredCopy?> OpenAsync(IStorageDevice device, Action<string> warn, CancellationToken cancellationToken)
    {
        if (await CopyMark.ReadAsync(device, cancellationToken) is not { } fileMark)
            return null;

        List<IOException> failures = [];
        List<byte[]> payloads =
            fileMark.Stamp == default ? [] : await CommitReader.ReadAfterAsync(device, fileMark.Stamp, failures.Add, cancellationToken);
        if (failures is [var failure, ..])
            warn($"The commit log in {device.Location} cannot be read to its end. {failure.Message}");
        List<CopyChange> changes = payloads.ConvertAll(payload => CopyChange.Parse(payload, device.Location));
        return new StoredCopy(device, fileMark, changes) { HasDamagedLog = failures is not [] };
    }

    /// <summary>Finds the recovery copies on the configured disks. The copy with the longest journal comes first.</summary>
    /// <param name="warn">Receives a warning for each copy that cannot be read.</param>
    public static async Task<List<StoredCopy>> FindAllAsync(ServerOptions options, Action<string> warn, CancellationToken cancellationToken)
    {
        List<StoredCopy> copies = [];
        foreach (RecoveryFolder folder in RecoveryFolder.List(options).Where(static folder => Directory.Exists(folder.Copy)))
        {
            try
            {
                if (await OpenAsync(new LocalDevice(folder.Copy), warn, cancellationToken) is { } found)
                    copies.Add(found);
                else
                    warn($"The recovery copy in {folder.Copy} is unfinished or damaged.");
            }
            catch (Exception ex) when (ex is IOException or UnauthorizedAccessException)
            {
                warn($"The recovery copy in {folder.Copy} cannot be read. {ex.Message}");
            }
        }

        return [.. copies.OrderByDescending(static copy => (copy.Mark.Position, copy.Mark.Stamp, copy.Mark.Time))];
    }

    /// <summary>
    /// Reads all that a journal keeps, and returns the recovery copies that are ahead of it or diverge from it. A copy that ends before the
    /// first block of a pruned journal is not among them. The next start compares it with the hand-overs.
    /// </summary>
    public static async Task<List<StoredCopy>> ListOutsideAsync(IAsyncEnumerable<JournalRecord> records, List<StoredCopy> copies)
    {
        var unseen = copies.Select(static copy => copy.Mark.Head).Where(static head => head.Height > 0).ToHashSet();
        long length = 0;
        await foreach (JournalRecord record in records)
        {
            if (BlockOutline.Of(record.Bytes) is { Header: var block })
            {
                unseen.Remove(block);
                if (record.Position > length)
                    unseen.RemoveWhere(head => head.Height < block.Height && head.Network == block.Network);
            }

            length = record.Position + 1;
        }

        return copies.FindAll(copy => copy.Mark.Position > length || unseen.Contains(copy.Mark.Head));
    }

    public string Describe() => $"the recovery copy in {Folder}, which ends at block {Mark.Head.Height} on {Mark.Time:u}";

    /// <summary>Opens the journal in the copy's files for reading. It lacks the records of the commit log.</summary>
    public ILedgerJournal OpenJournal() => new LocalLedgerJournal(device);

    /// <inheritdoc cref="ILedgerJournal.GetFirstAsync"/>
    public async Task<long> GetFirstAsync(CancellationToken cancellationToken)
    {
        await using ILedgerJournal journal = OpenJournal();
        return await journal.GetFirstAsync(cancellationToken);
    }

    /// <summary>Reads record 0, and the records from the first position on.</summary>
    /// <exception cref="JournalCorruptedException">A record is damaged or missing.</exception>
    public async IAsyncEnumerable<JournalRecord> ReadKeptAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        yield return new JournalRecord(0, await ReadJournalAsync().FirstAsync(cancellationToken));
        long position = await GetFirstAsync(cancellationToken);
        await foreach (ReadOnlyMemory<byte> record in ReadJournalAsync(position).WithCancellation(cancellationToken))
            yield return new JournalRecord(position++, record);
    }

    /// <summary>Reads the frames of the journal's beginning. A whole journal has none.</summary>
    /// <exception cref="JournalCorruptedException">A frame is damaged or missing.</exception>
    public IAsyncEnumerable<ReadOnlyMemory<byte>> ReadBeginningAsync(CancellationToken cancellationToken) =>
        ReadBeginningAsync(isUncached: false, cancellationToken);

    /// <inheritdoc cref="ReadBeginningAsync(CancellationToken)"/>
    public async IAsyncEnumerable<ReadOnlyMemory<byte>> ReadBeginningAsync(
        bool isUncached, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await using LocalLedgerJournal journal = new(device);
        long first = await journal.GetFirstAsync(cancellationToken);
        await foreach (ReadOnlyMemory<byte> frame in journal.ReadBeginningAsync(first, isUncached, cancellationToken))
            yield return frame;
    }

    /// <exception cref="JournalPrunedException">A record is no longer kept.</exception>
    /// <exception cref="JournalCorruptedException">A record is damaged or missing.</exception>
    public async IAsyncEnumerable<ReadOnlyMemory<byte>> ReadJournalAsync(long from = 0, bool isUncached = false)
    {
        await using LocalLedgerJournal journal = new(device);
        await foreach (JournalRecord record in journal.ReadAsync(from, fileMark.Position, isUncached, CancellationToken.None))
            yield return record.Bytes;

        // The first change may repeat empty blocks that the files already have.
        long position = Math.Max(from, fileMark.Position);
        foreach (CopyChange change in changes.Where(change => change.Mark.Position > position))
        {
            foreach (ReadOnlyMemory<byte> record in change.Records.TakeLast((int)(change.Mark.Position - position)))
                yield return record;
            position = change.Mark.Position;
        }
    }

    /// <summary>
    /// Reads the encrypted log of changes to S3's catalog, and passes it to a callback in pieces. Does nothing if the copy has no such log.
    /// </summary>
    /// <exception cref="InvalidDataException">The log is damaged.</exception>
    public async Task ReadNamesAsync(Func<ReadOnlyMemory<byte>, ValueTask> receive, CancellationToken cancellationToken)
    {
        if (Mark.Names is not { End: NameLogEnd end })
            return;

        uint checksum = 0;
        if (fileMark.Names is { } marked && marked.End.Log == end.Log)
            await ReadMarkedNamesAsync(marked, ReceiveAsync, cancellationToken);
        foreach (ReadOnlyMemory<byte> piece in ListLoggedNames())
            await ReceiveAsync(piece);
        if (checksum != end.Checksum)
            throw new InvalidDataException($"{Path.Combine(Folder, CopiedNames.FileOf(end))} does not match its checksum.");

        ValueTask ReceiveAsync(ReadOnlyMemory<byte> piece)
        {
            checksum = Checksum.Of(piece.Span, checksum);
            return receive(piece);
        }
    }

    /// <summary>Lists the last pieces of the catalog's log, which only the commit log has.</summary>
    public IEnumerable<ReadOnlyMemory<byte>> ListLoggedNames() =>
        from change in changes where change.Mark.Names?.End.Log == Mark.Names?.End.Log select change.Names;

    public async Task<List<SavedHandover>> ReadHandoversAsync(CancellationToken cancellationToken)
    {
        await using LocalCheckpointStore store = new(device);
        return await SavedHandover.ReadAllAsync(store, cancellationToken);
    }

    private static async Task ReadRangeAsync(
        UncachedFile file, long start, long end, Func<ReadOnlyMemory<byte>, ValueTask> receive, CancellationToken cancellationToken)
    {
        byte[] buffer = new byte[Math.Min(BufferBytes, end - start)];
        for (long offset = start; offset < end; offset += buffer.Length)
        {
            Memory<byte> piece = buffer.AsMemory(0, (int)Math.Min(buffer.Length, end - offset));
            await receive(piece[..await file.ReadAsync(offset, piece, cancellationToken)]);
        }
    }

    /// <summary>Joins the names in the segments and in the file. A damaged record leaves a hole, which the checksum reveals.</summary>
    private async Task ReadMarkedNamesAsync(
        CopiedNames names, Func<ReadOnlyMemory<byte>, ValueTask> receive, CancellationToken cancellationToken)
    {
        using UncachedFile file = new(device.Open(CopiedNames.FileOf(names.End), FileAccess.Read));
        long position = 0;
        foreach (SegmentEnd segment in names.Segments ?? [])
        {
            await foreach (byte[] payload in CommitReader.ReadSegmentAsync(device, segment, names.Stamp.Generation, cancellationToken))
            {
                CopyChange change = CopyChange.Parse(payload, Folder);
                NameLogEnd end = change.Mark.Names!.End;
                long start = end.Length - change.Names.Length;
                if (end.Log != names.End.Log || start < position || end.Length > names.End.Length)
                    continue;
                await ReadRangeAsync(file, position, start, receive, cancellationToken);
                await receive(change.Names);
                position = end.Length;
            }
        }

        await ReadRangeAsync(file, position, names.End.Length, receive, cancellationToken);
    }
}
