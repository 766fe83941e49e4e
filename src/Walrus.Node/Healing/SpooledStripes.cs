using Walrus.Core.Buffers;
using Walrus.Storage.Spooling;

namespace Walrus.Node.Healing;

/// <summary>
/// Holds slivers in a temporary file, for a repair that does not fit in memory. They are written one stripe at a time, where a stripe is
/// the same byte range of every sliver. Concurrent reads are safe once all stripes are written.
/// </summary>
/// <param name="slivers">The number of slivers.</param>
/// <param name="pieceLength">The number of bytes of each sliver in a stripe.</param>
internal sealed class SpooledStripes(string folder, int slivers, int pieceLength) : IAsyncDisposable
{
    private readonly BlobSpool _spool = new(folder, memoryThreshold: 0);
    private readonly NativeMemoryBlock _stripe = NativePool.Rent((long)slivers * pieceLength);

    /// <summary>
    /// Returns the part of the stripe buffer that belongs to the given sliver. Fill this part before appending the stripe.
    /// </summary>
    public Memory<byte> NextPieceOf(int sliver) => _stripe.Slice((long)sliver * pieceLength, pieceLength);

    /// <summary>Appends the buffered stripe to the file.</summary>
    public async ValueTask AppendAsync()
    {
        if (slivers > 0)
            await _spool.WriteAsync(_stripe.Slice(0, slivers * pieceLength));
    }

    public void Read(int sliver, int offset, Span<byte> destination)
    {
        (int stripe, int skipped) = Math.DivRem(offset, pieceLength);
        for (; !destination.IsEmpty; stripe++, skipped = 0)
        {
            int count = Math.Min(pieceLength - skipped, destination.Length);
            _spool.Read(((long)stripe * slivers + sliver) * pieceLength + skipped, destination[..count]);
            destination = destination[count..];
        }
    }

    public ValueTask DisposeAsync()
    {
        _stripe.Dispose();
        return _spool.DisposeAsync();
    }
}
