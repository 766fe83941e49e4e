using System.Collections.Concurrent;
using System.Security.Cryptography;
using Walrus.Client.Reading;
using Walrus.Core;
using Walrus.Core.Identifiers;
using Walrus.Runtime.Http;
using Walrus.S3.Catalog;
using Walrus.S3.Model;

namespace Walrus.S3.Content;

/// <summary>Reads segments from the database or the network, and decrypts them.</summary>
internal sealed class ContentReader(S3Setup setup, CatalogDatabase catalog, BlobNetwork network, Relay relay, Traffic traffic)
{
    private delegate Task ReadStored(Extent extent, ByteRange range, ByteSink sink, CancellationToken cancellationToken);

    private Func<int, Memory<byte>>? Borrow { get; init; }

    private bool TrustsTags { get; init; }

    /// <summary>Whether a read failed because its blob is deleted, blocked, or on too few nodes.</summary>
    public static bool IsUnreadable(Exception failure) =>
        failure is BlobUnavailableException or RefusalException { StatusCode: 404 or 451 };

    /// <summary>
    /// Creates a reader for downloads, which decrypts whole frames directly into the response buffer. Encrypted objects are authenticated
    /// by their GCM tags alone. Locked objects are fully verified, because a lock must also protect against an attacker who has the key and
    /// runs a node.
    /// </summary>
    public ContentReader ForDownload(bool isLocked, Func<int, Memory<byte>> borrow) =>
        new(setup, catalog, network, relay, traffic) { TrustsTags = !isLocked, Borrow = borrow };

    public Task CopyToAsync(IEnumerable<(Segment Segment, Extent Extent)> content, ByteSink sink, CancellationToken cancellationToken)
    {
        (Segment Segment, Extent Extent)[] pieces = [.. content];
        return pieces is [var only]
            ? CopySegmentAsync(only.Segment, only.Extent, sink, cancellationToken)
            : relay.RunAsync(pieces.Select(piece => Describe(piece.Segment, piece.Extent)), sink, cancellationToken);

        (long, bool, Relay.Copy) Describe(Segment segment, Extent extent) => (
            segment.Length, extent.Location is { } place && network.HasColumns(place.Blob),
            (inTurn, turn, stop) => BorrowingAfter(turn).CopySegmentAsync(segment, extent, inTurn, stop));
    }

    /// <summary>
    /// Copies a range of an extent's plaintext. A reader that trusts tags verifies slivers only after a tag check fails. The verified read
    /// then identifies the dishonest node and avoids it.
    /// </summary>
    public async Task CopyToAsync(Extent extent, ByteRange range, ByteSink sink, CancellationToken cancellationToken)
    {
        if (extent.SealedKey is null)
        {
            await CopyStoredAsync(extent, range, sink, cancellationToken);
            return;
        }

        long copied = TrustsTags && extent.Location is not null ? await CopyWhileAuthenticAsync(extent, range, sink, cancellationToken) : 0;
        ByteRange rest = new(range.Offset + copied, range.Length - copied);
        if (rest.Length > 0)
            await DecryptAsync(extent, rest, CopyStoredAsync, sink, cancellationToken);
    }

    /// <summary>Reads whole extents without decrypting them. An entry is null if the extent's blob is unavailable.</summary>
    public async Task<byte[]?[]> TryReadStoredAsync(IReadOnlyList<Extent> extents, CancellationToken cancellationToken)
    {
        ConcurrentDictionary<long, byte[]> results = [];
        ConcurrentDictionary<BlobId, Exception> unreadable = [];
        ParallelOptions parallel = new() { MaxDegreeOfParallelism = 8, CancellationToken = cancellationToken };
        await Parallel.ForEachAsync(ExtentRun.Split(extents), parallel, async (run, stop) =>
        {
            // If a whole run cannot be read, its files may have moved, and only a read of one file follows that.
            byte[]? all = run.Extents.Count > 1 ? await TryReadAsync(run.Whole, stop) : null;
            foreach (Extent extent in run.Extents)
            {
                if ((all?.AsSpan((int)run.OffsetOf(extent), (int)extent.Length).ToArray() ?? await TryReadAsync(extent, stop)) is { } bytes)
                    results[extent.Id] = bytes;
            }
        });
        return [.. extents.Select(extent => results.GetValueOrDefault(extent.Id))];

        async Task<byte[]?> TryReadAsync(Extent extent, CancellationToken stop)
        {
            if (extent.Location is { } known && unreadable.ContainsKey(known.Blob))
                return null;
            try
            {
                using MemoryStream bytes = new(new byte[extent.Length], 0, (int)extent.Length, writable: true, publiclyVisible: true);
                await CopyStoredAsync(extent, new ByteRange(0, extent.Length), part => bytes.WriteAsync(part, stop), stop);
                return bytes.GetBuffer();
            }
            catch (Exception ex) when (IsUnreadable(ex))
            {
                if (extent.Id != 0)
                    unreadable[extent.Location?.Blob ?? default] = ex;
                return null;
            }
        }
    }

    /// <summary>Copies stored bytes without decrypting them.</summary>
    public async Task CopyStoredAsync(Extent extent, ByteRange range, ByteSink sink, CancellationToken cancellationToken)
    {
        bool lacksBytes = extent is { Location: null, Data: null };
        Extent found =
            lacksBytes ? await catalog.QueryAsync(db => db.FindExtentRangeAsync(extent.Id, (int)range.Offset, (int)range.Length)) : extent;
        if (found.Location is null)
            await sink(found.Data.AsMemory(lacksBytes ? 0 : (int)range.Offset, (int)range.Length));
        else
            await FollowMovesAsync(network.ReadAsync, found, range, sink, cancellationToken);
    }

    /// <summary>Creates a reader that borrows the response buffer only after all earlier segments have been written.</summary>
    private ContentReader BorrowingAfter(Task turn) => new(setup, catalog, network, relay, traffic)
    {
        TrustsTags = TrustsTags,
        Borrow = length => turn.IsCompletedSuccessfully && Borrow is not null ? Borrow(length) : default,
    };

    private Task CopySegmentAsync(Segment segment, Extent extent, ByteSink sink, CancellationToken cancellationToken)
    {
        traffic.Count();
        return CopyToAsync(extent, new ByteRange(segment.Offset, segment.Length), sink, cancellationToken);
    }

    private Task CopyUnverifiedAsync(Extent extent, ByteRange range, ByteSink sink, CancellationToken cancellationToken) =>
        FollowMovesAsync(network.ReadUnverifiedAsync, extent, range, sink, cancellationToken);

    /// <summary>
    /// Reads stored bytes, and continues at the extent's new location if its blob disappears. A long download may outlast the grace period,
    /// and there is none when space is short. If the extent's row has a copy of the bytes, continues with that.
    /// </summary>
    private async Task FollowMovesAsync(ReadStored read, Extent extent, ByteRange range, ByteSink sink, CancellationToken cancellationToken)
    {
        long copied = 0;
        try
        {
            await read(extent, range, CountAsync, cancellationToken);
        }
        catch (Exception ex) when (extent.Id != 0 && IsUnreadable(ex))
        {
            List<Extent> current = await catalog.QueryAsync(db => db.FindExtentsAsync([extent.Id]));
            ByteRange rest = new(range.Offset + copied, range.Length - copied);
            if (current is [{ Data: { } spare }])
                await sink(spare.AsMemory((int)rest.Offset, (int)rest.Length));
            else if (current is not [{ Location: { } place } moved] || place.Object == extent.Location!.Object)
                throw;
            else if (rest.Length > 0)
                await FollowMovesAsync(read, moved, rest, sink, cancellationToken);
        }

        ValueTask CountAsync(ReadOnlyMemory<byte> bytes)
        {
            copied += bytes.Length;
            return sink(bytes);
        }
    }

    /// <summary>Returns the number of bytes copied before the first sign of corrupt data.</summary>
    private async Task<long> CopyWhileAuthenticAsync(Extent extent, ByteRange range, ByteSink sink, CancellationToken cancellationToken)
    {
        long offered = 0, copied = 0;
        try
        {
            await DecryptAsync(extent, range, CopyUnverifiedAsync, CountAsync, cancellationToken);
            return copied;
        }
        catch (Exception ex) when (offered == copied && ex is AuthenticationTagMismatchException or ProtocolException)
        {
            return copied;
        }

        // The counts differ if the sink itself has failed.
        async ValueTask CountAsync(ReadOnlyMemory<byte> bytes)
        {
            offered += bytes.Length;
            await sink(bytes);
            copied = offered;
        }
    }

    private async Task DecryptAsync(Extent extent, ByteRange range, ReadStored read, ByteSink sink, CancellationToken cancellationToken)
    {
        long first = range.Offset / FrameCipher.FrameBytes, last = (range.End - 1) / FrameCipher.FrameBytes;
        long start = first * FrameCipher.SealedFrameBytes, end = Math.Min((last + 1) * FrameCipher.SealedFrameBytes, extent.Length);
        long position = first * FrameCipher.FrameBytes;
        using var cipher = FrameCipher.CreateDecryptor(setup.Key, extent.SealedKey!, first, frame =>
        {
            int from = (int)Math.Max(range.Offset - position, 0), to = (int)Math.Min(range.End - position, frame.Length);
            position += frame.Length;
            return sink(frame[from..to]);
        });
        cipher.Borrow = length => position >= range.Offset && Borrow is not null ? Borrow(length) : default;
        await read(extent, new ByteRange(start, end - start), cipher.WriteAsync, cancellationToken);
        await cipher.FlushAsync();
    }
}
