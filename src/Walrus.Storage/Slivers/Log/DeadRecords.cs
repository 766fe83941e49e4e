using Walrus.Core.Identifiers;

namespace Walrus.Storage.Slivers.Log;

/// <summary>
/// A range that the index lists as a candidate for erasure. Every field is only a hint, and must be verified against the log.
/// </summary>
/// <param name="Deletion">The start of the record or part that deleted or replaced the range.</param>
/// <param name="Range">The range, which contains records and parts of one blob.</param>
internal readonly record struct Garbage(LogPoint Deletion, LogRange Range)
{
    /// <summary>The blob. A part's header cannot be verified without it.</summary>
    public BlobId Blob { get; init; }

    /// <summary>The offset of the bundle in which the range begins, or 0 if it begins with a record.</summary>
    public uint Bundle { get; init; }

    /// <summary>The offset of the bundle that contains <see cref="Deletion"/>, or 0 if that is a record.</summary>
    public uint DeletionBundle { get; init; }
}

/// <summary>The result of checking a <see cref="Garbage"/> range against the log.</summary>
internal sealed class Confirmation(Garbage garbage)
{
    public Garbage Garbage => garbage;

    /// <summary>The records that may be erased.</summary>
    public List<LogRange> Dead { get; } = [];

    /// <summary>The bundle headers that may be erased once no part follows them.</summary>
    public List<LogRange> BundleHeaders { get; } = [];

    /// <summary>Whether the range has a record that the deletion does not cover.</summary>
    public bool ContradictsIndex { get; set; }
}

/// <summary>Determines which records are dead from the record headers in the log, without relying on the index.</summary>
internal sealed class DeadRecords(SliverLog log)
{
    // Caches the last deletion record, because one shard deletion confirms many consecutive ranges.
    private LogRecordHeader? _lastDeletion;

    /// <summary>Checks each record in the range against the record that, according to the index, deletes it.</summary>
    /// <returns>Null if the disk cannot be read at the moment.</returns>
    public async ValueTask<Confirmation?> ConfirmAsync(Garbage garbage)
    {
        try
        {
            return await ConfirmAsync(garbage, await ReadDeletionAsync(garbage));
        }
        catch (Exception ex) when (ex is IOException or StoreUnreachableException)
        {
            return null;
        }
    }

    /// <summary>Compares each record in the range with a deletion.</summary>
    public async ValueTask<Confirmation> ConfirmAsync(Garbage garbage, LogRecordHeader? deletion)
    {
        Confirmation found = new(garbage);
        LogRange range = garbage.Range;
        if (log.Find(range.Segment) is not { } segment)
            return found;
        SalvageWindow window = new(segment);
        using LogWalk walk = new(segment, log.Seed, range.Start.Offset, range.End.Offset, window);
        walk.EnterBundle(garbage.Blob, garbage.Bundle);
        while (await walk.NextAsync(CancellationToken.None))
        {
            if (deletion is { } deleting && Deletes(deleting, walk.Header))
                found.Dead.Add(walk.Location.Range);
            else if (walk.Header.Kind == LogRecordKind.Bundle)
                found.BundleHeaders.Add(walk.Location.Range);
            else
                found.ContradictsIndex = true;
        }

        // Erase bad sectors too, although they cannot be checked, because the segment could otherwise never be removed. Skip a range
        // that is only one header, because live bundle parts may still need that header.
        if (deletion is not null && !found.ContradictsIndex && garbage.Range.Length != LogRecordHeader.Length)
            found.Dead.AddRange(window.BadBlocks.Select(range.Intersect).Where(static overlap => overlap.Length > 0));
        return found;
    }

    /// <summary>
    /// Returns whether all parts of a bundle are erased. Until then, an index rebuild needs its header to find the parts.
    /// </summary>
    public async ValueTask<bool> HasNoPartsAsync(LogRange bundleHeader)
    {
        using LogWalk walk = new(log.Find(bundleHeader.Segment)!, log.Seed, bundleHeader.Start.Offset);
        try
        {
            await walk.NextAsync(CancellationToken.None);
            return !await walk.NextAsync(CancellationToken.None) || !walk.Location.IsPart;
        }
        catch (Exception ex) when (ex is IOException or StoreUnreachableException)
        {
            return false;
        }
    }

    /// <summary>Whether a segment has a put or end record that is neither erased nor in the confirmed ranges.</summary>
    /// <exception cref="IOException">The segment cannot be read.</exception>
    public async ValueTask<bool> HasRecordsAsync(LogSegment segment, IReadOnlySet<LogRange> confirmed)
    {
        // A failing disk may return zeros, which would look like erased records.
        if (!await segment.HasHeaderAsync(CancellationToken.None))
            throw new IOException($"The header of {segment.File.Name} is damaged.");
        using LogWalk walk = new(segment, log.Seed, start: 0);
        while (await walk.NextAsync(CancellationToken.None))
        {
            if (walk.Header.Kind is LogRecordKind.Put or LogRecordKind.End && !confirmed.Contains(walk.Location.Range))
                return true;
        }
        return false;
    }

    private static bool Deletes(LogRecordHeader deletion, LogRecordHeader record)
    {
        bool isOfBlob = record.Key.Blob == deletion.Key.Blob;
        return record.Place < deletion.Place && (deletion.Kind, record.Kind) switch
        {
            (LogRecordKind.DeleteBlob, LogRecordKind.Put or LogRecordKind.End or LogRecordKind.Bundle) => isOfBlob,
            (LogRecordKind.DeleteEntry or LogRecordKind.Put, LogRecordKind.Put) => record.Key == deletion.Key,
            (LogRecordKind.DeleteShard, LogRecordKind.Put) =>
                !record.Key.IsMetadata && record.Key.ToSliverKey().Shard.Value == deletion.Key.Slot,
            (LogRecordKind.End, LogRecordKind.End) => isOfBlob,
            _ => false,
        };
    }

    private async ValueTask<LogRecordHeader?> ReadDeletionAsync(Garbage garbage)
    {
        if (_lastDeletion?.Place == garbage.Deletion)
            return _lastDeletion;
        if (log.Find(garbage.Deletion.Segment) is not { } segment)
            return null;
        _lastDeletion = await LogRecords.ReadHeaderAsync(
            segment, garbage.Deletion, garbage.Blob, garbage.DeletionBundle, log.Seed, CancellationToken.None);
        return _lastDeletion;
    }
}
