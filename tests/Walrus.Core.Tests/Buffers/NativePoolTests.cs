using Microsoft.Extensions.Time.Testing;
using Walrus.Core.Buffers;

namespace Walrus.Core.Tests.Buffers;

public sealed unsafe class NativePoolTests
{
    private const long Size = 2 << 20;

    private readonly FakeTimeProvider _time = new();
    private readonly NativePool _pool;

    public NativePoolTests() => _pool = new NativePool(maxBytes: 3 * Size, _time);

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(4097)]
    [InlineData(100_000)]
    [InlineData(9 << 20)]
    public void Blocks_are_aligned_and_large_enough(int size)
    {
        using NativeMemoryBlock block = NativePool.Rent(size);
        Assert.Equal(0u, (nuint)block.Address % NativePool.Alignment);
        block.Span(0, size).Fill(7);
        Assert.Equal(size, block.Slice(0, size).Span.Count((byte)7));
    }

    [Fact]
    public void Slicing_out_of_range_or_after_disposal_throws()
    {
        NativeMemoryBlock block = _pool.Take(10);
        Assert.Throws<ArgumentOutOfRangeException>(() => block.Slice(5, 6));
        Assert.Throws<ArgumentOutOfRangeException>(() => block.Slice(-1, 1));
        Assert.Throws<ArgumentOutOfRangeException>(() => block.Slice(0, -1));
        block.Dispose();
        block.Dispose();
        Assert.Equal(4096, _pool.IdleBytes);
        Assert.Throws<ObjectDisposedException>(() => block.Slice(0, 1));
        Assert.Throws<ArgumentOutOfRangeException>(() => _pool.Take(-1));
    }

    [Fact]
    public void The_most_recently_returned_block_is_reused_first()
    {
        nint[] returned = Use(2);
        using NativeMemoryBlock next = _pool.Take(Size - 1);
        Assert.Equal(returned[1], (nint)next.Address);
    }

    [Theory]
    [InlineData(Size * 3 / 2, true)]
    [InlineData(Size * 2, false)]
    public void A_slightly_larger_block_is_reused_and_keeps_its_capacity(long larger, bool isLent)
    {
        _pool.Take(larger).Dispose();
        using (NativeMemoryBlock block = _pool.Take(Size))
            Assert.Equal((Size, isLent ? 0 : larger), (block.Length, _pool.IdleBytes));
        Assert.Equal(isLent ? larger : larger + Size, _pool.IdleBytes);
    }

    [Fact]
    public void Idle_blocks_are_freed_to_keep_the_pool_within_its_limit()
    {
        Use(4);
        Assert.Equal(3 * Size, _pool.IdleBytes);
        using (_pool.Take(2 * Size))
            Assert.Equal(Size, _pool.IdleBytes);
        _pool.Take(4 * Size).Dispose();
        Assert.Equal(0, _pool.IdleBytes);
    }

    [Fact]
    public void Unused_blocks_are_freed_after_the_idle_timeout()
    {
        for (int burst = 0; burst < 2; burst++)
        {
            Use(2);
            _time.Advance(NativePool.IdleTimeout / 2);
            Use(1);
            _time.Advance(NativePool.IdleTimeout / 2);
            Assert.Equal(Size, _pool.IdleBytes);
            _time.Advance(NativePool.IdleTimeout);
            Assert.Equal(0, _pool.IdleBytes);
        }
    }

    private nint[] Use(int count)
    {
        List<NativeMemoryBlock> blocks = [.. Enumerable.Range(0, count).Select(_ => _pool.Take(Size))];
        nint[] addresses = [.. blocks.Select(block => (nint)block.Address)];
        blocks.ForEach(block => block.Dispose());
        return addresses;
    }
}
