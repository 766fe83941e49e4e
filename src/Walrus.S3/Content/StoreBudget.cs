using Walrus.Core.Parameters;
using Walrus.S3.Catalog;

namespace Walrus.S3.Content;

/// <summary>
/// Prevents new uploads from using resources that existing data needs. Uploads must leave enough WAL to pack the pending files and keep all
/// data for 14 more days, and must not fill the database. Usage is measured every few seconds, and this process's uploads are counted
/// immediately.
/// </summary>
internal sealed class StoreBudget(S3Setup setup, CatalogDatabase catalog, BlobAccount account, BlobSizes sizes, LockTerms terms)
{
    public static readonly TimeSpan Reserve = TimeSpan.FromDays(14);

    // The approximate size of a small file's rows and index entries.
    private const long RowBytes = 256;

    private readonly Lock _lock = new();
    private BucketUsage? _usage;
    private long _unitsInFlight;
    private long _refusedBytes;

    /// <summary>Whether a blob was rejected for lack of space and would be rejected again.</summary>
    public bool LacksSpace => Volatile.Read(ref _refusedBytes) is > 0 and var bytes && !Fits(bytes);

    public bool Fits(long encodedBytes) => account.HasSpaceFor(encodedBytes);

    public async Task<BucketUsage> MeasureAsync()
    {
        await catalog.RefreshUsageAsync();
        BucketUsage usage = BucketUsage.Sum((await catalog.QueryAsync(UsageTable.MeasureUsageAsync)).Values);
        lock (_lock)
            return _usage = usage;
    }

    /// <summary>
    /// Returns the balance that is needed to finish the uploads in progress, and then to keep all data for the given time.
    /// </summary>
    public ulong BalanceFor(TimeSpan time)
    {
        lock (_lock)
        {
            BucketUsage usage = _usage ?? new BucketUsage();
            long packing = sizes.UnitsFor(usage.PendingBytes) + usage.PendingFiles / sizes.FilesPerQuilt * sizes.UnitsFor(0);
            long unpaid = _unitsInFlight + packing;
            double epochs = Math.Ceiling(time / account.EpochDuration);
            return ulong.CreateSaturating(account.CostOfStoring(unpaid) + epochs * account.CostPerEpoch(usage.Units + unpaid));
        }
    }

    /// <summary>Admits or rejects an upload of the given length. Dispose the result when the upload has finished.</summary>
    public async Task<Admission> AdmitAsync(long length, StorePlan plan)
    {
        if (_usage is null)
            await MeasureAsync();

        Admission admission = Add(length, plan);
        try
        {
            await account.RequireFundsAsync(BalanceFor(Reserve), $"a store must leave enough to keep all objects for {Reserve.Days} days");
            return admission;
        }
        catch
        {
            admission.Dispose();
            throw;
        }
    }

    /// <summary>Throws unless the account can pay for a blob. Returns the encoded bytes that the blob needs.</summary>
    public async ValueTask<long> AdmitBlobAsync(NewBlob blob)
    {
        long bytes = sizes.EncodedLength(blob.Source.Length, blob.Plan.Encoding);
        ulong cost = account.CostOfStoring(RedStuffParameters.StorageUnits(bytes), terms.LifetimeFor(blob.Plan.LockedEpoch));
        await account.RequireFundsAsync(cost, "that is the cost of this store");
        return bytes;
    }

    /// <summary>Records whether room was found for a blob on a full network, and throws if it was not.</summary>
    public void RefuseUnless(bool hasRoom, long encodedBytes)
    {
        Volatile.Write(ref _refusedBytes, hasRoom ? 0 : encodedBytes);
        if (!hasRoom)
            throw S3Exception.QuotaExceeded($"The network has no free space left. {account.CapacityRemedy}");
    }

    private Admission Add(long length, StorePlan plan)
    {
        lock (_lock)
        {
            bool hasRoom = _usage!.PendingBytes + _usage.PendingFiles * RowBytes < setup.MaxPendingBytes;
            bool isInline = hasRoom && length <= setup.Settings.InlineBytes;

            // A lock cannot be undone, so the funds for its record are checked first.
            long units = (isInline ? 0 : sizes.UnitsFor(length, plan.Encoding)) + (plan.LockedEpoch is null ? 0 : sizes.UnitsFor(0));
            Admission admission = new(this, length, isInline, units);
            _unitsInFlight += admission.Units;
            return admission;
        }
    }

    /// <summary>
    /// An upload in progress. <c>IsInline</c> indicates that its bytes may be stored in the database until they are packed.
    /// </summary>
    internal sealed record Admission(StoreBudget Budget, long Length, bool IsInline, long Units) : IDisposable
    {
        public void CountAsStored()
        {
            lock (Budget._lock)
            {
                BucketUsage added = IsInline ? new(PendingFiles: Math.Min(Length, 1), PendingBytes: Length) : new(Units: Units);
                Budget._usage = BucketUsage.Sum([Budget._usage!, added]);
            }
        }

        public void Dispose()
        {
            lock (Budget._lock)
                Budget._unitsInFlight -= Units;
        }
    }
}
