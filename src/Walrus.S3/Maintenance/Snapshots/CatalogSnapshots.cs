using System.Security.Cryptography;
using System.Threading.RateLimiting;
using Walrus.Client.Buffers;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Runtime.Challenges;
using Walrus.Runtime.Http;
using Walrus.Runtime.Operations.Time;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Content.Room;
using Walrus.S3.Model;
using Walrus.Storage.Spooling;

namespace Walrus.S3.Maintenance.Snapshots;

/// <summary>Saves the catalog to the network. A snapshot contains either all rows or the changes since the previous snapshot.</summary>
internal sealed class CatalogSnapshots(
    S3Setup setup, CatalogDatabase catalog, SnapshotIndex index, SnapshotReader reader, BlobAccount account, BlobDeleter deleter,
    BlobSizes sizes, SpoolSpace space, NetworkClock clock, CatalogFence fence, BlobNetwork network, StoreBudget budget,
    ColumnStores columns, HoldRecovery holds, SpareSpace spare, ChangeGate changes, SnapshotRetention retention, WorkingDisks disks)
    : BlobWriter(network, budget, columns)
{
    // The maximum number of incremental snapshots before they are merged into one. Each is a blob that must be paid for.
    private const int MaxIncrements = 96;

    // This message gives no size, because /health already reports how much space to add.
    private const string NoRoom = "A snapshot of the S3 database does not fit.";

    // An unused blob can be deleted only after the next snapshot. Use half the grace period, so that snapshots do not delay deletions.
    private static readonly TimeSpan UsualPeriod = BlobNetwork.GracePeriod / 2;

    // With a round of maintenance and the upload, a change is saved within a minute.
    private static readonly TimeSpan PeriodOfOnlyCopy = TimeSpan.FromSeconds(30);

    private readonly ConcurrencyLimiter _oneAtATime = Limiters.Create(1, waiting: int.MaxValue);
    private readonly SnapshotAdoption _adoption = new(catalog, index, changes, disks, clock);
    private readonly Lock _lock = new();
    private Task? _claim;
    private Misfit? _misfit;
    private long _smallestChain;

    /// <summary>Restricts what the next snapshot contains. Later values need less space.</summary>
    private enum Scope { Full, Any, Incremental, OnlyNewChanges }

    /// <summary>
    /// A snapshot that was refused for lack of space. It is retried only after space has been freed or the catalog has changed.
    /// </summary>
    private sealed record Misfit(ObjectId? Head, long LastChange, Demand Demand);

    /// <summary>If neither a standby nor the disks have a change, it is lost with the database until a snapshot has it.</summary>
    private TimeSpan Period => setup is { LacksStandby: true, HasRecoveryCopies: false } ? PeriodOfOnlyCopy : UsualPeriod;

    /// <summary>
    /// Claims the S3 account for this database by taking the first snapshot. Any other database that uses the same account then sees the
    /// snapshot and refuses to work. Call this before accepting an upload.
    /// </summary>
    public async ValueTask RequireClaimAsync(CancellationToken cancellationToken)
    {
        if (await index.FindNewestAsync(cancellationToken) is not null)
            return;

        Task claim;
        lock (_lock)
            claim = _claim = _claim is { IsCompleted: false } ? _claim : Task.Run(ClaimAsync, CancellationToken.None);
        await claim.WaitAsync(cancellationToken);
        await fence.RequireCurrentAsync(cancellationToken);

        Task<bool> ClaimAsync() => TakeIfAsync(state => index.Find(state.Head) is null, CancellationToken.None);
    }

    public Task TakeAsync(CancellationToken cancellationToken) => TakeIfAsync(static _ => true, cancellationToken);

    public Task TakeFullAsync(CancellationToken cancellationToken) => TakeIfAsync(static _ => true, Scope.Full, cancellationToken);

    public Task<bool> TakeIfChangedAsync(CancellationToken cancellationToken) => TakeIfAsync(IsBehind, cancellationToken);

    /// <summary>Takes a snapshot if an earlier one may lack changes, so that a restore cannot undo them.</summary>
    public Task SupersedeAsync(CancellationToken cancellationToken) =>
        TakeIfAsync(state => IsBehind(state) && state is not { Head: null, Token: null }, cancellationToken);

    public Task<bool> TakeIfDueAsync(CancellationToken cancellationToken) => TakeIfAsync(
        state =>
            IsMissing(state) || (state.HasChanges && (state.Taken is not { } taken || (clock.GetUtcNow() - taken).Duration() >= Period)),
        cancellationToken);

    /// <summary>If a snapshot waits for a slow disk, waits until it has become the catalog's last one.</summary>
    public async Task WaitForAdoptionAsync(CancellationToken cancellationToken)
    {
        while (_adoption.IsWaiting && !await TakeIfAsync(static _ => false, cancellationToken))
            await disks.PauseAsync(cancellationToken);
    }

    /// <summary>
    /// Replaces the snapshot chain with a full snapshot if that frees space. Returns true if the chain was replaced. A chain can be larger
    /// than a full snapshot, because the chain still contains deleted rows and the contents of files that have since been packed.
    /// </summary>
    public async Task<bool> ShrinkAsync(CancellationToken cancellationToken)
    {
        long before = SizeOfChain(await _adoption.ReadStateAsync());
        if (!await TakeIfAsync(IsOversized, Scope.Full, cancellationToken))
            return false;

        // Avoid repeating a full snapshot that saved little space. Remember its size, and wait until the snapshots take much more.
        long after = SizeOfChain(await _adoption.ReadStateAsync());
        _smallestChain = before > WithMargin(after) ? 0 : after;
        return true;

        bool IsOversized(SnapshotState state) =>
            SizeOfChain(state) > WithMargin(Math.Max(Budget.FullSnapshot.Bytes, _smallestChain)) && Budget.Fits(Budget.FullSnapshot);

        long SizeOfChain(SnapshotState state) => index.ChainOf(state.Head).Sum(static link => (long)link.Blob.Storage.Size);

        long WithMargin(long bytes) => bytes * 5 / 4 + sizes.SnapshotRoom / 2;
    }

    public override async Task<bool> ReclaimAsync(CancellationToken cancellationToken)
    {
        await fence.RequireCurrentAsync(cancellationToken);

        // Normally, blobs are deleted only after a snapshot. Here the snapshot itself needs their space, so delete them first.
        return await DeleteUnneededAsync(cancellationToken) || await deleter.GiveUpDeletedObjectsAsync(cancellationToken) > 0;
    }

    /// <summary>Deletes some blobs that neither an object nor the last snapshot needs. Returns whether it freed any space.</summary>
    public async Task<bool> DeleteUnneededAsync(CancellationToken cancellationToken)
    {
        // Merging the account's storage reservations also makes room, because an upload looks at only a limited number of them.
        if (await deleter.DeleteReleasedAsync(cancellationToken) > 0 || await spare.TidyAsync(cancellationToken) > 0)
            return true;

        // Delete superseded snapshots early, because storing objects is more important than keeping old snapshots.
        await retention.KeepAsync(TimeSpan.Zero, cancellationToken);
        return await deleter.DeleteReleasedAsync(cancellationToken) > 0;
    }

    /// <summary>Waits for any running snapshot to finish. This process takes no further snapshots until the lease is disposed.</summary>
    public ValueTask<RateLimitLease> PauseAsync(CancellationToken cancellationToken) => _oneAtATime.AcquireAsync(1, cancellationToken);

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

    private Task<bool> TakeIfAsync(Func<SnapshotState, bool> isWanted, CancellationToken cancellationToken) =>
        TakeIfAsync(isWanted, Scope.Any, cancellationToken);

    private async Task<bool> TakeIfAsync(Func<SnapshotState, bool> isWanted, Scope scope, CancellationToken cancellationToken)
    {
        using RateLimitLease turn = await _oneAtATime.AcquireAsync(1, cancellationToken);
        bool hasAdopted = await _adoption.TryAdoptAsync(cancellationToken);
        if (!isWanted(await _adoption.ReadStateAsync()))
            return hasAdopted;

        SnapshotLink? newest = (await index.ListHeadsAsync(cancellationToken)).LastOrDefault();
        SnapshotState state = await fence.CheckAsync(newest);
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
        await _adoption.OfferAsync(head, saved, cancellationToken);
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
    /// Writes the next snapshot to the file. If the network has no space for it, tries a smaller snapshot that holds only the new changes.
    /// <c>Scope.Full</c> disables this fallback.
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
    /// Merges the earlier incremental snapshots into the new one, if they are too small or too numerous. Returns the id of the last merged
    /// snapshot, or null if nothing was merged.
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
        catch (Exception ex) when (ex is MemoryBudgetException or ReadsPausedException)
        {
            // The earlier increments cannot be read now, for example during a storage challenge. Take this snapshot anyway, and merge them
            // next time.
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
            LastHold: state.LastHold)
        {
            Generation = db.Counts?.Mark.Generation,
            Commits = db.Counts?.Mark.CountCommits(),
            LastCommit = db.Counts?.Mark.FindLastTime(),
        };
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

                // Check again, because a misconfigured server with the same account may have taken a snapshot during the upload.
                await account.CatchUpAsync(cancellationToken);
                await fence.RequireCurrentAsync(cancellationToken);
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
