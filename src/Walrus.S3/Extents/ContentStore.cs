using System.Threading.RateLimiting;
using Walrus.Core.Encoding;
using Walrus.Grains.Time;
using Walrus.Http;
using Walrus.S3.Addressing;
using Walrus.S3.Bodies;
using Walrus.S3.Buckets;
using Walrus.S3.Keeping;
using Walrus.S3.Names;
using Walrus.S3.Objects;
using Walrus.S3.Signing;
using Walrus.Storage.Spooling;

namespace Walrus.S3.Extents;

/// <summary>Enters bytes into the database as a part, inside the transaction that names them.</summary>
internal delegate Task<Part> PendingPart(SqlSession db);

/// <summary>
/// Takes in a body of any size. A small one goes into the database with its name. A medium one shares a quilt with others that arrive at the
/// same time. A large one is cut into blobs, each stored while the next arrives.
/// </summary>
internal sealed class ContentStore(
    S3Options options, NameDatabase names, BlobAccount account, BlobNetwork network, QuiltBatcher quilts, SpoolSpace space, NetworkClock clock)
{
    private const long MaxQuiltFileBytes = 16 << 20, MaxBodyBytes = 1L << 40;

    // Later buffers wait for the store before them, which they can do on disk.
    private const int FirstBufferMemory = 32 << 20;

    private readonly ConcurrencyLimiter _uploads = Limiters.Create(options.Gateway.Limits.Uploads);

    private sealed record Piece(Extent Extent, long PlainLength, Placement? Placement);

    /// <summary>Stores the request's body, and verifies it.</summary>
    public async Task<PendingPart> ReceiveAsync(S3Request request, ChecksumAlgorithm algorithm)
    {
        long length = request.Body.Length ?? request.Http.Request.ContentLength ?? throw new S3Exception(
            411, "MissingContentLength", "The request needs a Content-Length or an x-amz-decoded-content-length. For an unknown length, use a multipart upload.");
        using Digests digests = new(algorithm, request.Body.Algorithm);
        return await StoreAsync(request, length, sink => request.Body.CopyToAsync(sink, digests), digests);
    }

    /// <summary>Stores what <paramref name="produce"/> writes, which is at most <paramref name="length"/> bytes.</summary>
    public async Task<PendingPart> StoreAsync(S3Request request, long length, Func<ByteSink, Task> produce, Digests digests)
    {
        if (length > MaxBodyBytes)
            throw new S3Exception(400, "EntityTooLarge", "One request may store 1 TiB at most. Use a multipart upload.");
        using IDisposable lease = _uploads.TryEnter() ?? throw S3Exception.SlowDown("The server is receiving too many uploads.");
        await account.RequireFundsAsync(network.UnitsFor(length));

        // Blobs of equal size are encoded in the same memory.
        long blobs = (length - 1) / network.ExtentBytes + 1;
        List<Piece> pieces = await CutAsync(request.Bucket, pieceBytes: Math.Max((length + blobs - 1) / blobs, 1), produce, request.Aborted);
        Dictionary<ChecksumAlgorithm, byte[]> checksums = digests.GetAll();
        return async db =>
        {
            List<Segment> segments = [];
            foreach (Piece piece in pieces)
            {
                if (piece.Placement is { } placement && !account.Holds(placement.Blob.Id))
                    throw S3Exception.SlowDown("The upload stalled for so long that its first bytes expired.");
                segments.Add(new Segment(await db.InsertExtentAsync(request.Bucket.Id, piece.Extent, piece.Placement), Offset: 0, piece.PlainLength));
            }

            return new Part(Number: 1, checksums, segments);
        };
    }

    /// <summary>A full buffer is stored only when more bytes follow, so the last one, usually the only one, has been verified by then.</summary>
    private async Task<List<Piece>> CutAsync(Bucket bucket, long pieceBytes, Func<ByteSink, Task> produce, CancellationToken cancellationToken)
    {
        MasterKey? key = bucket.IsPublic ? null : options.Key;
        ExtentBuffer buffer = new(space, key, FirstBufferMemory);
        List<Task<Piece>> stores = [];
        DateTimeOffset renewed = clock.GetUtcNow();
        try
        {
            await produce(WriteAsync);
            Piece[] earlier = await Task.WhenAll(stores);
            return buffer.Length == 0 ? [] : [.. earlier, await StoreLastAsync(bucket, buffer, isOnly: earlier.Length == 0, cancellationToken)];
        }
        finally
        {
            await buffer.DisposeAsync();

            // After a failure, the store in progress keeps its place among the uploads until it ends.
            await Task.WhenAll((IEnumerable<Task>)stores).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        async ValueTask WriteAsync(ReadOnlyMemory<byte> bytes)
        {
            for (int count; !bytes.IsEmpty; bytes = bytes[count..])
            {
                if (buffer.Length == pieceBytes)
                {
                    await (stores.LastOrDefault() ?? Task.CompletedTask);
                    stores.Add(StoreFullAsync(bucket, buffer, cancellationToken));
                    buffer = new ExtentBuffer(space, key);
                }

                count = (int)Math.Min(bytes.Length, pieceBytes - buffer.Length);
                await buffer.WriteAsync(bytes[..count]);
            }

            if (stores.Count > 0 && clock.GetUtcNow() - renewed > BucketKeeper.GracePeriod / 6)
            {
                renewed = clock.GetUtcNow();
                await ProtectAsync(bucket, await Task.WhenAll(stores));
            }
        }
    }

    private async Task<Piece> StoreFullAsync(Bucket bucket, ExtentBuffer buffer, CancellationToken cancellationToken)
    {
        await using (buffer)
        {
            Piece piece = new(await buffer.CloseAsync(), buffer.Length, await network.StoreInSeriesAsync(buffer.Bytes, cancellationToken));
            await ProtectAsync(bucket, piece);
            return piece;
        }
    }

    private async Task<Piece> StoreLastAsync(Bucket bucket, ExtentBuffer buffer, bool isOnly, CancellationToken cancellationToken)
    {
        Extent extent = await buffer.CloseAsync();
        if (isOnly && buffer.Length <= options.Settings.InlineBytes)
        {
            byte[] data = new byte[extent.Length];
            buffer.Bytes.Read(0, data);
            return new Piece(extent with { Data = data }, buffer.Length, Placement: null);
        }

        return new Piece(extent, buffer.Length, buffer.Length <= MaxQuiltFileBytes
            ? await quilts.StoreAsync(bucket.Id, buffer.Bytes)
            : (await network.StoreAsync([buffer.Bytes], cancellationToken))[0]);
    }

    /// <summary>Tells the keeper that an upload still needs these blobs, which no object names yet.</summary>
    private Task ProtectAsync(Bucket bucket, params Piece[] pieces) => names.WriteAsync(async db =>
    {
        foreach (Piece piece in pieces)
            await db.ClaimBlobAsync(bucket.Id, piece.Placement!, bytes: 0);
    });
}

/// <summary>Collects the bytes of a new extent in the spool. With a key, they are encrypted before they touch a disk.</summary>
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

    /// <summary>The plain bytes written so far.</summary>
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
