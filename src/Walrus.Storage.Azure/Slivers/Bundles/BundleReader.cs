using Walrus.Core.Identifiers;
using Walrus.Storage.Slivers;

namespace Walrus.Storage.Azure.Slivers.Bundles;

/// <summary>The state of reading one entry. The caller that takes <see cref="Bytes"/> must dispose the buffer.</summary>
internal sealed class EntryRead(EntryKey key)
{
    public EntryKey Key => key;

    /// <summary>The verified bytes, or null if the entry is missing or damaged.</summary>
    public PooledPayload? Bytes { get; set; }

    public bool IsDamaged { get; set; }

    /// <summary>
    /// Whether a read has already returned invalid or missing data. The entry is treated as damaged only if a second read also fails.
    /// </summary>
    public bool HasFailedOnce { get; set; }
}

/// <summary>Reads entries from bundles, combining nearby ranges into one request, and drops damaged entries.</summary>
internal sealed class BundleReader(BundleContainer container, BundleIndex index)
{
    private const int RequestsAtOnce = 32;

    private long _damaged;

    public long Damaged => Interlocked.Read(ref _damaged);

    public async Task<EntryRead[]> ReadAsync(IEnumerable<EntryKey> keys, CancellationToken cancellationToken)
    {
        EntryRead[] reads = [.. keys.Select(static key => new EntryRead(key))];
        try
        {
            // Repeat the read for entries that have moved to another bundle in the meantime, or whose first read failed.
            while (Locate(reads) is { Count: > 0 } bundles)
                await Parallel.ForEachAsync(bundles, Overlapping(cancellationToken), (bundle, token) => ReadAsync(bundle, reads, token));
            return reads;
        }
        catch
        {
            Array.ForEach(reads, static read => read.Bytes?.Dispose());
            // The exception keeps the caller from learning which entries were dropped, so record the loss in the index.
            if (Array.Exists(reads, static read => read.IsDamaged))
                index.RecordUnreportedLoss();
            throw;
        }
    }

    /// <inheritdoc cref="IPartialReads.ReadPartsAsync"/>
    public async Task<bool[]> ReadPartsAsync(
        IReadOnlyList<SliverKey> keys, int offset, IReadOnlyList<Memory<byte>> targets, CancellationToken cancellationToken)
    {
        var ranges = new RangeRead?[keys.Count];
        ILookup<BundleName, Place> bundles = Locate([.. keys.Select(static key => new EntryRead(EntryKey.Sliver(key)))]);
        await Parallel.ForEachAsync(bundles, Overlapping(cancellationToken), async (bundle, token) =>
        {
            Place[] places = [.. bundle.Where(place => offset + targets[place.Position].Length <= place.Part.Length)];
            foreach ((int position, BundlePart part) in places)
                ranges[position] = new RangeRead(part.Offset + offset, targets[position]);
            await container.ReadAsync(bundle.Key, places.Select(place => ranges[place.Position]!), token);
        });
        return Array.ConvertAll(ranges, static range => range is { IsRead: true });
    }

    /// <summary>Locates the stored entries that have not been read yet, and groups them by bundle.</summary>
    private ILookup<BundleName, Place> Locate(EntryRead[] reads)
    {
        Dictionary<BlobId, BlobRecord> records = [];
        List<(BundleName Bundle, Place Place)> found = [];
        foreach ((int position, EntryRead read) in reads.Index())
        {
            if (read.Bytes is not null || read.IsDamaged)
                continue;
            if (!records.TryGetValue(read.Key.Blob, out BlobRecord? record))
                records.Add(read.Key.Blob, record = index.Find(read.Key.Blob));
            if (record.Find(read.Key.Slot) is var (bundle, part))
                found.Add((bundle, new Place(position, part)));
        }

        return found.ToLookup(static entry => entry.Bundle, static entry => entry.Place);
    }

    private async ValueTask ReadAsync(IGrouping<BundleName, Place> places, EntryRead[] reads, CancellationToken cancellationToken)
    {
        BundleName name = places.Key;
        int header = BundleFormat.HeaderLength(name);
        List<RangeRead> ranges = [];
        foreach ((int position, BundlePart part) in places)
        {
            PooledPayload buffer = reads[position].Bytes = new PooledPayload(header, part.Length);
            ranges.Add(new RangeRead(part.Offset - header, buffer.Whole));
        }

        bool isRepeat = places.All(place => reads[place.Position].HasFailedOnce);
        bool exists = await container.ReadAsync(name, ranges, cancellationToken);
        foreach (((int position, BundlePart part), RangeRead range) in places.Zip(ranges))
        {
            EntryRead read = reads[position];
            if (range.IsRead && BundleFormat.IsIntact(name, part, read.Bytes!))
                continue;
            read.Bytes!.Dispose();
            read.Bytes = null;
            read.IsDamaged = read.HasFailedOnce && Drop(name, slot => slot == part.Slot);
            read.HasFailedOnce = true;
        }

        if (!exists && isRepeat)
            Drop(name, static _ => true);
    }

    /// <summary>Drops damaged entries. Returns false if they have been deleted or moved in the meantime.</summary>
    private bool Drop(BundleName name, Func<uint, bool> isDamaged)
    {
        int dropped = index.Remove(name.Blob, record => record.Without(isDamaged, name), isLoss: true);
        Interlocked.Add(ref _damaged, dropped);
        return dropped > 0;
    }

    private static ParallelOptions Overlapping(CancellationToken cancellationToken) =>
        new() { MaxDegreeOfParallelism = RequestsAtOnce, CancellationToken = cancellationToken };

    /// <summary>Pairs an entry's position in a request with the bundle part that contains the entry.</summary>
    private readonly record struct Place(int Position, BundlePart Part);
}
