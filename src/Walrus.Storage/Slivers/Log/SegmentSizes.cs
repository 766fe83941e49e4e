using Walrus.Storage.Devices;

namespace Walrus.Storage.Slivers.Log;

/// <summary>Counts the disk space of a log. It asks the file system only about segments that changed. Safe for concurrent use.</summary>
internal sealed class SegmentSizes
{
    private readonly Lock _lock = new();
    private readonly Dictionary<uint, long> _bytes = [];
    private readonly Dictionary<uint, IStorageFile> _stale = [];
    private readonly HashSet<uint> _unsaved = [];
    private long _total;

    public long Total
    {
        get
        {
            lock (_lock)
            {
                foreach (uint segment in _stale.Keys)
                    Refresh(segment);
                return _total;
            }
        }
    }

    public long Of(uint segment)
    {
        lock (_lock)
            return Refresh(segment);
    }

    /// <summary>Starts tracking a segment, using the size that was saved in the index, or 0 if there is none.</summary>
    public void Add(LogSegment segment, long saved)
    {
        lock (_lock)
        {
            _bytes.Add(segment.Number, saved);
            _total += saved;
        }

        if (saved == 0)
            Invalidate(segment.Number, segment.File);
    }

    public void Remove(uint segment)
    {
        lock (_lock)
        {
            _bytes.Remove(segment, out long bytes);
            _total -= bytes;
            _stale.Remove(segment);
            _unsaved.Remove(segment);
        }
    }

    /// <summary>Marks a segment to be measured again when its size is next needed.</summary>
    public void Invalidate(uint segment, IStorageFile file)
    {
        lock (_lock)
        {
            if (!_bytes.ContainsKey(segment))
                return;
            _stale[segment] = file;
            _unsaved.Add(segment);
        }
    }

    /// <summary>Returns the segments before <paramref name="open"/> that have changed since they were last returned.</summary>
    public uint[] TakeUnsaved(uint open)
    {
        lock (_lock)
        {
            uint[] closed = [.. _unsaved.Where(segment => segment < open)];
            _unsaved.ExceptWith(closed);
            return closed;
        }
    }

    private long Refresh(uint segment)
    {
        long known = _bytes.GetValueOrDefault(segment);
        if (!_stale.Remove(segment, out IStorageFile? file))
            return known;
        try
        {
            long measured = _bytes[segment] = file.AllocatedBytes;
            _total += measured - known;
            return measured;
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException or ObjectDisposedException)
        {
            // Keep the last known size. Reads and writes will report a failing disk, and the scrub triggers a new measurement.
            return known;
        }
    }
}
