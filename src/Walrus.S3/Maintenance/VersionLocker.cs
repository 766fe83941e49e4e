using System.Diagnostics.CodeAnalysis;
using Walrus.Client.Reading;
using Walrus.Core.Identifiers;
using Walrus.Runtime.Operations.Time;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Content.Room;
using Walrus.S3.Maintenance.Moving;
using Walrus.S3.Model;

namespace Walrus.S3.Maintenance;

/// <summary>
/// Makes the network enforce a compliance-mode lock. The version's bytes are moved into permanent blobs, those blobs are paid for until the
/// lock's date, and a record of the lock is certified. A request does this before it responds, and maintenance finishes the work after a
/// failure.
/// </summary>
/// <remarks>
/// A lock that is set later never moves a balanced blob, because earlier backups rely on it. Such a lock waits for absent nodes.
/// </remarks>
internal sealed class VersionLocker(
    CatalogDatabase catalog, BlobAccount account, BlobNetwork network, PermanentBlobs permanent, LockTerms terms, RecordWriter records,
    BlobSizes sizes, ExtentMover mover, ObjectMaintenance objects, ContentReader reader, StoreBudget budget, BlobWriter writer,
    ColumnStores columns, NetworkClock clock)
{
    /// <summary>The number of locks per batch, which is enough to fill their quilts.</summary>
    public const int LocksAtOnce = 200;

    // Encrypting, moving, adopting and recording take one step each. More are needed only if the version is changed concurrently.
    private const int MaxSteps = 8;

    // The size of a small file's lock record with the maximum metadata and tags.
    private const int SmallRecordBytes = 16 << 10;

    /// <summary>A lock that is pending or has ended, with the extents of its version and of its records so far.</summary>
    private sealed record Work(LockRow Lock, StoredObject? Version, List<Extent> Extents, List<Extent> Records)
    {
        /// <summary>The ids of the extents that are locked in balanced blobs. The others are locked in full blobs.</summary>
        public required HashSet<long> Balanced { get; init; }
    }

    private DateTimeOffset Now => clock.Calendar.Earliest;

    /// <summary>
    /// Throws if it is foreseeable that a lock could not be enforced: a blob is blocked, or room, funds or nodes are missing. Does nothing
    /// unless the attributes have a lock in compliance mode.
    /// </summary>
    public async Task RequirePossibleAsync(
        Bucket bucket, ObjectAttributes attributes, IEnumerable<Segment> content, CancellationToken cancellationToken)
    {
        if (attributes.CompliantUntil is not { } until)
            return;

        (List<Extent> extents, HashSet<long> balanced) =
            content.Any() ? await catalog.ReadAsync(db => FindExtentsAsync(db, content)) : ([], []);
        bool isEncrypted = bucket.Encrypts(attributes);
        List<Extent> loose = extents.FindAll(extent => !isEncrypted || !permanent.Holds(extent.Location));
        RequireUnblocked(loose);
        ILookup<bool, Extent> staying = loose.ToLookup(extent => isEncrypted && CanStay(extent, balanced));
        if (staying[true].Any(extent => account.EncodingOf(extent.Location!.Blob) == BucketEncoding.Balanced)
            && await columns.FindObstacleAsync(BucketEncoding.Balanced, cancellationToken) is not null)
        {
            throw S3Exception.ServiceUnavailable(
                $"A balanced blob cannot be locked now: {columns.FindFallbackCause(BucketEncoding.Balanced)}");
        }

        Demand demand = MeasureDemand(staying, balanced, new StorePlan(StorePurpose.Lock) { LockedEpoch = terms.EpochAfter(until) });
        await budget.RequireFundsAsync(demand);
        await writer.RequireRoomAsync(demand, cancellationToken);
    }

    /// <summary>Waits until the network enforces the version's lock. Returns immediately if the lock is not in compliance mode.</summary>
    public async Task<ObjectSummary> SecureAsync(ObjectSummary version, CancellationToken cancellationToken)
    {
        if (version.Attributes.CompliantUntil is not null)
            await SecureAsync(version.Id, cancellationToken);
        return version;
    }

    public async Task SecureAsync(long version, CancellationToken cancellationToken)
    {
        for (int step = 0; step < MaxSteps; step++)
        {
            Work? work = await catalog.ReadAsync(db => FindWorkAsync(db, version));
            if (work is null || await TakeStepAsync(work, cancellationToken))
                return;
        }

        throw S3Exception.SlowDown("The version's bytes kept moving while it was being locked.");
    }

    /// <summary>
    /// Secures locks that were left pending, and releases the records of those that have ended. Returns the number of locks processed.
    /// </summary>
    public async Task<int> SecureDueAsync(long bucket, CancellationToken cancellationToken)
    {
        List<long> due = await catalog.QueryAsync(db => db.FindDueLocksAsync(bucket, Now, LocksAtOnce));
        Task[] tasks = [.. due.Select(version => SecureAsync(version, cancellationToken))];
        await Task.WhenAll(tasks).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        // A failing lock does not block the others, but it still counts as a failure.
        int done = tasks.Count(static task => task.IsCompletedSuccessfully);
        if (done == 0)
            await Task.WhenAll(tasks);
        return done;
    }

    private async Task<Work?> FindWorkAsync(SqlSession db, long id)
    {
        if (await db.FindLocksAsync(id) is not [var row])
            return null;

        StoredObject? version = (await db.FindVersionsAsync([id])).SingleOrDefault();
        if (row.Pending is null && IsLocked(version))
            return null;

        (List<Extent> extents, HashSet<long> balanced) = await FindExtentsAsync(db, version?.Segments ?? []);
        return new Work(row, version, extents, await db.FindExtentsAsync(row.Records)) { Balanced = balanced };
    }

    /// <summary>Finds the extents of a version, and the ids of those that a lock keeps in balanced blobs.</summary>
    private async Task<(List<Extent>, HashSet<long>)> FindExtentsAsync(SqlSession db, IEnumerable<Segment> content)
    {
        List<Extent> extents = await db.FindExtentsAsync(content.Select(static segment => segment.Extent));
        extents.Sort(static (left, right) => left.Id.CompareTo(right.Id));
        BucketEncodings encodings = await BucketEncodings.ReadAsync(db);
        var owners = (await db.FindOwnersAsync(extents.Select(static extent => extent.Id))).ToDictionary(static extent => extent.Id);
        return (extents, [.. from extent in extents where FindEncoding(extent) == BucketEncoding.Balanced select extent.Id]);

        // An extent that was locked before keeps its encoding, also if a restore of the ledger has taken its permanent object away.
        BucketEncoding FindEncoding(Extent extent) =>
            owners.TryGetValue(extent.Id, out OwnedExtent? owned) ? encodings[owned.Owner] : account.EncodingOf(extent.Location!.Blob);
    }

    /// <summary>Adds up the record, the extents that are stored again, and the second registrations, which need no disk space.</summary>
    private Demand MeasureDemand(ILookup<bool, Extent> staying, HashSet<long> balanced, StorePlan plan)
    {
        ILookup<bool, Extent> isolated =
            staying[false].ToLookup(extent => balanced.Contains(extent.Id) && extent.Length > S3Settings.MaxInlineBytes);
        IEnumerable<Demand> blobs =
        [
            .. from extent in isolated[true] select budget.DemandOfBlob(extent.Length, plan with { Encoding = BucketEncoding.Balanced }),
            .. from extent in staying[true].DistinctBy(static extent => extent.Location!.Blob)
               let encoding = account.EncodingOf(extent.Location!.Blob)
               select budget.DemandOfBlob(extent.Length, plan with { Encoding = encoding }) with { DiskBytes = 0 },
        ];
        Demand quilts = budget.DemandOfFiles(isolated[false].Sum(static extent => extent.Length) + 1, plan);
        return blobs.Aggregate(quilts, static (sum, blob) => sum.Plus(blob));
    }

    private void RequireUnblocked(List<Extent> extents)
    {
        if (extents.Any(extent => extent.Location is { } place && network.IsBlocked(place.Blob)))
            throw S3Exception.AccessDenied("This object's blob is blocked.");
    }

    private bool IsLocked([NotNullWhen(true)] StoredObject? version) => version?.Summary.Attributes.CompliantUntil > Now;

    /// <summary>Ends a lock. A version that was restored after its lock expired still needs blobs that the account can extend.</summary>
    private async Task EndLockAsync(Work work, CancellationToken cancellationToken)
    {
        IEnumerable<Extent> unowned = work.Extents.Where(
            extent => CanStay(extent, work.Balanced) && !account.Holds(extent.Location!.Object)
                && permanent.Find(extent.Location.Blob) is not null);
        await AdoptAsync(work.Lock.Bucket, unowned, lockedEpoch: 0, cancellationToken);
        await catalog.WriteAsync(
            async db =>
            {
                if (await db.FindLocksAsync(work.Lock.Id) is [var row]
                    && !IsLocked((await db.FindVersionsAsync([row.Id])).SingleOrDefault()))
                    db.DeleteLock(row);
            },
            cancellationToken);
    }

    /// <summary>Performs the next step of securing a lock. Returns true when no work is left.</summary>
    private async Task<bool> TakeStepAsync(Work work, CancellationToken cancellationToken)
    {
        // Catch up with the ledger, because another gateway may have just stored one of the blobs.
        if (work.Extents.Concat(work.Records).Any(extent => extent.Location is { } blob && !account.Holds(blob.Object)))
            await account.CatchUpAsync(cancellationToken);

        if (!IsLocked(work.Version) || await catalog.QueryAsync(db => db.FindBucketAsync(work.Lock.Bucket)) is not { } bucket)
        {
            await EndLockAsync(work, cancellationToken);
            return true;
        }

        // Encrypt first, because a permanent blob cannot be deleted when its object stops being public.
        ObjectAttributes attributes = work.Version.Summary.Attributes;
        List<Extent> loose = work.Extents.FindAll(extent => !permanent.Holds(extent.Location));
        if (!bucket.Encrypts(attributes))
            await objects.EncryptAsync(bucket, work.Version, cancellationToken);
        else if (loose is [] || (loose is [var only] && FitsBesideRecord(only, work)))
            return await RecordAsync(bucket, work, loose.SingleOrDefault(), cancellationToken);
        else
            await MakePermanentAsync(work, loose, terms.EpochAfter(attributes.CompliantUntil!.Value), cancellationToken);
        return false;
    }

    private bool FitsBesideRecord(Extent extent, Work work) =>
        !CanStay(extent, work.Balanced) && extent.Length <= S3Settings.MaxInlineBytes
        && sizes.FitsOneQuilt([extent.Length, SmallRecordBytes]);

    /// <summary>
    /// Returns whether an extent can stay in its blob. A blob that holds nothing else, or that is already permanent under another owner,
    /// only needs to be registered again. A compact blob is never made permanent, and a balanced one only for a balanced bucket.
    /// </summary>
    private bool CanStay(Extent extent, HashSet<long> balanced) =>
        extent.Location is { Offset: null } place && account.EncodingOf(place.Blob) switch
        {
            BucketEncoding.Full => place.Columns is null || permanent.Find(place.Blob) is not null,
            BucketEncoding.Balanced => balanced.Contains(extent.Id) || permanent.Find(place.Blob) is not null,
            _ => false,
        };

    private async Task MakePermanentAsync(Work work, List<Extent> loose, long lockedEpoch, CancellationToken cancellationToken)
    {
        RequireUnblocked(loose);
        long bucket = work.Lock.Bucket;
        ILookup<bool, Extent> staying = loose.ToLookup(extent => CanStay(extent, work.Balanced));
        await AdoptAsync(bucket, staying[true], lockedEpoch, cancellationToken);

        // The next step adopts the blobs of the isolated files.
        ILookup<bool, Extent> isolated = staying[false].ToLookup(
            extent => work.Balanced.Contains(extent.Id) && extent.Length > S3Settings.MaxInlineBytes);
        foreach (Extent file in isolated[true])
            await mover.IsolateAsync(bucket, file, cancellationToken);
        await mover.LockAsync(bucket, isolated[false], lockedEpoch, cancellationToken);
    }

    private Task AdoptAsync(long bucket, IEnumerable<Extent> extents, long lockedEpoch, CancellationToken cancellationToken) =>
        Parallel.ForEachAsync(
            extents, new ParallelOptions { MaxDegreeOfParallelism = 4, CancellationToken = cancellationToken },
            async (extent, stop) =>
            {
                Placement blob = await permanent.AdoptAsync(extent.Location!.Blob, lockedEpoch, stop);
                await catalog.WriteAsync(db => db.MoveExtentsAsync(bucket, [(extent, blob.At(extent.Location.Columns))]), stop);
            });

    private async Task<bool> RecordAsync(Bucket bucket, Work work, Extent? smallFile, CancellationToken cancellationToken)
    {
        if (smallFile is { Data: null })
        {
            using MemoryStream bytes = new();
            await reader.CopyStoredAsync(
                smallFile, new ByteRange(0, smallFile.Length), part => bytes.WriteAsync(part, cancellationToken), cancellationToken);
            smallFile = smallFile with { Data = bytes.ToArray() };
        }

        Extent? first = work.Records.Where(file => permanent.Holds(file.Location)).MinBy(static file => file.Id);
        IEnumerable<ObjectId> needed = work.Extents.Where(extent => extent.Id != smallFile?.Id).Append(first).OfType<Extent>()
            .Select(static extent => extent.Location!.Object);
        var record = LockRecord.Of(
            bucket, work.Version!, work.Extents.Select(extent => RecordedExtent.Of(extent, extent.Id == smallFile?.Id)));
        return await records.StoreAsync(new NewRecord(bucket.Id, record, [.. needed.Distinct()], first?.Id, smallFile));
    }
}
