using Microsoft.Extensions.Hosting;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Quilts;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Model;

namespace Walrus.S3.Maintenance;

/// <summary>A lock whose bytes are in permanent blobs, except for one small file that is stored with the record.</summary>
/// <param name="Blobs">The permanent blob objects that have to last as long as the lock.</param>
/// <param name="FirstRecord">The extent with the version's first record, if the account still has it.</param>
/// <param name="SmallFile">The small file that is stored with the record, including its content.</param>
internal sealed record NewRecord(long Bucket, LockRecord Record, ObjectId[] Blobs, long? FirstRecord, Extent? SmallFile)
{
    public long Length { get; } = Record.MeasureBytes() + 1;
}

/// <summary>
/// Stores the records of concurrent locks in one permanent quilt, as one sealed file next to their small files. The result is false for a
/// record whose version's bytes were replaced in the meantime.
/// </summary>
internal sealed class RecordWriter(
    S3Setup setup, CatalogDatabase catalog, BlobAccount account, BlobWriter writer, PermanentBlobs permanent, LockTerms terms,
    BlobSizes sizes, WorkingDisks disks, IHostApplicationLifetime lifetime) : Batcher<NewRecord, bool>
{
    // The bytes added by encryption and by the brackets of the JSON array.
    private const int FileOverhead = 64;

    protected override bool BelongTogether(NewRecord first, NewRecord other) => first.Bucket == other.Bucket;

    protected override int CountFitting(IEnumerable<NewRecord> items)
    {
        List<long> files = [FileOverhead];
        return Math.Max(items.TakeWhile(Fits).Count(), 1);

        bool Fits(NewRecord next)
        {
            files[0] += next.Length;
            if (next.SmallFile is { } small)
                files.Add(small.Length);
            return sizes.FitsOneQuilt(files);
        }
    }

    protected override async Task<bool[]> StoreBatchAsync(NewRecord[] batch)
    {
        // Pay for the blobs before storing a record that refers to them.
        Dictionary<ObjectId, long> lockedEpochs = batch
            .SelectMany(item => item.Blobs.Select(blob => (Blob: blob, Epoch: terms.EpochAfter(item.Record.Until))))
            .GroupBy(static need => need.Blob, static need => need.Epoch).ToDictionary(static blob => blob.Key, Enumerable.Max);
        await permanent.ExtendAsync(lockedEpochs, lifetime.ApplicationStopped);

        byte[] records = LockRecord.Seal(setup.Key, Array.ConvertAll(batch, static item => item.Record));
        Extent[] smallFiles = [.. batch.Select(static item => item.SmallFile).OfType<Extent>().DistinctBy(static file => file.Id)];
        QuiltInput[] files =
        [
            .. smallFiles.Select(static file => new QuiltInput($"{file.Id}", new MemoryBlobSource(file.Data))),
            new(LockRecord.FileName, new MemoryBlobSource(records)),
        ];
        long lockedEpoch = terms.EpochAfter(batch.Max(static item => item.Record.Until));
        Placement[] placements = await writer.StoreRecordsAsync(files, lockedEpoch, lifetime.ApplicationStopped);
        NewExtent stored = new(
            new Extent(Id: 0, records.Length, SealedKey: null, Data: null, Location: null), records.Length, placements[^1]);

        // Every locked upload waits for this, so it does not wait for a slow disk. The database then goes on protecting the files.
        Extent[] atRisk = smallFiles is [] || disks.Have(placements[0].Location.Blob) ? [] : smallFiles;
        return await catalog.WriteAsync(
            async db =>
            {
                foreach ((ObjectId blob, long epoch) in lockedEpochs)
                    db.RaiseLockedEpoch(blob, epoch, account.Find(blob)?.End ?? default);
                await db.MoveExtentsAsync(batch[0].Bucket, [.. smallFiles.Zip(placements)]);
                Array.ForEach(atRisk, db.KeepSpareCopy);
                return await AttachAsync(db, batch, stored);
            },
            lifetime.ApplicationStopped);
    }

    private static async Task<bool[]> AttachAsync(SqlSession db, NewRecord[] batch, NewExtent records)
    {
        List<Segment> file = await db.AddContentAsync(batch[0].Bucket, new NewContent([records], Shared: []));
        bool[] counts = new bool[batch.Length];
        foreach ((int index, NewRecord item) in batch.Index())
            counts[index] = await AttachAsync(db, item, file[0].Extent);

        // Release this reference, because each lock has its own reference to the file.
        db.Release(file);
        return counts;
    }

    /// <summary>
    /// Attaches a stored record to its lock. The first record is kept along with the latest, because a restore trusts the earliest record.
    /// </summary>
    private static async Task<bool> AttachAsync(SqlSession db, NewRecord item, long file)
    {
        LockRecord record = item.Record;
        if (await db.FindLocksAsync(record.Id) is not [var row] || await db.FindVersionsAsync([record.Id]) is not [var version]
            || !version.Segments.SequenceEqual(record.Parts.SelectMany(static part => part.Segments)))
            return false;

        // Another request has recorded a later date in the meantime.
        if (row is { Pending: null } && row.Until >= record.Until)
            return true;

        bool isComplete = !(version.Summary.Attributes.CompliantUntil > record.Until);
        long first = item.FirstRecord is { } kept && row.Records.Contains(kept) ? kept : file;
        await db.SaveLockAsync(
            row, row with { Pending = isComplete ? null : row.Pending ?? db.Now, Until = record.Until, Records = [first, file] });
        return true;
    }
}
