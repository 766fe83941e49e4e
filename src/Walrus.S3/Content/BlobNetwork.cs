using System.Security.Cryptography;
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
using Walrus.Ledger.Objects;
using Walrus.S3.Model;

namespace Walrus.S3.Content;

/// <summary>
/// Stores and reads the blobs of S3. Store blobs only through a <see cref="BlobWriter"/>, which first checks that they fit.
/// </summary>
internal sealed class BlobNetwork(
    S3Setup setup, BlobAccount account, SpareSpace spare, LockTerms terms, BlobSizes sizes, ColumnStores columns, BlobServices blobs,
    WorkingDisks disks)
{
    /// <summary>How long an unreferenced blob is kept for reads and uploads that are in progress.</summary>
    public static readonly TimeSpan GracePeriod = TimeSpan.FromMinutes(30);

    private const int NameLength = 12;

    // A blob with this many files is not merged again, because each file is a row to update.
    private const int MaxMergedFiles = 2000;

    private const int MaxNamedFileBytes = 256 << 20;

    private readonly Blocklist? _blocked = blobs.Blocklist;
    private readonly Aggregator _aggregator = blobs.Aggregator.WithoutSizeLimit();
    private readonly Publisher _publisher = blobs.Publishers.For(setup.Key.Account);
    private readonly Publisher _serialPublisher = blobs.Publishers.SerialFor(setup.Key.Account);

    public long MaxBlobBytes => sizes.Parameters.MaxBlobSize;

    public bool HasColumns(BlobId blob) => account.EncodingOf(blob) != BucketEncoding.Full;

    /// <summary>
    /// Prepares a new blob. A single file becomes a plain blob. Several files are combined in the format that the plan specifies: a quilt
    /// or a pack.
    /// </summary>
    public NewBlob Combine(IReadOnlyList<IBlobSource> files, StorePlan plan)
    {
        if (files is [var only])
            return new NewBlob(only, plan);
        if (plan.MakesPack)
            return new NewBlob(new FilePack(files), plan);

        QuiltInput[] named = [.. files.Select(static file => new QuiltInput(RandomNumberGenerator.GetHexString(NameLength), file))];
        return BuildQuilt(named, plan);
    }

    public NewBlob BuildQuilt(QuiltInput[] files, StorePlan plan) => new(Quilt.Build(sizes.Parameters, files), plan) { QuiltFiles = files };

    /// <summary>
    /// Makes one attempt to store a blob, and returns the locations of its files. Returns null if the blob could not be stored in the
    /// compact or balanced encoding.
    /// </summary>
    public async Task<Placement[]?> TryStoreAsync(NewBlob blob, bool isRetry, CancellationToken cancellationToken)
    {
        uint lifetime = terms.LifetimeFor(blob.Plan.LockedEpoch);
        Epoch end = account.Epoch.Plus(lifetime);

        // Reusing the storage of deleted blobs gives the new blob the maximum lifetime. That wastes space for a locked blob, which cannot
        // be deleted early. So a locked blob reuses storage only if the network is full.
        bool usesSpare = blob.Plan.LockedEpoch is null || isRetry;
        StoreRequest request = new()
        {
            Epochs = usesSpare ? account.MaxEpochs : lifetime,
            Permanent = blob.Plan.LockedEpoch is not null,
            Encoding = blob.Plan.Encoding.ToType(),
            Receiver = null,
            Share = false,
            Force = true,
            ReuseResources = false,
            Space = usesSpare ? spare : null,
            Attributes = blob.Attributes,
            AwaitsEveryNode = true,
            IsFresh = blob is { Plan.HasNewKeys: true, Existing: null } && !isRetry,
        };
        if (await PublishAsync(blob, request, cancellationToken) is not { } outcome)
            return null;

        BlobObject stored = (outcome is PublishOutcome.NewlyCreated created ? account.Find(created.Blob.Id) : null)
            ?? throw S3Exception.SlowDown($"The ledger does not have the new blob {outcome.BlobId}.");
        if (blob.Plan.IsMove)
            await disks.WaitForAsync([stored.BlobId], cancellationToken);
        return PlaceFiles(blob, stored.End < end ? await ExtendAsync(stored, end, cancellationToken) : stored);
    }

    /// <summary>Describes a blob whose files total the given number of bytes.</summary>
    public static Placement Place(BlobObject blob, long bytes)
    {
        BlobLocation location = new(blob.BlobId, blob.Id, Columns: null, blob.End.Value);
        return new Placement(location, RedStuffParameters.StorageUnits((long)blob.Storage.Size), bytes)
        {
            Encoding = blob.EncodingType.ToBucketEncoding(),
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

    public bool IsBlocked(BlobId blob) => _blocked?.Contains(blob) == true || account.IsDenied(blob);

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

    private async Task<PublishOutcome?> PublishAsync(NewBlob blob, StoreRequest request, CancellationToken cancellationToken)
    {
        Publisher publisher = blob.IsInSeries ? _serialPublisher : _publisher;
        if (blob.Existing is { } metadata)
            return await publisher.StoreAgainAsync(metadata, blob.Source, request, cancellationToken);
        return request.Encoding != EncodingType.RS2
            ? await columns.TryStoreAsync(publisher, blob.Source, request, cancellationToken)
            : await publisher.StoreAsync(blob.Source, request, publisher.Now(), cancellationToken);
    }

    private Placement[] PlaceFiles(NewBlob blob, BlobObject stored)
    {
        long bytes = blob.QuiltFiles?.Sum(static file => file.Contents.Length) ?? blob.Source.Length;

        // Users may have links to blobs that contain unencrypted files. Merging would break the links, so such blobs are never merged.
        bool mayMerge = blob.Plan.IsEncrypted && blob.Source is not FilePack { Offsets.Length: >= MaxMergedFiles };
        Placement whole = Describe(stored, bytes, blob.Plan, mayMerge);
        return blob.Source switch
        {
            FilePack pack => Array.ConvertAll(pack.Offsets, offset => whole with { Location = whole.Location with { Offset = offset } }),
            Quilt quilt => Array.ConvertAll(blob.QuiltFiles!, file => whole.At(quilt.Index.Find(file.Identifier)!.Columns)),
            _ => [whole],
        };
    }

    /// <summary>Describes a new blob. A small one is marked now, so that every backup knows that its files may move.</summary>
    private Placement Describe(BlobObject blob, long bytes, StorePlan plan, bool mayMerge)
    {
        Placement placement = Place(blob, bytes);
        bool isMergeable = mayMerge && bytes < sizes.SmallBytes(placement.Encoding)
            && plan is { LockedEpoch: null, Merges: < StorePlan.MaxMerges };
        return placement with { LockedEpoch = plan.LockedEpoch, IsMergeable = isMergeable, Merges = plan.Merges };
    }

    /// <summary>
    /// Extends a blob whose reservation ended at a sold-out epoch, so that it has its full lifetime before the upload is acknowledged.
    /// </summary>
    private async Task<BlobObject> ExtendAsync(BlobObject blob, Epoch end, CancellationToken cancellationToken)
    {
        await account.ExtendNowAsync([new DueBlob(blob.Id, end)], cancellationToken);
        return account.Find(blob.Id) ?? throw S3Exception.SlowDown($"The S3 account has just lost the blob object {blob.Id}.");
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
