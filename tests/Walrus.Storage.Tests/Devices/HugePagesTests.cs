using Walrus.Storage.Devices;

namespace Walrus.Storage.Tests.Devices;

public sealed class HugePagesTests
{
    private readonly HugePages _pages = new();

    [Fact]
    public void Small_buffers_share_a_huge_page_until_the_last_is_disposed()
    {
        RunBuffer[] buffers = [.. Enumerable.Range(0, 9).Select(_ => _pages.Rent(250_000))];
        Assert.Equal(2, _pages.Count);
        Array.ForEach(buffers[1..], static buffer => buffer.Dispose());
        Assert.Equal(1, _pages.Count);
        buffers[0].Dispose();
        Assert.Equal(0, _pages.Count);
    }

    [Fact]
    public void Disposing_a_buffer_twice_does_not_free_memory_that_was_rented_again()
    {
        using RunBuffer kept = _pages.Rent(1);
        RunBuffer first = _pages.Rent(1);
        first.Dispose();
        using RunBuffer second = _pages.Rent(1);
        first.Dispose();
        using RunBuffer third = _pages.Rent(1);
        Assert.False(second.Memory.Span.Overlaps(third.Memory.Span));
    }

    [Fact]
    public void Buffers_never_overlap()
    {
        Random random = new(1);
        List<RunBuffer> held = [];
        for (int step = 0; step < 3000; step++)
        {
            int length = 1 + random.Next(1 << random.Next(10, 23));
            RunBuffer next = _pages.Rent(length);
            Assert.Equal(length, next.Memory.Length);
            Assert.DoesNotContain(held, other => other.Memory.Span.Overlaps(next.Memory.Span));
            held.Add(next);
            if (held.Count > 20 && held[random.Next(held.Count)] is var old && held.Remove(old))
                old.Dispose();
        }

        held.ForEach(static buffer => buffer.Dispose());
        Assert.Equal(0, _pages.Count);
    }
}
