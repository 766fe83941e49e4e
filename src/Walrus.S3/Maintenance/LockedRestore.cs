using System.Collections.Concurrent;
using System.Threading.RateLimiting;
using Walrus.Client.S3;
using Walrus.Runtime.Http;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication;
using Walrus.Runtime.Replication.History;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Maintenance.Snapshots;
using Walrus.S3.Model;

namespace Walrus.S3.Maintenance;

/// <summary>
/// Implements <c>walrus s3 restore --locked</c>, which restores the compliance-mode versions to the database using only the network and a
/// key. It deletes nothing, so it is safe to repeat. All versions are made readable before any payment, so reading them works even if the
/// account has no funds.
/// </summary>
internal sealed class LockedRestore(
    S3Setup setup, CatalogDatabase catalog, SnapshotRestore snapshotRestore, LockHistory locks, RecordOrder recordOrder,
    LedgerFounding founding, BlobAccount account, BlobNetwork network, PermanentBlobs permanent, LockTerms terms, VersionLocker locker,
    S3Health health, NetworkClock clock)
{
    private const int MaxLines = 100;

    private readonly ConcurrencyLimiter _oneAtATime = Limiters.Create(1, waiting: int.MaxValue);
    private long _secured;

    /// <summary>The number of versions that the current or last restore has locked again.</summary>
    public long Secured => Volatile.Read(ref _secured);

    private DateTimeOffset Now => clock.Calendar.GetUtcNow();

    public async Task<S3LockedRestoreBody> RunAsync(S3LockedRestoreOrder order, CancellationToken cancellationToken)
    {
        using RateLimitLease turn = await _oneAtATime.AcquireAsync(1, cancellationToken);
        Volatile.Write(ref _secured, 0);
        MasterKey key = order.OldKey is { } old ? new MasterKey(old) : setup.Key;
        SnapshotLabel? newer = await snapshotRestore.FindNewerAsync(cancellationToken);
        if (newer is not null && !order.DiscardsSnapshot)
        {
            throw new S3Exception(
                409, "SnapshotIsNewer", $"The network has a snapshot from {newer.Taken:u}, which also names objects without a lock.");
        }

        await account.CatchUpAsync(cancellationToken);
        RecordHistory history = await ReadHistoryAsync(key, cancellationToken);
        RecordSearch search = new(network, permanent, terms, history, key, clock.Calendar.Earliest);
        var quilts = await recordOrder.SortAsync(history, cancellationToken);
        List<FoundVersion> found = await search.FindAsync(quilts, order.Before, cancellationToken);
        if (found.Count > 0 && (newer is not null || await snapshotRestore.HasMissedRestoreAsync(cancellationToken)))
            await snapshotRestore.SupersedeAsync(cancellationToken);

        List<(FoundVersion Found, ObjectSummary Version)> restored = await AddAllAsync(found, key, search.Problems, cancellationToken);
        string? failure = await SecureAllAsync(restored.Select(static added => added.Version.Id), cancellationToken);
        if (order.OldKey is null && search.Problems is [])
            await catalog.WriteAsync(DroppedLocks.Forget, cancellationToken);
        await health.MeasureAsync();
        IEnumerable<string> renamed =
            from added in restored
            let record = added.Found.Record
            where added.Version.Version != record.Version
            select $"{record.BucketName}/{record.Key}: {record.Version ?? ObjectTable.NullVersion} is now {added.Version.Version}";
        return new S3LockedRestoreBody(
            restored.DistinctBy(static added => added.Found.Record.BucketName).Count(), restored.Count, restored.Count - Secured, failure,
            search.Forgeries.Count, search.Forgeries.Min(static time => (DateTimeOffset?)time), [.. renamed.Take(MaxLines)],
            search.Problems.Count, [.. search.Problems.Take(MaxLines)]);
    }

    private async Task<RecordHistory> ReadHistoryAsync(MasterKey key, CancellationToken cancellationToken)
    {
        RecordHistory history = new(founding.Genesis.ComputeNetworkId(), key.Account.Address);
        try
        {
            await locks.ReadAsync(history.Record, cancellationToken);
        }
        catch (IncompleteHistoryException exception)
        {
            throw S3Exception.ServiceUnavailable(exception.Message);
        }

        return history.Records.Any() || history.Unsigned.Count > 0
            ? history
            : throw new S3Exception(
                404, "NoSuchLockRecord", $"The ledger has no record of a lock in compliance mode for the account {key.Account.Address}.");
    }

    private async Task<List<(FoundVersion, ObjectSummary)>> AddAllAsync(
        List<FoundVersion> found, MasterKey key, List<string> problems, CancellationToken cancellationToken)
    {
        // A version id contains its row id, so new rows must not reuse these ids.
        long highest = found.Select(static version => version.Record.Id).DefaultIfEmpty().Max();
        await catalog.WriteAsync(async db => db.LastId = Math.Max(await db.NewIdAsync(), highest), cancellationToken);

        List<(FoundVersion, ObjectSummary)> restored = [];
        foreach (FoundVersion[] page in found.Chunk(VersionLocker.LocksAtOnce))
        {
            // Writes run in the order in which they are queued.
            Task<ObjectSummary>[] writes =
                [.. page.Select(version => catalog.WriteAsync(db => AddAsync(db, version, key), cancellationToken))];
            foreach ((FoundVersion version, Task<ObjectSummary> write) in page.Zip(writes))
            {
                try
                {
                    restored.Add((version, await write));
                }
                catch (S3Exception exception)
                {
                    problems.Add($"{version.Record.BucketName}/{version.Record.Key}: {exception.Message}");
                }
            }
        }

        return restored;
    }

    private async Task<ObjectSummary> AddAsync(SqlSession db, FoundVersion found, MasterKey key)
    {
        Bucket bucket = await PrepareBucketAsync(db, found.Record);
        StoredObject recorded = found.Record.ToVersion();
        Dictionary<long, Segment> extents = [];
        foreach ((RecordedExtent extent, Placement place) in found.Record.Extents.Zip(found.Placements))
        {
            db.KeepAgain(place.Location.Object);
            Extent row = new(Id: 0, extent.Length, setup.Key.TakeOver(extent.SealedKey, key), Data: null, Location: null);
            extents[extent.Id] =
                (await db.AddContentAsync(bucket.Id, new NewContent([new NewExtent(row, row.Length, place)], Shared: [])))[0];
        }

        Part[] parts = [.. recorded.Parts.Select(part => part with { Segments = [.. part.Segments.Select(Renumber)] })];
        ObjectAttributes attributes = recorded.Summary.Attributes with
        {
            IsSealed = bucket.IsPublic,
            Acl = bucket.Settings.IsOpen ? [new Grant(Grantee.User, Permission.FullControl, bucket.Owner)] : null,
        };
        StoredObject version = recorded with { Summary = recorded.Summary with { Attributes = attributes }, Parts = parts };

        // A part can use an extent more than once.
        await db.RetainAsync(version.Segments);
        db.Release(extents.Values);
        return await db.RestoreVersionAsync(bucket, version, Now);

        Segment Renumber(Segment segment) => segment with { Extent = extents[segment.Extent].Extent };
    }

    /// <summary>Prepares the record's bucket. A missing bucket is recreated as private, without its other settings.</summary>
    private async Task<Bucket> PrepareBucketAsync(SqlSession db, LockRecord record)
    {
        Bucket? bucket = await db.FindBucketAsync(record.BucketName);
        if (bucket is null)
            await db.InsertBucketAsync(new Bucket(Id: 0, record.BucketName, record.BucketOwner, IsPublic: false, Now));
        else if (bucket.Owner != record.BucketOwner)
            throw S3Exception.AccessDenied($"It was locked by '{record.BucketOwner}', but the bucket now belongs to '{bucket.Owner}'.");
        else if (bucket.Settings.HasLock)
            return bucket;

        bucket = await db.GetBucketAsync(record.BucketName);
        await db.SaveSettingsAsync(bucket, bucket.Settings with { Versioning = Versioning.Enabled, HasLock = true });
        return await db.GetBucketAsync(record.BucketName);
    }

    /// <summary>Registers the blobs again where that is needed, and writes new records. Returns the first failure.</summary>
    private async Task<string?> SecureAllAsync(IEnumerable<long> versions, CancellationToken cancellationToken)
    {
        ConcurrentQueue<string> failures = [];
        foreach (long[] page in versions.Chunk(VersionLocker.LocksAtOnce))
        {
            long before = Secured;
            await Task.WhenAll(page.Select(SecureAsync));

            // The cause, such as an empty account, would also affect the remaining versions. Maintenance retries them later.
            if (Secured == before)
                break;
        }

        return failures.FirstOrDefault();

        async Task SecureAsync(long version)
        {
            try
            {
                await locker.SecureAsync(version, cancellationToken);
                Interlocked.Increment(ref _secured);
            }
            catch (Exception ex) when (!cancellationToken.IsCancellationRequested)
            {
                failures.Enqueue(ex.Message);
            }
        }
    }
}
