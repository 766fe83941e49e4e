using Walrus.Core.Parameters;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Replication;
using Walrus.S3.Catalog;
using Walrus.S3.Model;
using Walrus.Storage.Journals;

namespace Walrus.S3.Content.Room;

/// <summary>
/// Decides whether there is enough capacity, disk space and WAL (the payment token) for a write. Usage is measured every few seconds, and
/// this process's writes are counted immediately.
/// </summary>
/// <remarks>
/// Freeing a deleted file's space takes two writes. First, a rewrite copies the remaining files of its blob to a new blob. Then a snapshot
/// saves the catalog. Uploads must leave space for both writes. This space is called the reserve. Uploads must also leave enough WAL to
/// keep all data for 14 more days, and the room that it takes to delete the objects with <see cref="LongRows"/>.
/// </remarks>
internal sealed class StoreBudget(
    S3Setup setup, CatalogDatabase catalog, BlobAccount account, BlobSizes sizes, LockTerms terms, DiskRoom disks, SpaceMeter meter,
    ICommitLog commits)
{
    /// <summary>Where lone files wait in the database, a bucket with this many waiting bytes is packed at once.</summary>
    public const long EarlyPackBytes = 12 << 20;

    public static readonly TimeSpan FundedTime = TimeSpan.FromDays(14);

    // Fractions of the network's capacity:
    // - MaxReserveShare is the upper limit of the maintenance reserve.
    // - UploadShare is kept free for uploads when maintenance increases the used space.
    // - PlentifulShare is the free space above which there is no need to economize.
    private const double MaxReserveShare = 0.1, UploadShare = 0.03, PlentifulShare = 0.2;

    // The approximate size of a small file's rows, in the database and in a snapshot.
    private const long RowBytes = 256;

    // Snapshots and each new log of the names repeat the waiting files, and requests wait for that log.
    private const long MaxBytesForLoneFiles = 64 << 20;

    // The waiting files may belong to many buckets, none of which fills a pack. Looking for one after each upload would double its cost.
    private const long BytesPerLook = 1 << 20;

    private static readonly StorePlan Uploading = new(StorePurpose.Upload), Deleting = new(StorePurpose.Deletion);

    private readonly Lock _lock = new();
    private readonly HashSet<Claim> _claims = [];
    private readonly AddedRows _addedRows = new();
    private readonly AppendSignal _packIsDue = new();
    private volatile Backlog _backlog = Backlog.None;
    private volatile Demand? _refused;
    private long _unitsInFlight, _inlineBytesInFlight, _claimedBytes, _claimedDiskBytes;
    private int _mediumFilesInFlight;
    private double _lastRoomOnDisks;
    private long _bytesPerEntry = RowBytes;

    // The bytes that deleting all objects with long rows would write. They are counted again after each snapshot.
    private long _bytesToHide;
    private volatile SnapshotState? _countedAt;

    /// <summary>The capacity that must remain free after an upload, so that one rewrite and one snapshot still fit.</summary>
    public long Reserve => Math.Min(sizes.LargestBlob + sizes.SnapshotRoom + RoomForEntries(_backlog.Entries), Share(MaxReserveShare));

    /// <summary>
    /// The space that the last refused upload still lacks. Null if no upload was refused, or if that upload would fit now.
    /// </summary>
    public Shortage? Refusal => _refused is { } demand ? FindShortage(demand) : null;

    /// <summary>
    /// The space that must be freed to restore the maintenance reserve, or null if enough of the reserve is left. Older releases kept no
    /// reserve, so an upgraded server may lack it.
    /// </summary>
    public Shortage? MissingReserve => CanSave && account.HasSpaceFor(Reserve / 4) ? null : FindShortage(DemandOfBlob(0, Uploading));

    /// <summary>The number of encoded bytes that can still be uploaded to the disks.</summary>
    public double RoomOnDisks => Math.Max(disks.MeasureFor(Uploading) - DiskRoomToLeave(Uploading), 0);

    /// <summary>Whether the disks are completely full, or still too full for the last refused upload.</summary>
    public bool AreDisksFull => RoomOnDisks < (_refused?.DiskBytes ?? 1);

    /// <summary>
    /// Whether there is enough space to rewrite blobs that are under a backup hold. Both the old and the new blob take space until the hold
    /// ends.
    /// </summary>
    public bool IsPlentiful =>
        Fits(new Demand(Share(PlentifulShare), (long)(PlentifulShare * _backlog.Usage.Units * BlobSizes.UnitBytes), Uploading));

    /// <summary>
    /// Whether small files must be moved from the database into blobs before the next snapshot. The snapshot would otherwise include them,
    /// and there is no space to store them twice.
    /// </summary>
    public bool MustPack => _backlog.Usage.PendingFiles > 0 && !HasRoomToWait(setup.Settings.InlineBytes);

    /// <summary>
    /// Whether the small files in the database should be packed into blobs before the next snapshot. A snapshot copies these files, so they
    /// should not need more than half of the maintenance reserve.
    /// </summary>
    public bool HasManyWaitingFiles => RoomForWaitingFiles > Reserve / 2;

    /// <summary>Whether all small files in the database fit into blobs of their buckets' encodings, without using the reserve.</summary>
    public bool CanPackAndKeepReserve =>
        Fits(new Demand(_backlog.PackingBytes + Reserve, _backlog.PackingBytes, new StorePlan(StorePurpose.Packing)));

    public bool CanSave => account.HasSpaceFor(RoomForNextSnapshot);

    /// <summary>
    /// Whether reclaiming space must include a snapshot, because the catalog's unsaved changes have outgrown the space reserved for them.
    /// </summary>
    public bool MustSave => RoomForUnsavedRows > RoomForChanges;

    /// <summary>An estimate of the space that a snapshot of the whole catalog needs.</summary>
    public Demand FullSnapshot =>
        DemandOfFiles(_backlog.Entries * _bytesPerEntry + _backlog.Usage.PendingBytes, new StorePlan(StorePurpose.Snapshot));

    /// <summary>Completes when <see cref="EarlyPackBytes"/> wait in the database, and again with each further MiB.</summary>
    public Task NextFullPack => _packIsDue.Next;

    public bool IsHalfFullOfLoneFiles => _backlog.Usage.PendingBytes >= MaxBytesForLoneFiles / 2;

    private bool IsMeasured => !ReferenceEquals(_backlog, Backlog.None);

    // The part of the reserved space that is set aside for saving changed catalog rows in the next snapshot.
    private long RoomForChanges => Reserve / 8;

    private long RoomForWaitingFiles => sizes.SliverBytes(_backlog.Usage.PendingBytes, BucketEncoding.Full);

    // Long rows are counted one by one, so they must not count again by raising the average.
    private long OrdinaryEntryBytes => Math.Min(_bytesPerEntry, LongRows.OrdinaryBytes);

    private long UnsavedRowBytes => _backlog.UnsavedEntries * OrdinaryEntryBytes + _addedRows.Bytes;

    private long RoomForUnsavedRows => RoomForRows(UnsavedRowBytes);

    private long RoomForBacklog =>
        _backlog.PackingBytes + Math.Min(RoomForWaitingFiles, Reserve) + Math.Max(RoomForUnsavedRows - RoomForChanges, 0);

    // Add RoomForChanges, because maintenance may keep changing the catalog until the snapshot is taken.
    private long RoomForNextSnapshot => sizes.SnapshotRoom + RoomForWaitingFiles
        + Math.Min(RoomForUnsavedRows + RoomForChanges, RoomForEntries(_backlog.Entries));

    // The funds reserved for maintenance: enough for one snapshot and for rewriting one blob. A nearly empty server needs less, because it
    // has less to rewrite.
    private ulong CostOfReserve => account.CostOfStoring(Math.Min(Reserve / BlobSizes.UnitBytes, _backlog.Usage.Units) + sizes.UnitsFor(0));

    public async Task<BucketUsage> MeasureAsync()
    {
        await catalog.RefreshUsageAsync();
        (SnapshotState state, Backlog backlog) = await catalog.ReadAsync(async db =>
        {
            SnapshotState snapshots = await SnapshotState.ReadAsync(db);
            return (snapshots, await Backlog.ReadAsync(db, snapshots, sizes));
        });
        lock (_lock)
        {
            _backlog = backlog;
            _addedRows.Observe(state);
        }

        if (_countedAt is not { } counted || counted.Head != state.Head)
            await CountLongRowsAsync(state);
        _lastRoomOnDisks = Math.Max(disks.MeasureFor(Uploading), 0);
        meter.ReservedCapacity = Reserve + RoomForRows(_bytesToHide);
        meter.MeasureUploadRoom ??= () => RoomOnDisks;
        return backlog.Usage;
    }

    /// <summary>
    /// Updates the estimated size of a catalog entry from the size of a full snapshot. A fixed estimate would be inaccurate, because object
    /// keys and metadata vary in length.
    /// </summary>
    public void RecordFullSnapshot(long length, long rows)
    {
        // Update the estimate only if catalog rows make up most of the snapshot. A snapshot also contains column names and small files that
        // wait to be packed, which would distort the estimate.
        long rowBytes = length - _backlog.Usage.PendingBytes;
        if (rows >= 200 && rowBytes > length / 2)
            _bytesPerEntry = Backlog.RowsPerEntry * rowBytes / rows + 1;
    }

    /// <summary>
    /// Returns the maximum total size of the files in one blob. A copy of the blob must fit in the maintenance reserve, so that the blob
    /// can be rewritten later.
    /// </summary>
    public long PackBytes(BucketEncoding encoding)
    {
        long slivers = Math.Min(Share(MaxReserveShare / 2), Share(MaxReserveShare) - RoomForChanges - sizes.SnapshotRoom);
        return Math.Clamp(sizes.ContentBytes(slivers, encoding), 2 * sizes.SmallBytes(encoding), sizes.ExtentBytes(encoding));
    }

    public Demand DemandOfBlob(long length, StorePlan plan) =>
        new(sizes.EncodedLength(length, plan.Encoding), sizes.DiskBytes(length, blobs: 1, plan.Encoding, account.CommitteeSize), plan);

    /// <summary>Returns the space that is needed to store this many bytes, which may be split into several blobs.</summary>
    public Demand DemandOfFiles(long length, StorePlan plan)
    {
        long blobBytes = plan.Purpose == StorePurpose.Snapshot ? sizes.ExtentBytes(plan.Encoding) : PackBytes(plan.Encoding);
        long onDisks = sizes.DiskBytes(length, blobs: length / blobBytes + 1, plan.Encoding, account.CommitteeSize);
        return new Demand(sizes.EncodedTotal(length, blobBytes, plan.Encoding), onDisks, plan);
    }

    /// <summary>Returns the space that the next snapshot needs if it has to save this many more bytes of catalog rows.</summary>
    public Demand DemandOfSnapshotWith(long rowBytes) =>
        DemandOfFiles(UnsavedRowBytes + _backlog.Usage.PendingBytes + rowBytes, new StorePlan(StorePurpose.Snapshot));

    public Demand DemandOfRows(long bytes) => new(RoomForRows(bytes), RoomForRows(bytes), Uploading);

    /// <summary>Counts new rows of the catalog if they fit without using the reserve, and returns whether they do.</summary>
    public bool TryAdmitRows(long bytes)
    {
        lock (_lock)
        {
            if (!Fits(DemandOfRows(bytes)))
                return false;
            _addedRows.Add(bytes);
            return true;
        }
    }

    /// <summary>Takes back bytes that were admitted, but not written.</summary>
    public void ReturnRows(long bytes)
    {
        lock (_lock)
            _addedRows.Add(-bytes);
    }

    /// <summary>
    /// Counts a new version's row if it is much larger than the average that its upload was admitted with. In a versioned bucket, also sets
    /// aside the room for its deletion, and counts the row of the version that it hides.
    /// </summary>
    public void CountVersion(VersionSize size)
    {
        lock (_lock)
        {
            _addedRows.Add(Math.Max(size.Row - 2 * OrdinaryEntryBytes, 0) + size.Hidden);
            _bytesToHide = Math.Max(_bytesToHide - size.Hidden, 0) + size.ToHide;
        }
    }

    /// <summary>Changes the bytes that are set aside for deleting objects with long rows.</summary>
    public void SetAsideForHiding(long bytes)
    {
        lock (_lock)
            _bytesToHide = Math.Max(_bytesToHide + bytes, 0);
    }

    /// <summary>
    /// Counts a long row that a deletion or a lock writes again. It may take the room that uploads have left for deletions, and a part of
    /// the reserve. Only the root key may take the rest.
    /// </summary>
    /// <exception cref="S3Exception">There is no room.</exception>
    public void AdmitLongRow(long bytes, bool isRoot)
    {
        if (bytes == 0)
            return;
        lock (_lock)
        {
            Demand demand = new(RoomForRows(bytes), DiskRoomForRows(bytes), Deleting);
            if (!isRoot && FindShortage(demand) is { } shortage)
            {
                string advice = $"The object's name and metadata are long, so recording this change needs {shortage}.";
                throw S3Exception.SlowDown(Explain(shortage, advice));
            }

            _addedRows.Add(bytes);
        }
    }

    public bool Fits(Demand demand) => FindShortage(demand) is null;

    /// <summary>
    /// Returns how much more space a write needs, or null if the write fits. Ignores concurrent writes that are not on the ledger yet.
    /// </summary>
    public Shortage? FindShortage(Demand demand)
    {
        long needed = demand.Bytes + RoomToLeave(demand.Plan);
        if (!account.HasSpaceFor(needed))
        {
            // If renewals have overfilled the network, UnsoldBytes is zero and hides the excess. The shortage may then appear to be zero,
            // so fall back to the size of the whole request.
            long missing = needed - account.UnsoldBytes - account.SpareBytes;
            return new Shortage(missing > 0 ? missing : needed, IsOnDisks: false);
        }

        double missingOnDisks = demand.DiskBytes + DiskRoomToLeave(demand.Plan) - disks.MeasureFor(demand.Plan);
        return demand.DiskBytes > 0 && missingOnDisks > 0 ? new Shortage((long)Math.Ceiling(missingOnDisks), IsOnDisks: true) : null;
    }

    /// <summary>
    /// Returns whether space would still be low after the given number of bytes is freed. Space is low if uploads have less than
    /// <c>UploadShare</c> of the capacity left, if the disks are nearly full, or if the last refused upload does not fit.
    /// </summary>
    public bool IsShort(long freeing = 0) =>
        !Fits(new Demand(Math.Max(Share(UploadShare), _refused?.Bytes ?? 0) - freeing, (_refused?.DiskBytes ?? 1) - freeing, Uploading));

    /// <summary>
    /// Claims space for a blob, or returns null if there is not enough unclaimed space. Dispose the result to release the claim.
    /// </summary>
    public IDisposable? TryClaim(Demand demand)
    {
        lock (_lock)
        {
            if (!Fits(demand.Plus(new Demand(_claimedBytes, _claimedDiskBytes, demand.Plan))))
                return null;
            if (demand.Plan.Purpose == StorePurpose.Upload && demand.Bytes >= _refused?.Bytes)
                _refused = null;
            Claim claim = new(this, demand);
            _claims.Add(claim);
            _claimedBytes += demand.Bytes;
            _claimedDiskBytes += demand.DiskBytes;
            return claim;
        }
    }

    /// <summary>
    /// Waits for the writes in progress. Until a write ends, its space may be counted twice: in this budget and on the ledger.
    /// </summary>
    public Task WaitForClaimsAsync(CancellationToken cancellationToken)
    {
        lock (_lock)
            return Task.WhenAll(_claims.Select(static claim => claim.Ended.Task)).WaitAsync(cancellationToken);
    }

    /// <inheritdoc cref="DiskRoom.SettleAsync"/>
    public Task WaitForDisksAsync(CancellationToken cancellationToken) => disks.SettleAsync(cancellationToken);

    /// <summary>Returns the error for a write that does not fit. A refused upload is remembered for <c>/health</c>.</summary>
    public S3Exception Refuse(Demand demand, Shortage shortage, string? advice)
    {
        if (demand.Plan.Purpose == StorePurpose.Upload)
            _refused = demand;
        string message = Explain(shortage, advice);
        S3Exception refusal = shortage.IsOnDisks ? S3Exception.SlowDown(message) : S3Exception.QuotaExceeded(message);
        refusal.IsOutOfRoom = true;
        return refusal;
    }

    public string Explain(Shortage shortage, string? advice)
    {
        string cause = shortage.IsOnDisks ? "The disks of storage nodes are full." : "The network has no free space left.";
        string remedy = shortage.IsOnDisks ? "You can also free space there, or add a disk with --disks." : account.CapacityRemedy;
        return $"{cause} {advice ?? $"S3 needs {shortage}. Deleting objects makes room."} {remedy}";
    }

    /// <summary>Records that space was freed for an upload, so that an earlier refusal is no longer reported.</summary>
    public void ForgetRefusal() => _refused = null;

    /// <summary>
    /// Returns the balance that is needed to finish the uploads in progress, and then to keep all data for the given time.
    /// </summary>
    public ulong BalanceFor(TimeSpan time, long newUnits = 0)
    {
        lock (_lock)
        {
            BucketUsage usage = _backlog.Usage;
            long packing = sizes.UnitsFor(usage.PendingBytes) + usage.PendingFiles / sizes.FilesPerQuilt * sizes.UnitsFor(0);
            long unpaid = _unitsInFlight + packing + newUnits;
            double epochs = Math.Ceiling(time / account.EpochDuration);
            return ulong.CreateSaturating(account.CostOfStoring(unpaid) + epochs * account.CostPerEpoch(usage.Units + unpaid));
        }
    }

    /// <summary>
    /// Throws if the account cannot pay for a write. A write that can be postponed must also leave enough WAL for renewals.
    /// </summary>
    public async ValueTask RequireFundsAsync(Demand demand)
    {
        if (!IsMeasured || demand.Plan.CanWait)
            await MeasureAsync();
        long units = RedStuffParameters.StorageUnits(demand.Bytes);
        ulong cost = account.CostOfStoring(units, terms.LifetimeFor(demand.Plan.LockedEpoch));
        if (!demand.Plan.CanWait)
            await account.RequireFundsAsync(cost, "that is the cost of this store");
        else if (demand.Plan.Grows)
            await RequireRenewalFundsAsync(CostOfReserve, units);
        else
            await RequireRenewalFundsAsync(cost, newUnits: 0);
    }

    /// <summary>Admits or rejects an upload of the given length. Dispose the result when the upload has finished.</summary>
    public async Task<Admission> AdmitAsync(long length, StorePlan plan, bool isBucketPublic)
    {
        if (!IsMeasured)
            await MeasureAsync();
        Admission admission = Add(length, plan, isBucketPublic);
        try
        {
            await RequireRenewalFundsAsync(CostOfReserve, newUnits: 0);
            return admission;
        }
        catch
        {
            admission.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Returns the capacity that must remain free after a write. A smaller result gives the write a higher priority when the network is
    /// nearly full.
    /// </summary>
    private long RoomToLeave(StorePlan plan) => plan switch
    {
        { Purpose: StorePurpose.Snapshot } => 0,
        { Purpose: StorePurpose.Packing } => sizes.SnapshotRoom,
        { Purpose: StorePurpose.Lock } => Reserve * 3 / 4 + _backlog.PackingBytes,
        { Purpose: StorePurpose.Deletion } => Reserve * 3 / 4 + _backlog.PackingBytes + RoomForRows(_addedRows.Bytes),
        { Purpose: StorePurpose.Upload } => Reserve + RoomForBacklog + RoomForRows(_bytesToHide),
        { Grows: true } => Math.Max(RoomToLeave(Uploading), RoomForNextSnapshot) + Share(UploadShare),
        _ => RoomForNextSnapshot,
    };

    /// <summary>Returns the space that a write must leave on the disks for rows, beyond the margin of <see cref="DiskRoom"/>.</summary>
    private long DiskRoomToLeave(StorePlan plan) => plan switch
    {
        { Purpose: StorePurpose.Deletion } => RoomForRows(_addedRows.Bytes),
        { Purpose: StorePurpose.Upload } or { Grows: true } => RoomForRows(_addedRows.Bytes) + DiskRoomForRows(_bytesToHide),
        _ => 0,
    };

    private async Task CountLongRowsAsync(SnapshotState state)
    {
        long before = Volatile.Read(ref _bytesToHide);
        long counted = await catalog.ReadAsync(LongRows.MeasureAsync);
        lock (_lock)
        {
            // The query may have missed the objects that were stored while it ran.
            _bytesToHide = counted + Math.Max(_bytesToHide - before, 0);
            _countedAt = state;
        }
    }

    private long Share(double share) => (long)(share * account.Capacity);

    private long RoomForEntries(long entries) => RoomForRows(entries * _bytesPerEntry);

    private long RoomForRows(long bytes) => sizes.SliverBytes(bytes, BucketEncoding.Full);

    // Until a snapshot has saved a row, each disk has it twice: in the commit log and in the log of the names.
    private long DiskRoomForRows(long bytes) => bytes == 0 ? 0 : RoomForRows(bytes) + 2 * bytes * meter.CountFileSystems();

    private ValueTask RequireRenewalFundsAsync(ulong cost, long newUnits) => account.RequireFundsAsync(
        ulong.CreateSaturating((UInt128)BalanceFor(FundedTime, newUnits) + cost),
        $"a store must leave enough to keep all objects for {FundedTime.Days} days");

    private Admission Add(long length, StorePlan plan, bool isBucketPublic)
    {
        lock (_lock)
        {
            bool isSmall = length <= setup.Settings.InlineBytes;
            bool isPrivate = !isBucketPublic && plan is { IsEncrypted: true, LockedEpoch: null };
            bool isMedium = !isSmall && isPrivate && length <= S3Settings.MaxInlineBytes;
            bool isInline = (isSmall || (isMedium && CanWaitAlone())) && CanWaitInDatabase(length);
            _mediumFilesInFlight += isMedium ? 1 : 0;

            // A locked object needs an extra blob, which records the lock. Count its cost now, while the upload can still be refused. Once
            // the lock is set, it cannot be undone.
            // A locked balanced blob is also registered a second time.
            long body = isInline ? 0 : sizes.UnitsFor(length, plan.Encoding);
            long units = plan.LockedEpoch is null ? body : (plan.Encoding == BucketEncoding.Balanced ? 2 : 1) * body + sizes.UnitsFor(0);
            Admission admission = new(this, isInline ? length : 0, isInline, units) { IsMedium = isMedium };
            _unitsInFlight += units;
            _inlineBytesInFlight += admission.InlineBytes;
            return admission;
        }
    }

    /// <summary>Files that arrive together share a blob and its certificate, which costs less than keeping them in the database.</summary>
    private bool CanWaitAlone() => setup.Settings.InlinesLoneFiles && _mediumFilesInFlight == 0
        && commits.IsCurrent && _backlog.Usage.PendingBytes < MaxBytesForLoneFiles;

    private bool CanWaitInDatabase(long length) =>
        _backlog.Usage.PendingBytes + _backlog.Usage.PendingFiles * RowBytes < setup.MaxPendingBytes
        && HasRoomToWait(_inlineBytesInFlight + length);

    /// <summary>
    /// Returns true if there is enough space to keep a file in the database and pack it into a blob later. The file's size counts twice,
    /// because a snapshot of the database may store a second copy in the meantime.
    /// </summary>
    private bool HasRoomToWait(long length)
    {
        long room = sizes.EncodedLength(0, BucketEncoding.Full) + 2 * sizes.SliverBytes(length, BucketEncoding.Full);
        return 2 * (RoomForWaitingFiles + sizes.SliverBytes(length, BucketEncoding.Full)) <= _lastRoomOnDisks - DiskRoomToLeave(Uploading)
            && account.HasSpaceFor(room + _claimedBytes + RoomForWaitingFiles + RoomToLeave(Uploading));
    }

    private void Release(Claim claim, Demand demand)
    {
        if (demand.Plan.CanWait)
            disks.RecordMove(demand.DiskBytes);
        lock (_lock)
        {
            _claims.Remove(claim);
            _claimedBytes -= demand.Bytes;
            _claimedDiskBytes -= demand.DiskBytes;
        }
    }

    private void Count(BucketUsage upload)
    {
        bool looks;
        lock (_lock)
        {
            _backlog = _backlog.Add(upload, sizes);
            long waiting = _backlog.Usage.PendingBytes;
            looks = waiting >= EarlyPackBytes && waiting / BytesPerLook > (waiting - upload.PendingBytes) / BytesPerLook;
        }

        if (looks && setup.Settings.InlinesLoneFiles)
            _packIsDue.Set();
    }

    /// <summary>
    /// An upload in progress. <c>IsInline</c> is true if the upload is allowed to store its bytes in the database for now.
    /// </summary>
    internal sealed record Admission(StoreBudget Budget, long InlineBytes, bool IsInline, long Units) : IDisposable
    {
        /// <summary>Whether the file is one that may wait in the database only if it arrives alone.</summary>
        public bool IsMedium { get; init; }

        public void CountAsStored() =>
            Budget.Count(IsInline ? new(PendingFiles: Math.Min(InlineBytes, 1), PendingBytes: InlineBytes) : new(Units: Units));

        public void Dispose()
        {
            lock (Budget._lock)
            {
                Budget._unitsInFlight -= Units;
                Budget._inlineBytesInFlight -= InlineBytes;
                Budget._mediumFilesInFlight -= IsMedium ? 1 : 0;
            }
        }
    }

    private sealed class Claim(StoreBudget budget, Demand demand) : IDisposable
    {
        public TaskCompletionSource Ended { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public void Dispose()
        {
            budget.Release(this, demand);
            Ended.SetResult();
        }
    }
}
