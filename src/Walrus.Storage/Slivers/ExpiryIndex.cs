using Walrus.Core.Identifiers;

namespace Walrus.Storage.Slivers;

/// <summary>An in-memory index of blobs, sorted by their end epochs. Not thread-safe.</summary>
internal sealed class ExpiryIndex
{
    private readonly Dictionary<BlobId, Epoch> _ends = [];
    private readonly SortedSet<(Epoch End, BlobId Blob)> _byEpoch = [];

    /// <summary>Sets a blob's end epoch, replacing any previous value.</summary>
    public void Set(BlobId blob, Epoch end)
    {
        ArgumentOutOfRangeException.ThrowIfZero(end.Value, nameof(end));
        Remove(blob);
        _ends[blob] = end;
        _byEpoch.Add((end, blob));
    }

    /// <summary>Returns a blob's end epoch, if it has one.</summary>
    public Epoch? Find(BlobId blob) => _ends.TryGetValue(blob, out Epoch end) ? end : null;

    /// <summary>Removes a blob's end epoch.</summary>
    /// <returns>The removed epoch, or null if there was none.</returns>
    public Epoch? Remove(BlobId blob)
    {
        if (!_ends.Remove(blob, out Epoch end))
            return null;
        _byEpoch.Remove((end, blob));
        return end;
    }

    /// <inheritdoc cref="IEndIndex.ListEnded"/>
    public List<RecordedEnd> ListEnded(Epoch now, RecordedEnd? after, int limit)
    {
        (Epoch, BlobId) from = after is { } last ? (last.End, last.Blob) : _byEpoch.Min;
        if (from.CompareTo(_byEpoch.Max) > 0)
            return [];
        IEnumerable<RecordedEnd> rest =
            _byEpoch.GetViewBetween(from, _byEpoch.Max).Select(static pair => new RecordedEnd(pair.End, pair.Blob));
        return [.. rest.Where(noted => noted != after).TakeWhile(noted => noted.End <= now).Take(limit)];
    }

    public void Clear()
    {
        _ends.Clear();
        _byEpoch.Clear();
    }
}
