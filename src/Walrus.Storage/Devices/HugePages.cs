using Walrus.Core.Buffers;

namespace Walrus.Storage.Devices;

/// <summary>
/// Allocates memory for direct reads from huge pages, because each separate page in a request adds work for the kernel and the disk. Short
/// reads share a huge page, which returns to the pool when the last of their buffers is disposed.
/// </summary>
internal sealed class HugePages
{
    public static readonly HugePages Shared = new();

    // The slot size is a multiple of the page size on every system.
    private const int SlotBytes = 64 << 10;

    private const int SlotsPerPage = NativePool.HugePage / SlotBytes;

    // This list also serves as the lock.
    private readonly List<Page> _pages = [];

    /// <summary>The number of huge pages that short reads occupy.</summary>
    public int Count
    {
        get
        {
            lock (_pages)
                return _pages.Count;
        }
    }

    /// <summary>Rents page-aligned memory.</summary>
    public RunBuffer Rent(int length)
    {
        if (length > NativePool.HugePage)
            return RunBuffer.Rent(length);

        int slots = (length + SlotBytes - 1) / SlotBytes;
        lock (_pages)
        {
            foreach (Page page in _pages)
            {
                if (TryTake(page, slots, length) is { } buffer)
                    return buffer;
            }

            _pages.Add(new Page(NativePool.Rent(NativePool.HugePage)));
            return TryTake(_pages[^1], slots, length)!;
        }
    }

    private RunBuffer? TryTake(Page page, int slots, int length)
    {
        for (int first = 0; first + slots <= SlotsPerPage; first++)
        {
            ulong wanted = ((1UL << slots) - 1) << first;
            if ((page.Taken & wanted) != 0)
                continue;
            page.Taken |= wanted;
            return new RunBuffer(new Lease(this, page, wanted), page.Block.Slice(first * SlotBytes, length));
        }

        return null;
    }

    private void Return(Page page, ulong slots)
    {
        lock (_pages)
        {
            page.Taken &= ~slots;
            if (page.Taken != 0)
                return;
            _pages.Remove(page);
        }

        page.Block.Dispose();
    }

    private sealed class Page(NativeMemoryBlock block)
    {
        public NativeMemoryBlock Block => block;

        /// <summary>A bit mask of the slots that are in use.</summary>
        public ulong Taken { get; set; }
    }

    private sealed class Lease(HugePages pool, Page page, ulong slots) : IDisposable
    {
        private ulong _slots = slots;

        public void Dispose()
        {
            if (Interlocked.Exchange(ref _slots, 0) is not 0 and var held)
                pool.Return(page, held);
        }
    }
}
