using Walrus.Core.Identifiers;

namespace Walrus.Storage.Slivers;

/// <summary>When which blob ends, in memory and in the order of epochs. For one thread at a time.</summary>
internal sealed class ExpiryIndex
{
    private readonly Dictionary<BlobId, Epoch> _ends = [];
    private readonly SortedSet<(Epoch End, BlobId Blob)> _byEpoch = [];

    /// <summary>Notes an end, replacing the one before.</summary>
    public void Set(BlobId blob, Epoch end)
    {
        ArgumentOutOfRangeException.ThrowIfZero(end.Value, nameof(end));
        Remove(blob);
        _ends[blob] = end;
        _byEpoch.Add((end, blob));
    }

    /// <summary>The end of a blob, if it has one.</summary>
    public Epoch? Find(BlobId blob) => _ends.TryGetValue(blob, out Epoch end) ? end : null;

    /// <summary>Forgets the end of a blob.</summary>
    /// <returns>What it was.</returns>
    public Epoch? Remove(BlobId blob)
    {
        if (!_ends.Remove(blob, out Epoch end))
            return null;
        _byEpoch.Remove((end, blob));
        return end;
    }

    /// <summary>The blobs that end at the start of an epoch or before, the earliest first.</summary>
    public List<BlobId> ListExpired(Epoch now) => ListEnded(now, after: null, int.MaxValue).ConvertAll(static noted => noted.Blob);

    /// <inheritdoc cref="IEndIndex.ListEnded"/>
    public List<NotedEnd> ListEnded(Epoch now, NotedEnd? after, int limit)
    {
        (Epoch, BlobId) from = after is { } last ? (last.End, last.Blob) : _byEpoch.Min;
        if (from.CompareTo(_byEpoch.Max) > 0)
            return [];
        IEnumerable<NotedEnd> rest = _byEpoch.GetViewBetween(from, _byEpoch.Max).Select(static pair => new NotedEnd(pair.End, pair.Blob));
        return [.. rest.Where(noted => noted != after).TakeWhile(noted => noted.End <= now).Take(limit)];
    }

    /// <summary>Forgets everything.</summary>
    public void Clear()
    {
        _ends.Clear();
        _byEpoch.Clear();
    }
}
