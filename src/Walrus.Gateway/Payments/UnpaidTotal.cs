namespace Walrus.Gateway.Payments;

/// <summary>
/// Tracks the unencoded bytes that were delivered but not yet paid for, across all readers. The total never exceeds one batch. This class
/// is thread-safe.
/// </summary>
internal sealed class UnpaidTotal(ulong batchBytes)
{
    private readonly Lock _lock = new();
    private ulong _bytes;
    private int _readers;

    /// <summary>The number of readers that have unpaid bytes.</summary>
    public int Readers
    {
        get
        {
            lock (_lock)
                return _readers;
        }
    }

    public ulong Bytes
    {
        get
        {
            lock (_lock)
                return _bytes;
        }
    }

    /// <summary>Whether the total is large enough to start settling early, so that reads do not have to wait.</summary>
    public bool IsHalfFull => Bytes >= batchBytes / 2;

    /// <summary>Updates one reader's share of the total.</summary>
    public void Replace(ulong before, ulong after)
    {
        lock (_lock)
            Set(before, after);
    }

    /// <summary>
    /// Updates one reader's share of the total. Returns false and changes nothing if an increase would exceed the batch size.
    /// </summary>
    public bool TryReplace(ulong before, ulong after)
    {
        lock (_lock)
        {
            ulong others = _bytes - before;
            if (after > before && after > batchBytes - Math.Min(batchBytes, others))
                return false;
            Set(before, after);
            return true;
        }
    }

    private void Set(ulong before, ulong after)
    {
        _bytes = _bytes - before + after;
        _readers += (after > 0 ? 1 : 0) - (before > 0 ? 1 : 0);
    }
}
