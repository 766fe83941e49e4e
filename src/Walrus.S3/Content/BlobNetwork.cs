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
using Walrus.S3.Model;

namespace Walrus.S3.Content;

/// <summary>Frees space when the network is full. Maintenance implements this, because it knows which blobs can be deleted.</summary>
internal interface ISpaceReclaimer
{
    /// <summary>Returns false if there is nothing left to free.</summary>
    Task<bool> ReclaimAsync(bool forSnapshot, CancellationToken cancellationToken);
}

/// <summary>Stores and reads the blobs of S3.</summary>
internal sealed class BlobNetwork
{
    /// <summary>How long an unreferenced blob is kept for reads and uploads that are in progress.</summary>
    public static readonly TimeSpan GracePeriod = TimeSpan.FromMinutes(30);

    // Other stores may take the space that was freed for this one.
    private const int MaxAttempts = 8;

    // A file in a quilt starts with a header and its name.
    private const int NameLength = 12, FileOverhead = 32;

    private const int MaxNamedFileBytes = 256 << 20;

    private readonly BlobAccount _account;
    private readonly LockTerms _terms;
    private readonly RedStuffParameters _parameters;
    private readonly Blocklist? _blocked;
    private readonly Publisher _publisher, _serialPublisher;
    private readonly Aggregator _aggregator;
    private readonly Lazy<ISpaceReclaimer> _reclaimer;
    private readonly StoreRequest _request;
    private long _refusedBytes;

    public BlobNetwork(
        IServiceProvider services, S3Setup setup, BlobAccount account, SpareSpace spare, LockTerms terms, LedgerFounding founding,
        BlobServices blobs)
    {
        (_account, _terms, _parameters) = (account, terms, new RedStuffParameters(founding.Genesis.Shards));
        _blocked = blobs.Blocklist;
        _aggregator = blobs.Aggregator.WithoutSizeLimit();
        _publisher = blobs.Publishers.For(setup.Key.Account);
        _serialPublisher = blobs.Publishers.SerialFor(setup.Key.Account);
        _reclaimer = new(services.GetRequiredService<ISpaceReclaimer>);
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

        // Small blobs need less memory, and less decoding when nodes are gone. This size keeps their metadata near 5 % of their cost.
        long frames = Math.Clamp(20 * MetadataCost, 24 << 20, 256 << 20) / FrameCipher.FrameBytes;
        ExtentBytes = Math.Min(frames, _parameters.MaxBlobSize / FrameCipher.SealedFrameBytes) * FrameCipher.FrameBytes;
    }

    /// <summary>The maximum number of plaintext bytes in one blob.</summary>
    public long ExtentBytes { get; }

    public long MaxBlobBytes => _parameters.MaxBlobSize;

    /// <summary>The maximum number of files in a quilt. One column is reserved for the index.</summary>
    public int FilesPerQuilt => _parameters.SecondarySymbols - 1;

    /// <summary>Whether a store was rejected for lack of space and would be rejected again.</summary>
    public bool LacksSpace => Volatile.Read(ref _refusedBytes) is > 0 and var bytes && !_account.HasSpaceFor(bytes);

    // The number of content bytes that cost as much as a blob's metadata. Encoding expands content 4.5 times.
    private long MetadataCost => _parameters.EncodedLength(0) * 2 / 9;

    /// <summary>Returns the number of storage units that a body of the given length needs.</summary>
    public long UnitsFor(long length) => length / ExtentBytes * UnitsOfBlob(ExtentBytes) + UnitsOfBlob(length % ExtentBytes);

    /// <summary>Splits files, in order, into groups that each form a quilt with little padding.</summary>
    public IEnumerable<List<T>> GroupIntoQuilts<T>(IEnumerable<T> files, Func<T, long> lengthOf)
    {
        List<T> group = [];
        foreach (T file in files)
        {
            if (group.Count > 0 && !FitsOneQuilt([.. group.Append(file).Select(lengthOf)]))
            {
                yield return group;
                group = [];
            }

            group.Add(file);
        }

        if (group.Count > 0)
            yield return group;
    }

    /// <summary>
    /// Whether the files fit in one quilt. Columns have equal length and are not shared, so a large file among small ones would inflate the
    /// quilt.
    /// </summary>
    public bool FitsOneQuilt(IReadOnlyCollection<long> lengths)
    {
        long bytes = lengths.Sum() + lengths.Count * FileOverhead;
        long column = Math.Min(2 * bytes + MetadataCost, ExtentBytes) / _parameters.SecondarySymbols;
        return lengths.Sum(length => (length + FileOverhead + column - 1) / column) <= FilesPerQuilt;
    }

    /// <summary>
    /// Stores one file as a blob, or several as a quilt, and returns when it is certified. If a lock epoch is given, the blob is permanent.
    /// Otherwise it is deletable and has the maximum lifetime.
    /// </summary>
    public async Task<Placement[]> StoreAsync(IReadOnlyList<IBlobSource> files, long? lockedEpoch, CancellationToken cancellationToken)
    {
        if (files is [var only])
            return [await StoreBlobAsync(_publisher, only, lockedEpoch, cancellationToken)];

        QuiltInput[] inputs = [.. files.Select(static file => new QuiltInput(RandomNumberGenerator.GetHexString(NameLength), file))];
        return await StoreQuiltAsync(inputs, lockedEpoch, BlobAttributes.Empty, cancellationToken);
    }

    /// <summary>Stores a permanent quilt that <see cref="RecordHistory"/> will find.</summary>
    public Task<Placement[]> StoreRecordsAsync(QuiltInput[] files, long lockedEpoch, CancellationToken cancellationToken) =>
        StoreQuiltAsync(files, lockedEpoch, BlobAttributes.Empty.With(RecordHistory.Attribute, "1"), cancellationToken);

    /// <summary>Registers a blob once more, as a permanent one. The source is read only for nodes that lack it.</summary>
    public Task<BlobObject> StoreAgainAsync(
        VerifiedBlobMetadata metadata, IBlobSource source, long lockedEpoch, CancellationToken cancellationToken) => PublishAsync(
        request => _publisher.StoreAgainAsync(metadata, source, request, cancellationToken), source.Length, RequestFor(lockedEpoch),
        isSnapshot: false, cancellationToken);

    /// <summary>Stores one of a series of blobs, and frees its slivers before the next blob starts.</summary>
    public Task<Placement> StoreInSeriesAsync(IBlobSource blob, long? lockedEpoch, CancellationToken cancellationToken) =>
        StoreBlobAsync(_serialPublisher, blob, lockedEpoch, cancellationToken);

    public async Task<Placement> StoreSnapshotAsync(IBlobSource blob, CancellationToken cancellationToken) =>
        Place(await PublishAsync(_publisher, blob, _request, isSnapshot: true, cancellationToken), blob.Length);

    /// <summary>Describes a blob whose files total the given number of bytes.</summary>
    public static Placement Place(BlobObject blob, long bytes) => new(
        new BlobLocation(blob.BlobId, blob.Id, Columns: null, blob.End.Value),
        RedStuffParameters.StorageUnits((long)blob.Storage.Size), bytes);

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

    public long UnitsOfBlob(long length) => RedStuffParameters.StorageUnits(_parameters.EncodedLength(length));

    private static async Task ReadAsync(
        Aggregator aggregator, Extent extent, ByteRange range, ByteSink sink, CancellationToken cancellationToken)
    {
        VerifiedBlobMetadata metadata = await aggregator.FindAsync(extent.Location!.Blob, cancellationToken);
        await using SinkStream destination = new(sink);
        if (extent.Location.Columns is not { } columns)
        {
            await using BlobRead blob = await aggregator.OpenAsync(metadata, range, ConsistencyCheck.Default, cancellationToken);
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

    /// <summary>Builds the store request. Permanent blobs do not use spare space, because they would waste its maximum lifetime.</summary>
    private StoreRequest RequestFor(long? lockedEpoch) =>
        lockedEpoch is { } epoch ? _request with { Permanent = true, Epochs = _terms.LifetimeFor(epoch), Space = null } : _request;

    private async Task<Placement> StoreBlobAsync(
        Publisher publisher, IBlobSource source, long? lockedEpoch, CancellationToken cancellationToken)
    {
        BlobObject blob = await PublishAsync(publisher, source, RequestFor(lockedEpoch), isSnapshot: false, cancellationToken);
        return Place(blob, source.Length) with { LockedEpoch = lockedEpoch };
    }

    private async Task<Placement[]> StoreQuiltAsync(
        QuiltInput[] files, long? lockedEpoch, BlobAttributes attributes, CancellationToken cancellationToken)
    {
        Quilt quilt = Quilt.Build(_parameters, files);
        StoreRequest request = RequestFor(lockedEpoch) with { Attributes = attributes };
        BlobObject blob = await PublishAsync(_publisher, quilt, request, isSnapshot: false, cancellationToken);
        Placement whole = Place(blob, files.Sum(static file => file.Contents.Length)) with { LockedEpoch = lockedEpoch };
        return Array.ConvertAll(files, file => whole.At(quilt.Index.Find(file.Identifier)!.Columns));
    }

    private Task<BlobObject> PublishAsync(
        Publisher publisher, IBlobSource source, StoreRequest request, bool isSnapshot, CancellationToken cancellationToken) =>
        PublishAsync(
            next => publisher.StoreAsync(source, next, publisher.Now(), cancellationToken), source.Length, request, isSnapshot,
            cancellationToken);

    private async Task<BlobObject> PublishAsync(
        Func<StoreRequest, Task<PublishOutcome>> store, long length, StoreRequest request, bool isSnapshot,
        CancellationToken cancellationToken)
    {
        await _account.RequireFundsAsync(_account.CostOfStoring(UnitsOfBlob(length), request.Epochs), "that is the cost of this store");
        Epoch end = _account.Epoch.Plus(request.Epochs);
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                PublishOutcome outcome = await store(request);
                BlobObject blob = (outcome is PublishOutcome.NewlyCreated created ? _account.Find(created.Blob.Id) : null)
                    ?? throw S3Exception.SlowDown($"The ledger does not have the new blob {outcome.BlobId}.");
                return blob.End < end ? await ExtendAsync(blob, end, cancellationToken) : blob;
            }
            catch (LedgerRefusedException full) when (full.Reason == Reason.EStorageExceeded)
            {
                long bytes = _parameters.EncodedLength(length);
                bool retries = attempt < MaxAttempts && await MakeSpaceAsync(bytes, isSnapshot, cancellationToken);
                Volatile.Write(ref _refusedBytes, retries ? 0 : bytes);
                if (!retries)
                    throw S3Exception.QuotaExceeded("The network has no free space left.");

                // Retry with the default request, because only spare space or only the earliest epochs may be available.
                request = request with { Epochs = _request.Epochs, Space = _request.Space };
            }
        }
    }

    /// <summary>
    /// Extends a blob whose reservation ended at a sold-out epoch, so that it has its full lifetime before the store is acknowledged.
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
