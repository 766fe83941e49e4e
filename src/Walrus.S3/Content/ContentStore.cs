using System.Threading.RateLimiting;
using Walrus.Core.Encoding;
using Walrus.Runtime.Http;
using Walrus.Runtime.Operations.Time;
using Walrus.S3.Catalog;
using Walrus.S3.Content.Room;
using Walrus.S3.Model;
using Walrus.Storage.Spooling;

namespace Walrus.S3.Content;

/// <summary>
/// Stores a request body of any size. A small body is stored in the database with its metadata. A medium body shares a quilt with
/// concurrent uploads. A large body is split into blobs, each of which is stored while the next is received.
/// </summary>
internal sealed class ContentStore(
    S3Setup setup, CatalogDatabase catalog, StoreBudget budget, BlobAccount account, BlobWriter writer, QuiltBatcher quilts,
    BlobSizes sizes, Traffic traffic, LockTerms terms, PermanentBlobs permanent, SpoolSpace space, NetworkClock clock)
{
    private const long MaxQuiltFileBytes = 16 << 20, MaxPackFileBytes = 4 << 20, MaxBodyBytes = 1L << 40;

    // When a request body spans several blobs, the next blob is encoded while the previous one is written.
    private const int ConcurrentStores = 2;

    // The later buffers of a full body get less memory. They are larger and wait longer than the others, so they spill to disk.
    private const int BufferMemory = 32 << 20;

    private readonly ConcurrencyLimiter _uploads = Limiters.Create(setup.Gateway.Limits.Uploads);

    private DateTimeOffset Now => clock.GetUtcNow();

    internal sealed record Target(Bucket Bucket, StorePlan Plan)
    {
        public bool Encrypts => Plan.IsEncrypted;

        public bool HasColumns => Plan.Encoding != BucketEncoding.Full;

        /// <summary>The epoch until which each blob is locked once it is stored. Such a body shares no blob.</summary>
        public long? LockedAfterStore { get; init; }
    }

    /// <summary>Starts to store a body of at most <paramref name="length"/> bytes, for a version with these attributes.</summary>
    public async Task<Upload> StartAsync(Bucket bucket, long length, ObjectAttributes version, CancellationToken cancellationToken)
    {
        if (length > MaxBodyBytes)
            throw new S3Exception(400, "EntityTooLarge", "One request may store 1 TiB at most. Use a multipart upload.");
        bool encrypts = bucket.Encrypts(version);
        long? lockedEpoch = encrypts && version.CompliantUntil is { } until ? terms.EpochAfter(until) : null;
        BucketEncoding encoding = lockedEpoch is null || bucket.Encoding == BucketEncoding.Balanced ? bucket.Encoding : BucketEncoding.Full;
        StorePlan plan = new(StorePurpose.Upload, encoding) { LockedEpoch = lockedEpoch, IsEncrypted = encrypts };
        StoreBudget.Admission admission = await budget.AdmitAsync(length, plan, bucket.IsPublic);

        // A balanced blob is deletable at first, so that it can fall back to a full one. A permanent registration could not be
        // given up.
        Target target = lockedEpoch is not null && encoding == BucketEncoding.Balanced
            ? new(bucket, plan with { LockedEpoch = null }) { LockedAfterStore = lockedEpoch }
            : new(bucket, plan);
        if (_uploads.TryEnter() is not { } slot)
        {
            admission.Dispose();
            throw S3Exception.SlowDown("The server is receiving too many uploads.");
        }

        // Split the body into blobs of equal size, so that they can reuse the same encoding buffers.
        long blobs = (length - 1) / sizes.ExtentBytes(encoding) + 1;
        return new Upload(this, target, blobBytes: Math.Max((length + blobs - 1) / blobs, 1), admission, slot, cancellationToken);
    }

    /// <summary>
    /// Checks that there is room for a write that stores no content, but makes the catalog larger by this many bytes. They take space in
    /// the commit log and in snapshots.
    /// </summary>
    public async Task AdmitRowsAsync(long bytes, CancellationToken cancellationToken)
    {
        while (bytes > 0 && !budget.TryAdmitRows(bytes))
            await writer.RequireRoomAsync(budget.DemandOfRows(bytes), cancellationToken);
    }

    /// <summary>Tells maintenance that an upload still needs these blobs, although no object references them yet.</summary>
    public Task ProtectAsync(Bucket bucket, IEnumerable<NewExtent> extents, CancellationToken cancellationToken) => catalog.WriteAsync(
        async db =>
        {
            foreach (Placement placement in extents.Select(static extent => extent.Placement).OfType<Placement>())
                await db.ClaimBlobAsync(bucket.Id, placement, bytes: 0);
        },
        cancellationToken);

    private ExtentBuffer CreateBuffer(Target target, bool isFirst)
    {
        traffic.Count();
        int memoryBytes = isFirst || target.HasColumns ? BufferMemory : BlobSpool.DefaultMemoryThreshold;
        return new ExtentBuffer(space, target.Encrypts ? setup.Key : null, memoryBytes);
    }

    private async Task<NewExtent> StoreFilledAsync(Target target, ExtentBuffer buffer, CancellationToken cancellationToken)
    {
        await using (buffer)
        {
            Extent extent = await buffer.CloseAsync();
            NewBlob blob = new(buffer.Bytes, target.Plan) { IsInSeries = true };
            Placement placement = (await writer.StoreAsync(blob, cancellationToken))[0];
            NewExtent stored = new(extent, buffer.Length, await LockAsync(target, placement, cancellationToken));
            await ProtectAsync(target.Bucket, [stored], cancellationToken);
            return stored;
        }
    }

    private async Task<NewExtent> StoreLastAsync(Target target, ExtentBuffer buffer, bool isInline, CancellationToken cancellationToken)
    {
        Extent extent = await buffer.CloseAsync();
        if (isInline)
        {
            byte[] data = new byte[extent.Length];
            buffer.Bytes.Read(0, data);
            return new NewExtent(extent with { Data = data }, buffer.Length, Placement: null);
        }

        if (target.LockedAfterStore is null && buffer.Length <= (target.HasColumns ? MaxPackFileBytes : MaxQuiltFileBytes))
        {
            QuiltBatcher.File file = new(target.Bucket.Id, buffer.Bytes, target.Plan);
            return new NewExtent(extent, buffer.Length, await quilts.StoreAsync(file));
        }

        Placement placement = (await writer.StoreAsync([buffer.Bytes], target.Plan, cancellationToken))[0];
        return new NewExtent(extent, buffer.Length, await LockAsync(target, placement, cancellationToken));
    }

    /// <summary>
    /// Replaces a deletable blob with a permanent one, if the target asks for that. This must happen before the version is committed,
    /// because a locked version cannot be taken back if there is no room for it.
    /// </summary>
    private async ValueTask<Placement> LockAsync(Target target, Placement stored, CancellationToken cancellationToken)
    {
        if (target.LockedAfterStore is not { } lockedEpoch)
            return stored;

        try
        {
            return (await permanent.AdoptAsync(stored.Location.Blob, lockedEpoch, cancellationToken)).At(stored.Location.Columns);
        }
        finally
        {
            await catalog.AbandonAsync([stored]);
        }
    }

    /// <summary>Allows the blobs of a failed upload to be deleted immediately, so that other writes can reuse their space.</summary>
    private async Task AbandonAsync(IEnumerable<Task<NewExtent>> stores)
    {
        Placement[] blobs = [.. from store in stores where store.IsCompletedSuccessfully select store.Result.Placement];
        if (blobs is not [])
            await catalog.AbandonAsync(blobs);
    }

    private void RequireHeld(NewExtent[] extents)
    {
        if (!extents.All(extent => account.Holds(extent.Placement!.Location.Object)))
            throw S3Exception.SlowDown("The upload stalled for so long that its first bytes expired.");
    }

    /// <summary>
    /// A body that is being stored. A full buffer is stored only when more bytes arrive, so the last buffer, which is usually the only one,
    /// is stored after the body has been verified.
    /// </summary>
    internal sealed class Upload(
        ContentStore store, Target target, long blobBytes, StoreBudget.Admission admission, IDisposable slot,
        CancellationToken cancellationToken) : IAsyncDisposable
    {
        private readonly List<Task<NewExtent>> _stores = [];
        private ExtentBuffer _buffer = store.CreateBuffer(target, isFirst: true);
        private DateTimeOffset _protected = store.Now;
        private bool _isFinished;

        public async ValueTask WriteAsync(ReadOnlyMemory<byte> bytes)
        {
            for (int count; !bytes.IsEmpty; bytes = bytes[count..])
            {
                if (_buffer.Length == blobBytes)
                {
                    await WaitForTurnAsync();
                    _stores.Add(store.StoreFilledAsync(target, _buffer, cancellationToken));
                    _buffer = store.CreateBuffer(target, isFirst: false);
                }

                count = (int)Math.Min(bytes.Length, blobBytes - _buffer.Length);
                await _buffer.WriteAsync(bytes[..count]);
            }

            if (_stores.Count > 0 && store.Now - _protected > BlobNetwork.GracePeriod / 6)
            {
                _protected = store.Now;
                await store.ProtectAsync(target.Bucket, await Task.WhenAll(_stores), cancellationToken);
            }
        }

        /// <summary>Stores the remaining bytes. The result is durable once a transaction has added it to the catalog.</summary>
        public async Task<NewContent> FinishAsync()
        {
            if (_buffer.Length == 0)
            {
                await store.AdmitRowsAsync(RowSize.Fixed, cancellationToken);
                return new NewContent(Stored: [], Shared: []);
            }


            await WaitForTurnAsync();
            NewExtent last = await store.StoreLastAsync(target, _buffer, admission.IsInline, cancellationToken);
            NewExtent[] earlier = await Task.WhenAll(_stores);
            store.RequireHeld(earlier);
            admission.CountAsStored();
            _isFinished = true;
            return new NewContent([.. earlier, last], Shared: []);
        }

        public async ValueTask DisposeAsync()
        {
            await _buffer.DisposeAsync();

            // After a failure, the upload keeps its slot until its pending blob writes have finished.
            await Task.WhenAll((IEnumerable<Task>)_stores).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            admission.Dispose();
            slot.Dispose();
            if (!_isFinished)
                await store.AbandonAsync(_stores);
        }

        private Task WaitForTurnAsync() => _stores.Count < ConcurrentStores ? Task.CompletedTask : _stores[^ConcurrentStores];
    }
}

/// <summary>
/// Collects the bytes of a new extent in the spool. If a key is given, the bytes are encrypted before they are written to disk.
/// </summary>
internal sealed class ExtentBuffer : IAsyncDisposable
{
    private readonly BlobSpool _spool;
    private readonly FrameCipher? _cipher;
    private readonly byte[]? _sealedKey;

    public ExtentBuffer(SpoolSpace space, MasterKey? key, int memoryBytes = BlobSpool.DefaultMemoryThreshold)
    {
        _spool = new BlobSpool(space, memoryBytes);
        if (key is not null)
            (_cipher, _sealedKey) = FrameCipher.CreateEncryptor(key, bytes => _spool.WriteAsync(bytes));
    }

    /// <summary>The number of plaintext bytes written so far.</summary>
    public long Length { get; private set; }

    /// <summary>The bytes to store, once the buffer is closed.</summary>
    public IBlobSource Bytes => _spool;

    public ValueTask WriteAsync(ReadOnlyMemory<byte> bytes)
    {
        Length += bytes.Length;
        return _cipher is null ? _spool.WriteAsync(bytes) : _cipher.WriteAsync(bytes);
    }

    public async Task<Extent> CloseAsync()
    {
        if (_cipher is not null)
            await _cipher.FlushAsync();
        return new Extent(Id: 0, _spool.Length, _sealedKey, Data: null, Location: null);
    }

    public ValueTask DisposeAsync()
    {
        _cipher?.Dispose();
        return _spool.DisposeAsync();
    }
}
