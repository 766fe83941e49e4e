using Walrus.Gateway.Collections;

namespace Walrus.Network.Tests.Gateway.Collections;

public sealed class PieceCacheTests
{
    private const int PieceBytes = 166_000, Capacity = 4 * PieceBytes;

    private readonly PieceCache _cache = new(Capacity);

    [Fact]
    public void TryCopy_stops_at_the_end_of_the_piece_or_the_destination_buffer()
    {
        byte[] copy = new byte[3];
        _cache.Add(KeyOf(1), [1, 2, 3, 4, 5]);

        Assert.Equal(3, _cache.TryCopy(KeyOf(1), skipped: 1, copy));
        Assert.Equal([2, 3, 4], copy);
        Assert.Equal(1, _cache.TryCopy(KeyOf(1), skipped: 4, copy));
        Assert.Equal([5, 3, 4], copy);
        Assert.Null(_cache.TryCopy(KeyOf(2), skipped: 0, copy));
    }

    [Fact]
    public void New_pieces_reuse_the_memory_of_evicted_ones()
    {
        const int Pieces = 1000;
        byte[] piece = new byte[PieceBytes];

        long before = GC.GetAllocatedBytesForCurrentThread();
        for (int i = 0; i < Pieces; i++)
            _cache.Add(KeyOf(i), piece);

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, Pieces / 20 * PieceBytes);
        Assert.Equal((false, true), (_cache.Contains(KeyOf(0)), _cache.Contains(KeyOf(Pieces - 1))));
    }

    [Fact]
    public void A_reader_never_gets_the_bytes_of_another_piece() => Parallel.For(0, 8, seed =>
    {
        Random random = new(seed);
        byte[] bytes = new byte[PieceBytes];
        for (int i = 0; i < 2000; i++)
        {
            byte number = (byte)random.Next(6);
            if (_cache.TryCopy(KeyOf(number), skipped: 0, bytes) is not null)
            {
                Assert.False(bytes.AsSpan().ContainsAnyExcept(number));
                continue;
            }

            Array.Fill(bytes, number);
            _cache.Add(KeyOf(number), bytes);
        }
    });

    private static PieceKey KeyOf(int number) => new(default, (long)number * PieceBytes);
}
