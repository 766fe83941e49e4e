using Walrus.Client.Reading;
using Walrus.Client.StorageNodes;
using Walrus.Client.Work;
using Walrus.Core.Buffers;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Slivers;
using Walrus.Storage.Spooling;

namespace Walrus.Node.Healing;

/// <summary>
/// Decodes a blob that has the full encoding and does not fit in memory. Verified slivers are collected in a temporary file, and then
/// decoded stripe by stripe into a second temporary file that holds the blob.
/// </summary>
/// <param name="stripeBytes">The size of a stripe. Two stripes are in memory at a time.</param>
internal sealed class SpooledDecode(VerifiedBlobMetadata metadata, SliverFetcher fetcher, string folder, long stripeBytes)
    : IBlobSource, IAsyncDisposable
{
    private readonly List<StorageNodeException> _failures = [];
    private SpooledStripes? _sources;
    private Axis _axis;

    public long Length => metadata.UnencodedLength;

    private int SliversNeeded => metadata.Parameters.SymbolsPerSliver(_axis.Orthogonal());

    /// <exception cref="BlobUnavailableException">Too few slivers are available.</exception>
    public async Task RunAsync(BoundedWork work, CancellationToken cancellationToken)
    {
        foreach (Axis axis in metadata.Axes)
        {
            _axis = axis;
            await using BlobSpool spool = new(folder, memoryThreshold: 0);
            List<SliverIndex> fetched = await FetchAsync(spool, cancellationToken);
            if (fetched.Count < SliversNeeded)
                continue;
            await DecodeAsync(spool, fetched, work, cancellationToken);
            return;
        }

        throw new BlobUnavailableException(metadata.BlobId, "too few slivers are available", _failures);
    }

    public void Read(long offset, Span<byte> destination)
    {
        int size = metadata.SymbolSize, rowLength = metadata.SliverLength(Axis.Primary);
        while (!destination.IsEmpty)
        {
            (int row, int inRow) = ((int)(offset / rowLength), (int)(offset % rowLength));
            (int sliver, int start, int available) = _axis == Axis.Primary
                ? (row, inRow, rowLength - inRow)
                : (inRow / size, row * size + inRow % size, size - inRow % size);
            int count = Math.Min(available, destination.Length);
            _sources!.Read(sliver, start, destination[..count]);
            destination = destination[count..];
            offset += count;
        }
    }

    public ValueTask DisposeAsync() => _sources?.DisposeAsync() ?? ValueTask.CompletedTask;

    /// <summary>
    /// Downloads slivers into the temporary file. Stops when there are enough to decode the blob, or when too few are available. Returns
    /// the slivers' indices in the order written.
    /// </summary>
    private async Task<List<SliverIndex>> FetchAsync(BlobSpool spool, CancellationToken cancellationToken)
    {
        List<SliverIndex> fetched = [], untried = [.. SliverIndices.Between(0, metadata.Parameters.Shards)];
        while (fetched.Count < SliversNeeded && fetched.Count + untried.Count >= SliversNeeded)
        {
            SliverIndex next = untried.FirstOrDefault(index => !fetcher.IsSuspect(index, _axis), untried[0]);
            untried.Remove(next);
            try
            {
                using FetchedSliver sliver = await fetcher.FetchAsync(next, _axis, cancellationToken);
                await spool.WriteAsync(sliver.Sliver.Data, cancellationToken);
                fetched.Add(next);
            }
            catch (StorageNodeException exception)
            {
                _failures.Add(exception);
            }
        }

        return fetched;
    }

    private async Task DecodeAsync(BlobSpool spool, List<SliverIndex> fetched, BoundedWork work, CancellationToken cancellationToken)
    {
        int size = metadata.SymbolSize, sliverLength = metadata.SliverLength(_axis);
        int pieceLength = (int)Math.Clamp(stripeBytes / fetched.Count / size * size, size, sliverLength);
        _sources = new SpooledStripes(folder, fetched.Count, pieceLength);
        Memory<byte>[] targets = [.. Enumerable.Range(0, fetched.Count).Select(_sources.NextPieceOf)];
        using NativeMemoryBlock stripe = NativePool.Rent((long)fetched.Count * pieceLength);
        for (int offset = 0; offset < sliverLength; offset += pieceLength)
        {
            await work.RunAsync(() => Decode(offset), cancellationToken);
            await _sources.AppendAsync();
        }

        void Decode(int offset)
        {
            Sliver[] pieces = new Sliver[fetched.Count];
            for (int i = 0; i < pieces.Length; i++)
            {
                Memory<byte> piece = stripe.Slice((long)i * pieceLength, Math.Min(pieceLength, sliverLength - offset));
                spool.Read((long)i * sliverLength + offset, piece.Span);
                pieces[i] = new Sliver(_axis, fetched[i], size, piece);
            }

            EncodingOptions options = new() { MaxDegreeOfParallelism = work.AvailableThreads, CancellationToken = cancellationToken };
            StripeDecoding.Run(metadata.Parameters, [.. pieces.OrderBy(static piece => piece.Index)], targets, options);
        }
    }
}
