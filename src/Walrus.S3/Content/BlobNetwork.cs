using System.Security.Cryptography;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Quilts;
using Walrus.Client.Reading;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Parameters;
using Walrus.Core.Quilts;
using Walrus.Gateway.Aggregating;
using Walrus.Gateway.Blobs;
using Walrus.Gateway.Blobs.Renewing;
using Walrus.Gateway.Publishing;
using Walrus.Grains.Ledger;
using Walrus.Ledger.Blobs;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Objects;
using Walrus.S3.Catalog;
using Walrus.S3.Model;

namespace Walrus.S3.Content;

/// <summary>Frees space when the network is full. Maintenance implements this, because it knows which blobs can be deleted.</summary>
internal interface ISpaceReclaimer
{
    /// <summary>Returns false if there is nothing left to free.</summary>
    Task<bool> ReclaimAsync(bool forSnapshot, CancellationToken cancellationToken);
}

/// <summary>Merges small blobs before uploads take the space that merging itself needs.</summary>
internal interface IBlobMerger
{
    Task MergeIfSpaceIsShortAsync(long encodedBytes, BucketEncoding encoding, CancellationToken cancellationToken);
}

/// <summary>Stores and reads the blobs of S3.</summary>
internal sealed class BlobNetwork
{
    /// <summary>How long an unreferenced blob is kept for reads and uploads that are in progress.</summary>
    public static readonly TimeSpan GracePeriod = TimeSpan.FromMinutes(30);

    // Several attempts may be needed, because other uploads can take the space that was freed for this one.
    private const int MaxAttempts = 8;

    private const int NameLength = 12;

    // A blob with this many files is not merged again, because each file is a row to update.
    private const int MaxMergedFiles = 2000;

    private const int MaxNamedFileBytes = 256 << 20;

    private readonly BlobAccount _account;
    private readonly LockTerms _terms;
    private readonly BlobSizes _sizes;
    private readonly CatalogDatabase _catalog;
    private readonly CompactStores _compact;
    private readonly Blocklist? _blocked;
    private readonly Publisher _publisher, _serialPublisher;
    private readonly Aggregator _aggregator;
    private readonly Lazy<ISpaceReclaimer> _reclaimer;
    private readonly Lazy<IBlobMerger> _merger;
    private readonly StoreRequest _request;
    private long _refusedBytes;

    public BlobNetwork(
        IServiceProvider services, S3Setup setup, BlobAccount account, SpareSpace spare, LockTerms terms, BlobSizes sizes,
        CatalogDatabase catalog, CompactStores compact, BlobServices blobs)
    {
        (_account, _terms, _sizes, _catalog, _compact) = (account, terms, sizes, catalog, compact);
        _blocked = blobs.Blocklist;
        _aggregator = blobs.Aggregator.WithoutSizeLimit();
        _publisher = blobs.Publishers.For(setup.Key.Account);
        _serialPublisher = blobs.Publishers.SerialFor(setup.Key.Account);
        _reclaimer = new(services.GetRequiredService<ISpaceReclaimer>);
        _merger = new(services.GetRequiredService<IBlobMerger>);
        _request = new StoreRequest
        {
            Epochs = account.MaxEpochs,
            Permanent = false,
            Receiver = null,
            Share = false,
            Force = true,
            ReuseResources = false,
            Space = spare,
        };
    }

    public long MaxBlobBytes => _sizes.Parameters.MaxBlobSize;

    /// <summary>Whether an upload was rejected for lack of space and would be rejected again.</summary>
    public bool LacksSpace => Volatile.Read(ref _refusedBytes) is > 0 and var bytes && !_account.HasSpaceFor(bytes);

    /// <summary>
    /// Stores one file as a blob, or several as a pack or a quilt, and returns when it is certified. Unless the files are locked, the blob
    /// is deletable and has the maximum lifetime.
    /// </summary>
    public async Task<Placement[]> StoreAsync(IReadOnlyList<IBlobSource> files, StorePlan plan, CancellationToken cancellationToken)
    {
        if (files is [var only])
            return [await StoreBlobAsync(_publisher, only, plan, cancellationToken)];
        if (plan.MakesPack)
            return await StorePackAsync(new FilePack(files), plan, cancellationToken);

        QuiltInput[] inputs = [.. files.Select(static file => new QuiltInput(RandomNumberGenerator.GetHexString(NameLength), file))];
        return await StoreQuiltAsync(inputs, plan, BlobAttributes.Empty, cancellationToken);
    }

    /// <summary>Stores lock records in a permanent quilt that <see cref="RecordHistory"/> can find.</summary>
    public Task<Placement[]> StoreRecordsAsync(QuiltInput[] files, long lockedEpoch, CancellationToken cancellationToken)
    {
        StorePlan plan = new(StorePurpose.Upload) { LockedEpoch = lockedEpoch };
        return StoreQuiltAsync(files, plan, BlobAttributes.Empty.With(RecordHistory.Attribute, "1"), cancellationToken);
    }

    /// <summary>Registers an existing blob again as permanent. The source is read only if some nodes are missing the blob.</summary>
    public async Task<BlobObject> StoreAgainAsync(
        VerifiedBlobMetadata metadata, IBlobSource source, long lockedEpoch, CancellationToken cancellationToken)
    {
        return (await TryPublishAsync(SendAsync, source.Length, RequestFor(lockedEpoch), new(StorePurpose.Move), cancellationToken))!;

        async Task<PublishOutcome?> SendAsync(StoreRequest request) =>
            await _publisher.StoreAgainAsync(metadata, source, request, cancellationToken);
    }

    /// <summary>Stores one of a series of blobs, and frees its slivers before the next blob starts.</summary>
    public Task<Placement> StoreInSeriesAsync(IBlobSource blob, StorePlan plan, CancellationToken cancellationToken) =>
        StoreBlobAsync(_serialPublisher, blob, plan, cancellationToken);

    public Task<Placement> StoreSnapshotAsync(IBlobSource blob, CancellationToken cancellationToken) =>
        StoreBlobAsync(_publisher, blob, new StorePlan(StorePurpose.Snapshot), cancellationToken);

    /// <summary>Describes a blob whose files total the given number of bytes.</summary>
    public static Placement Place(BlobObject blob, long bytes)
    {
        BlobLocation location = new(blob.BlobId, blob.Id, Columns: null, blob.End.Value);
        return new Placement(location, RedStuffParameters.StorageUnits((long)blob.Storage.Size), bytes)
        {
            Encoding = blob.EncodingType == EncodingType.Compact ? BucketEncoding.Compact : BucketEncoding.Full,
        };
    }

    /// <summary>Copies a range of an extent that is in a blob or a quilt. Every byte is verified first.</summary>
    public Task ReadAsync(Extent extent, ByteRange range, ByteSink sink, CancellationToken cancellationToken) =>
        ReadAsync(_aggregator, extent, range, sink, cancellationToken);

    /// <summary>Copies a range without verifying Merkle roots. The bytes may be wrong, so the sink must authenticate them.</summary>
    /// <exception cref="Core.ProtocolException">A node may have sent incorrect data.</exception>
    public Task ReadUnverifiedAsync(Extent extent, ByteRange range, ByteSink sink, CancellationToken cancellationToken) =>
        ReadAsync(_aggregator.WithoutVerification(), extent, range, sink, cancellationToken);

    public Task<VerifiedBlobMetadata> FindMetadataAsync(BlobId blob, CancellationToken cancellationToken) =>
        _aggregator.FindAsync(blob, cancellationToken);

    /// <summary>Reads the index of a quilt, and one of its files by name.</summary>
    /// <exception cref="InvalidDataException">The quilt has no such file, or it is too large.</exception>
    public async Task<(QuiltIndex Index, byte[] File)> ReadFileAsync(BlobId quilt, string name, CancellationToken cancellationToken)
    {
        VerifiedBlobMetadata metadata = await FindMetadataAsync(quilt, cancellationToken);
        QuiltIndex index = (await _aggregator.ListAsync(metadata, cancellationToken)).Index;
        QuiltColumns columns = index.Find(name)?.Columns ?? throw new InvalidDataException($"The quilt {quilt} has no file '{name}'.");
        using QuiltFileRead file = await _aggregator.OpenFileAsync(metadata, columns, isPart: false, cancellationToken);
        byte[] bytes = file.Length <= MaxNamedFileBytes ? new byte[file.Length] : throw new InvalidDataException($"'{name}' is too large.");
        using MemoryStream destination = new(bytes);
        await file.CopyToAsync(destination, cancellationToken);
        return (index, bytes);
    }

    public bool IsBlocked(BlobId blob) => _blocked?.Contains(blob) == true || _account.IsDenied(blob);

    private static async Task ReadAsync(
        Aggregator aggregator, Extent extent, ByteRange range, ByteSink sink, CancellationToken cancellationToken)
    {
        VerifiedBlobMetadata metadata = await aggregator.FindAsync(extent.Location!.Blob, cancellationToken);
        await using SinkStream destination = new(sink);
        if (extent.Location.Columns is not { } columns)
        {
            ByteRange inBlob = new(range.Offset + (extent.Location.Offset ?? 0), range.Length);
            await using BlobRead blob = await aggregator.OpenAsync(metadata, inBlob, ConsistencyCheck.Default, cancellationToken);
            await blob.CopyToAsync(destination, cancellationToken);
            return;
        }

        bool isPart = range.Length < extent.Length;
        using QuiltFileRead file = await aggregator.OpenFileAsync(metadata, columns, isPart, cancellationToken);
        if (aggregator.SkipsRoots && file.Length != extent.Length)
            throw new InvalidQuiltException($"A file in quilt {metadata.BlobId} has {file.Length} bytes instead of {extent.Length}.");
        if (isPart)
            await file.SelectAsync(range, cancellationToken);
        await file.CopyToAsync(destination, cancellationToken);
    }

    /// <summary>
    /// Builds the store request. Permanent blobs do not use spare space, because spare space is reserved for the maximum lifetime, which
    /// they may not need.
    /// </summary>
    private StoreRequest RequestFor(long? lockedEpoch) =>
        lockedEpoch is { } epoch ? _request with { Permanent = true, Epochs = _terms.LifetimeFor(epoch), Space = null } : _request;

    private async Task<Placement> StoreBlobAsync(
        Publisher publisher, IBlobSource source, StorePlan plan, CancellationToken cancellationToken)
    {
        BlobObject blob = await PublishAsync(publisher, source, RequestFor(plan.LockedEpoch), plan, cancellationToken);
        return Describe(blob, source.Length, plan, mayMerge: plan.IsEncrypted);
    }

    private async Task<Placement[]> StorePackAsync(FilePack pack, StorePlan plan, CancellationToken cancellationToken)
    {
        BlobObject blob = await PublishAsync(_publisher, pack, RequestFor(plan.LockedEpoch), plan, cancellationToken);
        Placement whole = Describe(blob, pack.Length, plan, mayMerge: pack.Offsets.Length < MaxMergedFiles);
        return Array.ConvertAll(pack.Offsets, offset => whole with { Location = whole.Location with { Offset = offset } });
    }

    private async Task<Placement[]> StoreQuiltAsync(
        QuiltInput[] files, StorePlan plan, BlobAttributes attributes, CancellationToken cancellationToken)
    {
        Quilt quilt = Quilt.Build(_sizes.Parameters, files);
        StoreRequest request = RequestFor(plan.LockedEpoch) with { Attributes = attributes };
        BlobObject blob = await PublishAsync(_publisher, quilt, request, plan, cancellationToken);
        Placement whole = Describe(blob, files.Sum(static file => file.Contents.Length), plan, mayMerge: plan.IsEncrypted);
        return Array.ConvertAll(files, file => whole.At(quilt.Index.Find(file.Identifier)!.Columns));
    }

    /// <summary>Describes a new blob. A small one is marked now, so that every backup knows that its files may move.</summary>
    private Placement Describe(BlobObject blob, long bytes, StorePlan plan, bool mayMerge)
    {
        Placement placement = Place(blob, bytes);
        bool isMergeable = mayMerge && _catalog.IsUpgraded && bytes < _sizes.SmallBytes(placement.Encoding)
            && plan is { LockedEpoch: null, Merges: < StorePlan.MaxMerges };
        return placement with { LockedEpoch = plan.LockedEpoch, IsMergeable = isMergeable, Merges = plan.Merges };
    }

    /// <summary>Stores a blob in the planned encoding, or falls back to a full blob, which reuses the spare reservation.</summary>
    private async Task<BlobObject> PublishAsync(
        Publisher publisher, IBlobSource source, StoreRequest request, StorePlan plan, CancellationToken cancellationToken)
    {
        if (plan.Encoding == BucketEncoding.Compact)
        {
            if (await _compact.FindObstacleAsync(cancellationToken) is null
                && await TryPublishAsync(StoreCompactAsync, source.Length, request, plan, cancellationToken) is { } compact)
                return compact;
            if (plan.Purpose == StorePurpose.Optimization)
                throw S3Exception.ServiceUnavailable($"A compact blob could not be stored: {_compact.FallbackCause}");
            plan = plan with { Encoding = BucketEncoding.Full };
        }

        return (await TryPublishAsync(StoreFullAsync, source.Length, request, plan, cancellationToken))!;

        Task<PublishOutcome?> StoreCompactAsync(StoreRequest next) => _compact.TryStoreAsync(publisher, source, next, cancellationToken);

        async Task<PublishOutcome?> StoreFullAsync(StoreRequest next) =>
            await publisher.StoreAsync(source, next, publisher.Now(), cancellationToken);
    }

    /// <summary>Provides the funds and the space for a store, and runs it. The result is null only if the store returns null.</summary>
    private async Task<BlobObject?> TryPublishAsync(
        Func<StoreRequest, Task<PublishOutcome?>> store, long length, StoreRequest request, StorePlan plan,
        CancellationToken cancellationToken)
    {
        long bytes = _sizes.EncodedLength(length, plan.Encoding);
        ulong cost = _account.CostOfStoring(RedStuffParameters.StorageUnits(bytes), request.Epochs);
        await _account.RequireFundsAsync(cost, "that is the cost of this store");
        if (plan.Purpose == StorePurpose.Upload)
            await _merger.Value.MergeIfSpaceIsShortAsync(bytes, plan.Encoding, cancellationToken);

        Epoch end = _account.Epoch.Plus(request.Epochs);
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                if (await store(request) is not { } outcome)
                    return null;
                BlobObject blob = (outcome is PublishOutcome.NewlyCreated created ? _account.Find(created.Blob.Id) : null)
                    ?? throw S3Exception.SlowDown($"The ledger does not have the new blob {outcome.BlobId}.");
                return blob.End < end ? await ExtendAsync(blob, end, cancellationToken) : blob;
            }
            catch (LedgerRefusedException full) when (full.Reason == Reason.EStorageExceeded)
            {
                bool isSnapshot = plan.Purpose == StorePurpose.Snapshot;
                bool retries = attempt < MaxAttempts && await MakeSpaceAsync(bytes, isSnapshot, cancellationToken);
                Volatile.Write(ref _refusedBytes, retries ? 0 : bytes);
                if (!retries)
                    throw S3Exception.QuotaExceeded($"The network has no free space left. {_account.CapacityRemedy}");

                // Retry with the default request, because only spare space or only the earliest epochs may be available.
                request = request with { Epochs = _request.Epochs, Space = _request.Space };
            }
        }
    }

    /// <summary>
    /// Extends a blob whose reservation ended at a sold-out epoch, so that it has its full lifetime before the upload is acknowledged.
    /// </summary>
    private async Task<BlobObject> ExtendAsync(BlobObject blob, Epoch end, CancellationToken cancellationToken)
    {
        await _account.ExtendNowAsync([new DueBlob(blob.Id, end)], cancellationToken);
        return _account.Find(blob.Id) ?? throw S3Exception.SlowDown($"The S3 account has just lost the blob object {blob.Id}.");
    }

    private async Task<bool> MakeSpaceAsync(long bytes, bool forSnapshot, CancellationToken cancellationToken)
    {
        bool hasFreed = false;
        while (!_account.HasSpaceFor(bytes) && await _reclaimer.Value.ReclaimAsync(forSnapshot, cancellationToken))
            hasFreed = true;
        return hasFreed || _account.HasSpaceFor(bytes);
    }

    private sealed class SinkStream(ByteSink sink) : Stream
    {
        public override bool CanRead => false;

        public override bool CanSeek => false;

        public override bool CanWrite => true;

        public override long Length => throw new NotSupportedException();

        public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) => sink(buffer);

        public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

        public override void Flush() { }

        public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

        public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

        public override void SetLength(long value) => throw new NotSupportedException();
    }
}
