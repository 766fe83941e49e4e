using Walrus.Hosting.Backups;
using Walrus.Hosting.Options;
using Walrus.S3.Recovery;
using Walrus.Storage;
using Walrus.Storage.Checkpoints;
using Walrus.Storage.Devices;
using Walrus.Storage.Journals;
using Walrus.Storage.Snapshots;

namespace Walrus.Hosting.Recovery.Copies;

/// <summary>
/// Reads and verifies a recovery copy, up to the end position in its <c>CopyMark</c>. Writes nothing, so the disk may be read-only.
/// </summary>
internal sealed class StoredCopy(IStorageDevice device, CopyMark mark)
{
    private const int BufferBytes = 1 << 20;

    public CopyMark Mark => mark;

    public string Folder => device.Location;

    public LocalLedgerSnapshots Snapshots { get; } = new(device);

    /// <summary>Finds the recovery copies on the configured disks. The copy with the longest journal comes first.</summary>
    /// <param name="warn">Receives a warning for each copy that cannot be read.</param>
    public static async Task<List<StoredCopy>> FindAllAsync(ServerOptions options, Action<string> warn, CancellationToken cancellationToken)
    {
        List<StoredCopy> copies = [];
        foreach (RecoveryFolder folder in RecoveryFolder.List(options).Where(static folder => Directory.Exists(folder.Copy)))
        {
            try
            {
                LocalDevice files = new(folder.Copy);
                if (await CopyMark.ReadAsync(files, cancellationToken) is { } found)
                    copies.Add(new StoredCopy(files, found));
                else
                    warn($"The recovery copy in {folder.Copy} is unfinished or damaged.");
            }
            catch (Exception ex) when (ex is IOException or UnauthorizedAccessException)
            {
                warn($"The recovery copy in {folder.Copy} cannot be read. {ex.Message}");
            }
        }

        return [.. copies.OrderByDescending(static copy => (copy.Mark.Position, copy.Mark.Time))];
    }

    /// <summary>Reads a whole journal, and returns the recovery copies that are ahead of it or diverge from it.</summary>
    public static async Task<List<StoredCopy>> ListOutsideAsync(IAsyncEnumerable<ReadOnlyMemory<byte>> records, List<StoredCopy> copies)
    {
        var unseen = copies.Select(static copy => copy.Mark.Head).Where(static head => head.Height > 0).ToHashSet();
        long length = 0;
        await foreach (ReadOnlyMemory<byte> record in records)
        {
            if (BlockOutline.Of(record) is { } block)
                unseen.Remove(block.Header);
            length++;
        }

        return copies.FindAll(copy => copy.Mark.Position > length || unseen.Contains(copy.Mark.Head));
    }

    public string Describe() => $"the recovery copy in {Folder}, which ends at block {mark.Head.Height} on {mark.Time:u}";

    /// <exception cref="JournalCorruptedException">A record is damaged or missing.</exception>
    public async IAsyncEnumerable<ReadOnlyMemory<byte>> ReadJournalAsync(long from = 0, bool isUncached = false)
    {
        await using LocalLedgerJournal journal = new(device);
        await foreach (JournalRecord record in journal.ReadAsync(from, mark.Position, isUncached, CancellationToken.None))
            yield return record.Bytes;
    }

    /// <summary>
    /// Reads the encrypted log of changes to S3's catalog, and passes it to a callback in pieces. Does nothing if the copy has no such log.
    /// </summary>
    /// <exception cref="InvalidDataException">The log is damaged.</exception>
    public async Task ReadNamesAsync(Func<ReadOnlyMemory<byte>, ValueTask> receive, CancellationToken cancellationToken)
    {
        if (mark.Names is not { End: NameLogEnd end })
            return;
        using UncachedFile file = new(device.Open(CopiedNames.FileOf(end), FileAccess.Read));
        byte[] buffer = new byte[Math.Min(BufferBytes, end.Length)];
        uint checksum = 0;
        for (long offset = 0; offset < end.Length; offset += buffer.Length)
        {
            Memory<byte> piece = buffer.AsMemory(0, (int)Math.Min(buffer.Length, end.Length - offset));
            piece = piece[..await file.ReadAsync(offset, piece, cancellationToken)];
            checksum = Checksum.Of(piece.Span, checksum);
            await receive(piece);
        }

        if (checksum != end.Checksum)
            throw new InvalidDataException($"{Path.Combine(Folder, file.Name)} does not match its checksum.");
    }

    public async Task<List<SavedHandover>> ReadHandoversAsync(CancellationToken cancellationToken)
    {
        await using LocalCheckpointStore store = new(device);
        return await SavedHandover.ReadAllAsync(store, cancellationToken);
    }
}
