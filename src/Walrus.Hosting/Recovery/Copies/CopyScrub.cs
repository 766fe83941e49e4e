using Walrus.Core.Bcs;
using Walrus.Storage;
using Walrus.Storage.Bookmarks;
using Walrus.Storage.Checkpoints;
using Walrus.Storage.Journals;

namespace Walrus.Hosting.Recovery.Copies;

/// <summary>
/// Checks a recovery copy for damage, at the same interval and rate as the sliver scrub. Checks one slice of the copy at a time, and
/// resumes after a restart.
/// </summary>
internal sealed class CopyScrub(CopyWriter writer, CopySource source)
{
    private const long SliceBytes = 64 << 20;

    private readonly LocalLedgerBookmark _note = new(writer.Device.Location) { FileName = "scrub", OpenDevice = _ => writer.Device };
    private Cursor? _cursor;
    private bool _hasFailedToRead;

    /// <summary>The position of the next record to read, and the time at which it was saved. Between passes, the position is 0.</summary>
    private sealed record Cursor(long Position, DateTimeOffset Saved);

    /// <summary>Checks the next slice if one is due. Returns the damage that it found, or null.</summary>
    /// <exception cref="IOException">A read failed for the first time. A second failure is reported as damage.</exception>
    public async Task<string?> StepAsync(CancellationToken cancellationToken)
    {
        if (source.Limits.Scrub is not { } plan)
            return null;
        _cursor ??= await _note.ReadAsync(cancellationToken) is { } saved ? Parse(saved) : await SaveAsync(position: 0);
        if (_cursor.Position == 0 && !source.Limits.IsScrubDue(source.Time.GetUtcNow() - _cursor.Saved))
            return null;

        ReadPace pace = new(new ScrubOptions { BytesPerSecond = plan.BytesPerSecond, BytesPerEntry = 0, Time = source.Time });
        long next;
        try
        {
            next = await CheckSliceAsync(_cursor.Position, pace, cancellationToken);
        }
        catch (IOException) when (!_hasFailedToRead)
        {
            _hasFailedToRead = true;
            throw;
        }
        catch (Exception ex) when (ex is StorageException or InvalidDataException or IOException)
        {
            return ex.Message;
        }

        (_cursor, _hasFailedToRead) = (await SaveAsync(next), false);
        return null;
    }

    private static Cursor Parse(ReadOnlyMemory<byte> bytes)
    {
        BcsReader reader = new(bytes.Span);
        return new Cursor((long)reader.U64(), DateTimeOffset.FromUnixTimeSeconds((long)reader.U64()));
    }

    private async Task<Cursor> SaveAsync(long position)
    {
        Cursor cursor = new(position, source.Time.GetUtcNow());
        BcsWriter bytes = new();
        bytes.U64((ulong)position);
        bytes.U64((ulong)cursor.Saved.ToUnixTimeSeconds());
        await _note.WriteAsync(bytes.Written);
        return cursor;
    }

    /// <summary>
    /// Checks one slice of the recovery copy's journal, and returns the position of the next slice. After the last slice, checks the copy's
    /// other files and returns 0.
    /// </summary>
    private async Task<long> CheckSliceAsync(long position, ReadPace pace, CancellationToken cancellationToken)
    {
        long bytes = 0;
        StoredCopy copy = new(writer.Device, writer.Mark!, changes: []);
        if (await copy.GetFirstAsync(cancellationToken) is not ILedgerJournal.Whole and var first)
            position = Math.Max(position, first);
        await foreach (ReadOnlyMemory<byte> record in copy.ReadJournalAsync(position, isUncached: true))
        {
            await pace.KeepAsync(record.Length, cancellationToken);
            position++;
            bytes += record.Length;
            if (bytes >= SliceBytes)
                return position;
        }

        await CheckOtherFilesAsync(new StoredCopy(writer.Device, writer.Mark!, changes: []), pace, cancellationToken);
        return 0;
    }

    private async Task CheckNamesAsync(StoredCopy copy, ReadPace pace, CancellationToken cancellationToken)
    {
        try
        {
            await copy.ReadNamesAsync(piece => pace.KeepAsync(piece.Length, cancellationToken), cancellationToken);
        }
        catch (Exception ex) when (ex is InvalidDataException or IOException && writer.Mark!.Names?.End.Log != copy.Mark.Names?.End.Log)
        {
            // A new log has replaced this one meanwhile, so its segments may have been overwritten.
        }
    }

    private async Task CheckOtherFilesAsync(StoredCopy copy, ReadPace pace, CancellationToken cancellationToken)
    {
        await CheckNamesAsync(copy, pace, cancellationToken);
        await foreach (ReadOnlyMemory<byte> frame in copy.ReadBeginningAsync(isUncached: true, cancellationToken))
            await pace.KeepAsync(frame.Length, cancellationToken);
        foreach (long snapshot in await copy.Snapshots.ListAsync(cancellationToken))
        {
            await foreach (ReadOnlyMemory<byte> frame in copy.Snapshots.ReadAsync(snapshot, cancellationToken))
                await pace.KeepAsync(frame.Length, cancellationToken);
        }

        await using LocalCheckpointStore handovers = new(writer.Device);
        if ((await copy.ReadHandoversAsync(cancellationToken)).Count < handovers.ListHandovers().Count)
            throw new InvalidDataException($"A hand-over in {copy.Folder} does not match its checksum.");
        if (await CopyMark.ReadAsync(writer.Device, cancellationToken) is not { } stored || stored.Position < copy.Mark.Position)
            throw new InvalidDataException($"The mark in {copy.Folder} does not match its checksum.");
    }
}
