using System.Runtime.ExceptionServices;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Content.Room;
using Walrus.S3.Model;
using Walrus.Storage.Spooling;

namespace Walrus.S3.Maintenance.Moving;

/// <summary>
/// Moves extents into new blobs, which is how files are packed, rewritten, merged, converted and locked. It stores a copy of their bytes,
/// still encrypted, and then points the extents to it. Versions refer to extents, so they do not change. The old blob is deleted like any
/// other that has no live bytes, and after a crash the sweep deletes the copy.
/// </summary>
internal sealed class ExtentMover(
    CatalogDatabase catalog, BlobNetwork network, MoveWriter writer, BlobSizes sizes, ContentReader reader, SpoolSpace space,
    MovePause pause, StoreBudget budget, BlobAccount account)
{
    // Uploads wait for at most this many rows.
    private const int FilesPerWrite = 250;

    // If space is short, prefer packs to quilts. Both combine small files in one blob, but a quilt pads each file.
    private bool AvoidsQuilts => !budget.IsPlentiful;

    /// <summary>
    /// Moves the remaining files from the given blobs into new blobs, and returns the number of files moved. For a rewrite or a merge, the
    /// new blobs use the plan's encoding. For a purge or a conversion, they use the encoding of each file's bucket.
    /// </summary>
    public async Task<int> EmptyAsync(long[] blobs, StorePlan plan, CancellationToken cancellationToken)
    {
        if (blobs is [] || await pause.FindCauseAsync(cancellationToken) is not null)
            return 0;

        (ILookup<long, Extent> owners, BucketEncodings encodings, int merges) = await catalog.ReadAsync(async db => (
            await db.ListExtentsInAsync(blobs),
            await BucketEncodings.ReadAsync(db),
            await db.FindMostMergesAsync(blobs)));
        if (plan.Purpose is StorePurpose.Merge or StorePurpose.Conversion && encodings.PendingChange is not null)
            return 0;
        if (plan.Purpose == StorePurpose.Merge && !owners.All(static files => files.All(IsEncrypted)))
        {
            await catalog.WriteAsync(db => db.KeepPublicBlobs(blobs), cancellationToken);
            return 0;
        }

        int moved = 0;
        List<Exception> failures = [];
        foreach (IGrouping<long, Extent> files in owners)
            moved += await MoveAsync(files.Key, files, Complete(plan, files, encodings, merges), failures, cancellationToken);

        if (plan.Purpose is StorePurpose.Merge or StorePurpose.Conversion && failures.Count > 0)
            await catalog.WriteAsync(db => db.Postpone(blobs), cancellationToken);
        return RequireProgress(moved, failures);
    }

    /// <summary>Moves small files from the database to the network, and returns their number.</summary>
    public async Task<int> PackAsync(long bucket, List<ExtentSummary> pending, bool prefersPack, CancellationToken cancellationToken)
    {
        if (pending is [] || await pause.FindCauseAsync(cancellationToken) is not null)
            return 0;

        await budget.MeasureAsync();
        StorePlan plan = new(StorePurpose.Packing, ChooseEncoding(await catalog.QueryAsync(BucketEncodings.ReadAsync), bucket))
        {
            MakesPack = (AvoidsQuilts || prefersPack) && pending.All(static file => file.IsEncrypted),
        };
        IEnumerable<ExtentSummary> sorted = plan.MakesPack ? pending : pending.OrderBy(static file => file.Length);
        foreach (List<ExtentSummary> group in sizes.Group(sorted, static file => file.Length, plan, budget.PackBytes(plan.Encoding)))
        {
            List<Extent> files = await catalog.QueryAsync(db => db.FindExtentsAsync(group.Select(static file => file.Id)));
            await MoveGroupAsync(bucket, files.FindAll(static file => file.Location is null), plan, failures: [], cancellationToken);
        }

        return pending.Count;
    }

    /// <summary>
    /// Enforces Object Lock by moving files into permanent blobs, which use the full encoding. This move runs even while other moves are
    /// paused, because S3 has already told the user that the files are locked.
    /// </summary>
    public async Task LockAsync(long bucket, IEnumerable<Extent> files, long lockedEpoch, CancellationToken cancellationToken)
    {
        List<Exception> failures = [];
        StorePlan plan = new(StorePurpose.Lock) { LockedEpoch = lockedEpoch };
        RequireProgress(await MoveAsync(bucket, files, plan, failures, cancellationToken), failures);
    }

    /// <summary>Moves a locked file into a balanced blob of its own, which can then be made permanent. Pauses do not apply.</summary>
    public async Task IsolateAsync(long bucket, Extent file, CancellationToken cancellationToken)
    {
        List<Exception> failures = [];
        StorePlan plan = new(StorePurpose.Lock, BucketEncoding.Balanced);
        RequireProgress(await MoveGroupAsync(bucket, [file], plan, failures, cancellationToken), failures);
    }

    /// <summary>Until a change of encoding has been checked, a full bucket may share any extent, so all of them are stored full.</summary>
    private static BucketEncoding ChooseEncoding(BucketEncodings encodings, long bucket) =>
        encodings.PendingChange is null ? encodings[bucket] : BucketEncoding.Full;

    private static bool IsEncrypted(Extent file) => file.SealedKey is not null;

    /// <summary>An unreadable blob does not block the others, but it counts as a failure if nothing else was moved.</summary>
    private static int RequireProgress(int moved, List<Exception> failures)
    {
        if (moved == 0 && failures is [var first, ..])
            ExceptionDispatchInfo.Throw(first);
        return moved;
    }

    /// <summary>Chooses the encoding for one bucket's moved files, and whether to store them in a quilt or a pack.</summary>
    private StorePlan Complete(StorePlan plan, IGrouping<long, Extent> files, BucketEncodings encodings, int merges)
    {
        bool isMerge = plan.Purpose == StorePurpose.Merge;
        BucketEncoding encoding = isMerge || plan.Purpose == StorePurpose.Rewrite ? plan.Encoding : ChooseEncoding(encodings, files.Key);

        // A quilt holds only a limited number of files. Files from a pack may exceed that limit, so they go into a pack again.
        bool wasPack = files.Any(static file => file.Location!.Offset is not null);
        return new StorePlan(plan.Purpose, encoding)
        {
            MakesPack = files.All(IsEncrypted) && (isMerge || wasPack || AvoidsQuilts),
            Grows = plan.Grows || files.Any(file => account.EncodingOf(file.Location!.Blob).IsWeakerThan(encoding)),
            Merges = isMerge ? merges + 1 : merges,
        };
    }

    private async Task<int> MoveAsync(
        long bucket, IEnumerable<Extent> files, StorePlan plan, List<Exception> failures, CancellationToken cancellationToken)
    {
        // People link to the blob of a public file, and backups can leave out a large file that has its own blob.
        ILookup<bool, Extent> staysAlone = files.ToLookup(
            file => file.Location is { IsWholeBlob: true } && (!IsEncrypted(file) || file.Length >= sizes.SmallBytes(plan.Encoding)));

        // Files of the same age tend to be deleted together, and files of the same length fill a quilt's columns equally.
        IEnumerable<Extent> sharing = staysAlone[false].OrderBy(file => plan.MakesPack ? file.Id : file.Length);
        int moved = 0;
        foreach (Extent file in staysAlone[true])
            moved += await MoveGroupAsync(bucket, [file], plan, failures, cancellationToken);
        foreach (List<Extent> group in sizes.Group(sharing, static file => file.Length, plan, budget.PackBytes(plan.Encoding)))
            moved += await MoveGroupAsync(bucket, group, plan, failures, cancellationToken);
        return moved;
    }

    private async Task<int> MoveGroupAsync(
        long bucket, List<Extent> group, StorePlan plan, List<Exception> failures, CancellationToken cancellationToken)
    {
        // A copy would evade the block. Conversions and merges try to read such a blob, so that they report why they cannot finish.
        if (plan.Purpose is not (StorePurpose.Merge or StorePurpose.Conversion))
            group.RemoveAll(file => file.Location is { } place && network.IsBlocked(place.Blob));

        await using ExtentDownload download = new(reader, space);
        failures.AddRange(await download.ReadAsync(group, cancellationToken));
        if (download.Extents is [])
            return 0;

        plan = plan with { IsEncrypted = download.Extents.All(IsEncrypted), IsMove = true };
        Placement[] placements = await writer.StoreAsync(download.Contents, plan, cancellationToken);
        foreach ((Extent, Placement)[] copies in download.Extents.Zip(placements).Chunk(FilesPerWrite))
            await catalog.WriteManyAsync(db => SwitchAsync(db, bucket, copies, plan), cancellationToken);

        // The new blob is unused if all its files were deleted or moved during the copy. Allow its deletion without the usual grace period,
        // because the next move may need its space.
        if (await catalog.QueryAsync(db => db.FindBlobAsync(placements[0].Location.Object)) is not { Live: > 0 })
            await catalog.WriteAsync(db => db.ReleaseStraysAsync(placements[..1]), cancellationToken);
        return placements.Length;
    }

    private static async Task SwitchAsync(SqlSession db, long bucket, (Extent Extent, Placement Placement)[] copies, StorePlan plan)
    {
        // If the encoding was set back during the store, a backup since then relies on these bytes staying where they are.
        if (plan.Purpose != StorePurpose.Conversion || (await BucketEncodings.ReadAsync(db))[bucket] == plan.Encoding)
            await db.MoveExtentsAsync(bucket, copies);
    }
}
