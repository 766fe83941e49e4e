using System.Security.Cryptography;
using System.Threading.RateLimiting;
using Walrus.Client.Buffers;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Grains.Challenges;
using Walrus.Grains.Health;
using Walrus.Grains.Time;
using Walrus.Http;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Content.Room;
using Walrus.S3.Model;
using Walrus.Storage.Spooling;

namespace Walrus.S3.Maintenance;

/// <summary>
/// Saves the catalog to the network and restores it. A snapshot contains either all rows or the changes since the previous snapshot. The
/// newest snapshot also identifies the account's authoritative database, and any other database is rejected.
/// </summary>
internal sealed class CatalogSnapshots(
    S3Setup setup, CatalogDatabase catalog, SnapshotIndex index, SnapshotReader reader, BlobAccount account, BlobDeleter deleter,
    BlobSizes sizes, SpoolSpace space, NetworkClock clock, HealthRegistry health, BlobNetwork network, StoreBudget budget,
    CompactStores compact, HoldRecovery holds, SpareSpace spare, ChangeGate changes) : BlobWriter(network, budget, compact)
{
    /// <summary>
    /// How long superseded snapshots are kept. A ledger that is restored from a backup knows only the snapshots from that time.
    /// </summary>
    public static readonly TimeSpan Retention = TimeSpan.FromDays(14);

    // At this number, even large increments are merged into one, because each is a blob that must be paid for.
    private const int MaxIncrements = 96;

    /// <summary>
    /// The number of row ids to skip after loading a snapshot. Object versions that are newer than the snapshot can be recovered if they
    /// are locked. They keep their ids, so new rows must not use those ids.
    /// </summary>
    public const long IdsSinceSnapshot = 1L << 32;

    private const string SnapshotExpired = "The S3 database is empty, and its last snapshot has expired. Put the database or a backup "
        + "back. Otherwise run 'walrus s3 restore --locked' to recover the versions in compliance mode. If there are none, run "
        + "'walrus s3 restore --discard-snapshot' to give up the objects and start with empty buckets.";

    // This message does not say how much space is missing. /health already reports how much space an upload needs, and that figure includes
    // the space for a snapshot.
    private const string NoRoom = "A snapshot of the S3 database does not fit.";

    // Half the grace period, so that a snapshot records a blob's release before the blob is due to be deleted.
    private static readonly TimeSpan Period = BlobNetwork.GracePeriod / 2;
    private static readonly Problem Outdated = new("s3_database_outdated", Stops: ListenerRoles.S3);

    private readonly ConcurrencyLimiter _oneAtATime = Limiters.Create(1, waiting: int.MaxValue);
    private readonly Lock _lock = new();
    private Task? _claim;
    private volatile Approval? _approval;
    private long _restoredRows;
    private Misfit? _misfit;
    private long _smallestChain;

    /// <summary>The kinds of snapshot that may be taken, in descending order of the space that they need.</summary>
    private enum Scope { Full, Any, Incremental, OnlyNewChanges }

    /// <summary>
    /// A snapshot that was refused for lack of space. It is retried only after space has been freed or the catalog has changed.
    /// </summary>
    private sealed record Misfit(ObjectId? Head, long LastChange, Demand Demand);

    private sealed record Approval(long Failures, ObjectId? Newest);

    /// <summary>The number of rows that the current or last restore has loaded. It is 0 while the snapshot is being downloaded.</summary>
    public long RestoredRows => Volatile.Read(ref _restoredRows);

    /// <summary>
    /// Throws if this database did not take the newest snapshot, such as an empty database on a new disk or a second one with the same key.
    /// Otherwise clients would see their objects as deleted, and maintenance would delete the blobs.
    /// </summary>
    public async ValueTask RequireCurrentAsync(CancellationToken cancellationToken)
    {
        SnapshotLink? newest = await index.FindNewestAsync(cancellationToken);
        if (_approval != new Approval(catalog.Failures, newest?.Blob.Id))
            await CheckAsync(newest);
    }

    /// <summary>Takes the first snapshot before the first upload, so that two new databases cannot both accept objects.</summary>
    public async ValueTask RequireClaimAsync(CancellationToken cancellationToken)
    {
        if (await index.FindNewestAsync(cancellationToken) is not null)
            return;

        Task claim;
        lock (_lock)
            claim = _claim = _claim is { IsCompleted: false } ? _claim : Task.Run(ClaimAsync, CancellationToken.None);
        await claim.WaitAsync(cancellationToken);
        await RequireCurrentAsync(cancellationToken);

        Task<bool> ClaimAsync() => TakeIfAsync(state => index.Find(state.Head) is null, CancellationToken.None);
    }

    public Task TakeAsync(CancellationToken cancellationToken) => TakeIfAsync(static _ => true, cancellationToken);

    public Task<bool> TakeIfChangedAsync(CancellationToken cancellationToken) => TakeIfAsync(IsBehind, cancellationToken);

    public Task<bool> TakeIfDueAsync(CancellationToken cancellationToken) => TakeIfAsync(
        state =>
            IsMissing(state) || (state.HasChanges && (state.Taken is not { } taken || (clock.GetUtcNow() - taken).Duration() >= Period)),
        cancellationToken);

    /// <summary>
    /// Replaces the snapshot chain with a full snapshot if that frees space. Returns true if the chain was replaced. A chain can be larger
    /// than a full snapshot, because the chain still contains deleted rows and the contents of files that have since been packed.
    /// </summary>
    public async Task<bool> ShrinkAsync(CancellationToken cancellationToken)
    {
        long before = SizeOfChain(await catalog.QueryAsync(SnapshotState.ReadAsync));
        if (!await TakeIfAsync(IsOversized, Scope.Full, cancellationToken))
            return false;

        // If little space was freed, remember the new snapshot's size. The chain must then grow well beyond that size before it is replaced
        // again.
        long after = SizeOfChain(await catalog.QueryAsync(SnapshotState.ReadAsync));
        _smallestChain = before > WithMargin(after) ? 0 : after;
        return true;

        bool IsOversized(SnapshotState state) =>
            SizeOfChain(state) > WithMargin(Math.Max(Budget.FullSnapshot.Bytes, _smallestChain)) && Budget.Fits(Budget.FullSnapshot);

        long SizeOfChain(SnapshotState state) => index.ChainOf(state.Head).Sum(static link => (long)link.Blob.Storage.Size);

        long WithMargin(long bytes) => bytes * 5 / 4 + sizes.SnapshotRoom / 2;
    }

    /// <summary>
    /// Keeps the blobs of the snapshots that were the newest within this time, as far as their share of the space allows, and releases the
    /// others.
    /// </summary>
    public async Task KeepAsync(TimeSpan retention, CancellationToken cancellationToken)
    {
        List<ObjectId> seen = await catalog.QueryAsync(BlobTable.ListLiveSnapshotBlobsAsync);
        List<SnapshotLink> heads = await index.ListHeadsAsync(cancellationToken);
        SnapshotState state = await CheckAsync(heads.LastOrDefault());
        DateTimeOffset cutoff = clock.GetUtcNow() - retention;
        int first = Math.Max(heads.FindLastIndex(head => head.Label.Taken <= cutoff), 0);

        long units = await catalog.QueryAsync(UsageTable.CountUnitsAsync);
        SnapshotRetention policy = new(index, account.Capacity, units * BlobSizes.UnitBytes);

        // The next incremental snapshot builds on the recorded head, which may not be the newest snapshot after a crash.
        IEnumerable<SnapshotLink> links = policy.Choose(required: [heads.LastOrDefault(), index.Find(state.Head)], heads[first..]);
        Placement[] needed = [.. links.Select(static link => BlobNetwork.Place(link.Blob, (long)link.Blob.Size))];
        seen.AddRange(needed.Select(static blob => blob.Location.Object));

        // A snapshot that was superseded before any sweep saw it would otherwise keep its space for the grace period.
        IEnumerable<Placement> strays = policy.ListBlobs([.. heads]).ExceptBy(seen, static link => link.Blob.Id)
            .Select(static link => BlobNetwork.Place(link.Blob, bytes: 0));
        await catalog.WriteAsync(
            async db =>
            {
                // A concurrent call may have kept a newer snapshot, which this one must not release.
                if ((await db.ListLiveSnapshotBlobsAsync()).Except(seen).Any())
                    return;

                await db.KeepSnapshotsAsync(needed);
                if (retention == TimeSpan.Zero)
                    await db.ReleaseStraysAsync(strays);
            },
            cancellationToken);
    }

    public override async Task<bool> ReclaimAsync(CancellationToken cancellationToken)
    {
        await RequireCurrentAsync(cancellationToken);

        // Normally, blobs are deleted only after a snapshot. Here the snapshot itself needs their space, so delete them first.
        return await DeleteUnneededAsync(cancellationToken) || await deleter.GiveUpDeletedObjectsAsync(cancellationToken) > 0;
    }

    /// <summary>Deletes some blobs that neither an object nor the last snapshot needs. Returns false if there are none.</summary>
    public async Task<bool> DeleteUnneededAsync(CancellationToken cancellationToken)
    {
        // Merging reservations can also make space available. The account's reservations are listed in pages, and only the first page
        // counts as free space. After a merge, reservations from later pages move up to the first.
        if (await deleter.DeleteReleasedAsync(cancellationToken) > 0 || await spare.TidyAsync(cancellationToken) > 0)
            return true;

        // Delete superseded snapshots early, because storing objects is more important than keeping old snapshots.
        await KeepAsync(retention: TimeSpan.Zero, cancellationToken);
        return await deleter.DeleteReleasedAsync(cancellationToken) > 0;
    }

    /// <summary>Returns the newest snapshot if it is newer than the database, and otherwise null.</summary>
    public async Task<SnapshotLabel?> FindNewerAsync(CancellationToken cancellationToken)
    {
        SnapshotLink? newest = (await index.ListHeadsAsync(cancellationToken)).LastOrDefault();
        return IsCurrent(await catalog.QueryAsync(SnapshotState.ReadAsync), newest) ? null : newest!.Label;
    }

    /// <summary>Whether the database is empty although the account had snapshots, all of which have expired.</summary>
    public async Task<bool> HasMissedRestoreAsync(CancellationToken cancellationToken)
    {
        SnapshotLink? newest = (await index.ListHeadsAsync(cancellationToken)).LastOrDefault();
        return HasMissedRestore(await catalog.QueryAsync(SnapshotState.ReadAsync), newest);
    }

    /// <summary>Accepts the database as it is, because the newest snapshot can no longer be restored.</summary>
    public async Task DiscardAsync(CancellationToken cancellationToken)
    {
        using RateLimitLease turn = await _oneAtATime.AcquireAsync(1, cancellationToken);
        SnapshotLink? newest = (await index.ListHeadsAsync(cancellationToken)).LastOrDefault();
        SnapshotState state = await catalog.QueryAsync(SnapshotState.ReadAsync);
        if (!HasMissedRestore(state, newest))
            RequireOutdated(state, newest);
        if (newest is not null && index.ChainOf(newest.Blob.Id) is [_, ..])
            throw new S3Exception(409, "SnapshotIsUsable", "The newest snapshot has not expired, so its objects can be restored.");

        await catalog.WriteAsync(static db => SnapshotState.RecordRestored(db), cancellationToken);
        await CheckAsync(newest);
    }

    /// <summary>
    /// Replaces an outdated database with the newest snapshot, in one transaction. A restored ledger may list snapshots that were deleted
    /// after its backup. Those are skipped only on request, because an outage of the nodes looks the same.
    /// </summary>
    public async Task RestoreAsync(bool skipsUnreadable, CancellationToken cancellationToken)
    {
        using RateLimitLease turn = await _oneAtATime.AcquireAsync(1, cancellationToken);
        if (await HasMissedRestoreAsync(cancellationToken))
            throw new S3Exception(404, "NoSuchSnapshot", SnapshotExpired);
        SnapshotLink newest = (await index.ListHeadsAsync(cancellationToken)).LastOrDefault() ?? throw new S3Exception(
            404, "NoSuchSnapshot", $"The account {account.Address} has no snapshot. Check that the server has the original buckets.key.");
        RequireOutdated(await catalog.QueryAsync(SnapshotState.ReadAsync), newest);
        Volatile.Write(ref _restoredRows, 0);
        await using FileStream file = reader.CreateTemporaryFile();
        await catalog.TryUpgradeAsync(cancellationToken);
        SnapshotLink loaded = skipsUnreadable
            ? await reader.DownloadNewestReadableAsync(file, cancellationToken)
            : await reader.DownloadAsync(newest, file, cancellationToken);
        file.Position = 0;
        await catalog.WriteAsync(
            async db =>
            {
                RequireOutdated(await SnapshotState.ReadAsync(db), newest);
                await SnapshotFormat.LoadAsync(db, file, rows => Volatile.Write(ref _restoredRows, rows));
                db.LastId += IdsSinceSnapshot;
                SnapshotState.RecordLoaded(db, newest.Label.Number, loaded.Blob.Id, loaded.Label.Taken);
                if (loaded.Blob.Id != newest.Blob.Id)
                    SnapshotState.RecordRestored(db, loaded.Label.Taken);
            },
            CancellationToken.None);
        await catalog.RefreshUsageAsync();
        await CheckAsync(newest);
    }

    protected override Task<string?> AdviseAsync(Shortage shortage, CancellationToken cancellationToken) =>
        Task.FromResult<string?>(NoRoom);

    private bool IsBehind(SnapshotState state) => state.HasChanges || IsMissing(state);

    /// <summary>Returns whether the last snapshot omits the catalog's holds, as snapshots from release 1.1 do.</summary>
    private bool LacksHolds(SnapshotState state) => state.LastHold > 0 && index.Find(state.Head) is { Label.LastHold: null };

    /// <summary>
    /// Whether the network lacks a snapshot that matches the catalog, such as after the ledger or the catalog was restored.
    /// </summary>
    private bool IsMissing(SnapshotState state) =>
        state.IsRestored || (state.Head is { } head && !account.Holds(head)) || LacksHolds(state);

    /// <summary>
    /// Checks that the database is current. The caller must read the ledger first, because the database counts a snapshot before it is
    /// stored.
    /// </summary>
    private async Task<SnapshotState> CheckAsync(SnapshotLink? newest)
    {
        long failures = catalog.Failures;
        SnapshotState state = await catalog.QueryAsync(SnapshotState.ReadAsync);
        string? refusal = new RecoveredNames(setup.Folder).AreDueFor(state) ? RecoveredNames.Loading
            : HasMissedRestore(state, newest) ? SnapshotExpired
            : IsCurrent(state, newest) ? null
            : setup.HasRecoveryCopies ? RecoveredNames.OnDisks
            : $"The S3 database is empty or outdated: the network has a newer snapshot from {newest!.Label.Taken:u}. If another process "
            + "uses this buckets.key, give both the same database. Otherwise put the right one back, or run 'walrus s3 restore'.";
        health.Report(Outdated, refusal);
        _approval = refusal is null ? new Approval(failures, newest?.Blob.Id) : null;
        return refusal is null ? state : throw S3Exception.ServiceUnavailable(refusal);
    }

    private bool HasMissedRestore(SnapshotState state, SnapshotLink? newest) =>
        newest is null && state is { Number: 0, IsRestored: false } && index.HasExpiredSnapshot();

    private bool IsCurrent(SnapshotState state, SnapshotLink? newest)
    {
        if (newest is null || state.IsRestored)
            return true;
        if (newest.Label.Number > state.Number)
            return false;
        if (newest.Label.Token is not { } token || token == state.Token)
            return true;

        // If this replica does not have the database's last snapshot, that snapshot is newer than all that the replica knows. Either the
        // replica is behind or the ledger was restored.
        return state.Head is not null && (index.Find(state.Head) is not { } head || head.Rank.CompareTo(newest.Rank) >= 0);
    }

    private void RequireOutdated(SnapshotState state, SnapshotLink? newest)
    {
        if (IsCurrent(state, newest))
        {
            throw new S3Exception(
                409, "DatabaseIsCurrent", "The database is not older than the newest snapshot, so a restore could only lose names.");
        }
    }

    private Task<bool> TakeIfAsync(Func<SnapshotState, bool> isWanted, CancellationToken cancellationToken) =>
        TakeIfAsync(isWanted, Scope.Any, cancellationToken);

    private async Task<bool> TakeIfAsync(Func<SnapshotState, bool> isWanted, Scope scope, CancellationToken cancellationToken)
    {
        using RateLimitLease turn = await _oneAtATime.AcquireAsync(1, cancellationToken);
        if (!isWanted(await catalog.QueryAsync(SnapshotState.ReadAsync)))
            return false;

        SnapshotLink? newest = (await index.ListHeadsAsync(cancellationToken)).LastOrDefault();
        SnapshotState state = await CheckAsync(newest);
        await holds.RecoverAsync(cancellationToken);
        await Budget.MeasureAsync();
        if (_misfit is { } misfit && (misfit.Head, misfit.LastChange) == (state.Head, state.LastChange))
            await RequireRoomAsync(misfit.Demand, cancellationToken);

        string newToken = RandomNumberGenerator.GetHexString(16);
        (long number, string token) = await catalog.WriteAsync(
            db => SnapshotState.StartAttemptAsync(db, newest?.Label.Number ?? 0, newToken), cancellationToken);
        await using FileStream file = reader.CreateTemporaryFile();
        (SnapshotState saved, SnapshotLabel label) = await WriteWhatFitsAsync(file, scope, cancellationToken);
        Demand demand = DemandOf(file);
        if (await MakeRoomAsync(demand, cancellationToken) is { } shortage)
        {
            _misfit = scope == Scope.Full ? null : new Misfit(saved.Head, saved.LastChange, demand);
            await catalog.WriteAsync(db => SnapshotState.CancelAttempt(db, number, newToken), cancellationToken);
            throw Budget.Refuse(demand, shortage, NoRoom);
        }

        await Budget.RequireFundsAsync(demand);
        SnapshotLink head = await UploadAsync(file, label with { Number = number, Token = token }, cancellationToken);

        using RateLimitLease withoutSteps = await changes.EnterAsync(cancellationToken);
        await catalog.WriteAsync(db => SnapshotState.Record(db, number, head.Blob.Id, label.Taken), cancellationToken);
        foreach ((long, long) range in saved.ChangeRanges())
            await catalog.WriteAsync(db => SnapshotState.ForgetChanges(db, range, number), cancellationToken);
        return true;
    }

    private Demand DemandOf(FileStream file)
    {
        long tags = (file.Length / FrameCipher.FrameBytes + 1) * (FrameCipher.SealedFrameBytes - FrameCipher.FrameBytes);
        return Budget.DemandOfFiles(file.Length + tags, new StorePlan(StorePurpose.Snapshot));
    }

    private Scope ChooseScope()
    {
        // Prefer a full snapshot if the catalog is small and space is limited. For a small catalog, a full snapshot is about as large as an
        // incremental one. A full snapshot also allows the earlier snapshots to be deleted.
        Demand full = Budget.FullSnapshot;
        if (full.Bytes < 2 * sizes.SnapshotRoom && !Budget.IsPlentiful)
            return Scope.Full;
        return Budget.Fits(full) ? Scope.Any : Scope.Incremental;
    }

    /// <summary>
    /// Writes the next snapshot to the file. If the network has no space for that snapshot, tries to replace it with one that holds only
    /// the new changes. With <c>Scope.Full</c>, the snapshot is never replaced.
    /// </summary>
    private async Task<(SnapshotState, SnapshotLabel)> WriteWhatFitsAsync(FileStream file, Scope scope, CancellationToken cancellationToken)
    {
        (SnapshotState State, SnapshotLabel) written = await WriteAsync(scope == Scope.Any ? ChooseScope() : scope);
        do
        {
            if (Budget.Fits(DemandOf(file)))
                return written;
        }
        while (await DeleteUnneededAsync(cancellationToken));

        bool canBeSmaller = scope != Scope.Full && FindChainToExtend(written.State, Scope.OnlyNewChanges) is not [];
        return canBeSmaller ? await WriteAsync(Scope.OnlyNewChanges) : written;

        async Task<(SnapshotState, SnapshotLabel)> WriteAsync(Scope form)
        {
            ObjectId? merged = form == Scope.OnlyNewChanges ? null : await CopyIncrementsAsync(file, form, cancellationToken);
            return await catalog.ReadAsync(db => WriteRowsAsync(db, file, form, merged, cancellationToken));
        }
    }

    /// <summary>
    /// Copies the increments into the next snapshot if they are small or many, so that it replaces them in the chain. Returns the head up
    /// to which they were copied, or null.
    /// </summary>
    private async Task<ObjectId?> CopyIncrementsAsync(FileStream file, Scope scope, CancellationToken cancellationToken)
    {
        SnapshotState state = await catalog.QueryAsync(SnapshotState.ReadAsync);
        List<SnapshotLink> chain = FindChainToExtend(state, scope);
        List<SnapshotLink> increments = chain[(FindBase(chain) + 1)..];
        bool areMostlyMetadata =
            increments.Sum(static link => link.Label.Length) < increments.Count * sizes.MetadataCost(BucketEncoding.Full);
        if (chain is [] || (chain[^1].Label.Increments < MaxIncrements && !areMostlyMetadata))
            return null;

        try
        {
            return await reader.TryAppendAsync(increments, file, cancellationToken) ? state.Head : null;
        }
        catch (Exception busy) when (busy is MemoryBudgetException or ReadsPausedException)
        {
            // Downloads and challenges must not prevent a snapshot. A later one copies the increments.
            return null;
        }
    }

    private static int FindBase(List<SnapshotLink> chain) => chain.FindLastIndex(static link => link.Label.Increments == 0);

    /// <summary>Returns the chain of snapshots to extend, or an empty list if the next snapshot must save the whole catalog.</summary>
    private List<SnapshotLink> FindChainToExtend(SnapshotState state, Scope scope)
    {
        bool isFullDue = scope == Scope.Full || (scope == Scope.Any && index.Find(state.Head)?.Label.Budget <= state.Changes);
        return isFullDue || LacksHolds(state) ? [] : index.ChainOf(state.Head);
    }

    /// <summary>Writes an incremental snapshot if possible, or a full snapshot otherwise. Returns the saved state.</summary>
    private async Task<(SnapshotState, SnapshotLabel)> WriteRowsAsync(
        SqlSession db, FileStream file, Scope scope, ObjectId? merged, CancellationToken cancellationToken)
    {
        db.AllowLongStatements();
        SnapshotState state = await SnapshotState.ReadAsync(db);
        List<SnapshotLink> chain = FindChainToExtend(state, scope);
        bool merges = chain is [_, ..] && merged == state.Head;
        bool onlyChanges = merges || (chain is [_, ..] && (scope != Scope.Any || chain[^1].Label.Increments < MaxIncrements));
        if (!merges)
            file.SetLength(0);

        long rows = await SnapshotFormat.SaveAsync(db, file, onlyChanges, _ => cancellationToken.ThrowIfCancellationRequested());
        SnapshotLabel label = new(
            Number: 0, db.Now, Increments: 0, Budget: rows / 2, Previous: null, SealedKey: null, Length: 0, IsLast: false,
            LastHold: state.LastHold);
        if (!onlyChanges)
        {
            Budget.RecordFullSnapshot(file.Length, rows);
            return (state, label);
        }

        SnapshotLink previous = merges ? chain[FindBase(chain)] : chain[^1];
        bool isNewBase = merges && file.Length >= sizes.ExtentBytes(BucketEncoding.Full);
        return (state, label with
        {
            Increments = isNewBase ? 0 : previous.Label.Increments + 1,
            Budget = chain[^1].Label.Budget - state.Changes,
            Previous = BcsFormat.ToBytes(previous.Blob.Id),
        });
    }

    /// <summary>Stores the file in as many blobs as needed, and returns the last blob.</summary>
    private async Task<SnapshotLink> UploadAsync(FileStream file, SnapshotLabel label, CancellationToken cancellationToken)
    {
        file.Position = 0;
        List<Placement> parts = [];
        try
        {
            while (true)
            {
                (Placement part, label) = await StorePartAsync(file, label, cancellationToken);
                parts.Add(part);

                // Another database may have taken a snapshot during the upload.
                await account.CatchUpAsync(cancellationToken);
                await RequireCurrentAsync(cancellationToken);
                if (label.IsLast)
                    break;
                await index.AddAsync(part.Location.Object, label, cancellationToken);
                label = label with { Previous = BcsFormat.ToBytes(part.Location.Object) };
            }
        }
        catch when (parts is not [])
        {
            await catalog.AbandonAsync(parts);
            throw;
        }

        // Keep the uploaded blobs even if AddAsync throws. Its ledger transaction may still succeed later, and the snapshot would then need
        // them.
        return await index.AddAsync(parts[^1].Location.Object, label, cancellationToken);
    }

    private async Task<(Placement, SnapshotLabel)> StorePartAsync(FileStream file, SnapshotLabel label, CancellationToken cancellationToken)
    {
        byte[] frame = new byte[FrameCipher.FrameBytes];
        await using ExtentBuffer buffer = new(space, setup.Key);
        while (buffer.Length < sizes.ExtentBytes(BucketEncoding.Full) && file.Position < file.Length)
        {
            int count = await file.ReadAtLeastAsync(frame, frame.Length, throwOnEndOfStream: false, cancellationToken);
            await buffer.WriteAsync(frame.AsMemory(0, count));
        }

        Extent extent = await buffer.CloseAsync();
        Placement[] stored = await StoreAsync([buffer.Bytes], new StorePlan(StorePurpose.Snapshot), cancellationToken);
        return (stored[0], label with { SealedKey = extent.SealedKey, Length = buffer.Length, IsLast = file.Position == file.Length });
    }
}
