using System.Collections.Concurrent;
using Walrus.Storage.Slivers;

namespace Walrus.Storage.Azure.Slivers.Bundles;

/// <summary>
/// Checks that a bundle is garbage before deleting it, because the index may be wrong. All deletions from the container go through this
/// class. Every entry in the bundle's own table must be released by the ledger, intact in another bundle, or corrupt. Any other entries are
/// restored to the index.
/// </summary>
internal sealed class GarbageCheck(BundleContainer container, BundleIndex index)
{
    private readonly ConcurrentDictionary<(BundleName Bundle, uint Slot), bool> _rejected = new();

    /// <summary>Records that the node found an entry that does not match its blob, even if its checksum is valid.</summary>
    public void Reject(EntryKey key)
    {
        if (index.Find(key.Blob).Find(key.Slot) is var (bundle, _))
            _rejected[(bundle, key.Slot)] = true;
    }

    /// <summary>Deletes an Azure blob that is marked as garbage, or recovers its live entries.</summary>
    public async Task SettleAsync(string path, IOwedEntries owed, CancellationToken cancellationToken)
    {
        if (BundleName.TryParse(path) is not { } name)
            await FinishAsync(path, deletes: path.Contains("/end/", StringComparison.Ordinal), cancellationToken);
        else if (name.Store != index.Header.Stamp.Store || !owed.IsLive(name.Blob))
            await FinishAsync(path, deletes: true, cancellationToken);
        else
            await SettleOfLiveBlobAsync(name, owed, cancellationToken);
    }

    private async Task SettleOfLiveBlobAsync(BundleName name, IOwedEntries owed, CancellationToken cancellationToken)
    {
        (bool exists, Bundle? table) = await container.FindTableAsync(name, cancellationToken);
        // Retry once, because a single failed read does not prove damage.
        if (exists && table is null)
            (exists, table) = await container.FindTableAsync(name, cancellationToken);
        HashSet<uint> live = table is null ? [] : await FindLiveSlotsAsync(table, owed, cancellationToken);
        if (live.Count > 0)
        {
            index.Recover(table!.Without(slot => !live.Contains(slot)));
            return;
        }

        await FinishAsync(name.Path, deletes: exists, cancellationToken);
        foreach (uint slot in table?.Slots ?? [])
            _rejected.TryRemove((name, slot), out _);
    }

    private async Task FinishAsync(string path, bool deletes, CancellationToken cancellationToken)
    {
        if (deletes)
            await container.DeleteAsync(path, cancellationToken);
        index.SetGarbage(path, false);
    }

    private async Task<HashSet<uint>> FindLiveSlotsAsync(Bundle table, IOwedEntries owed, CancellationToken cancellationToken)
    {
        HashSet<uint> slots = [.. table.Slots.Where(slot => IsOwed(slot) && !_rejected.ContainsKey((table.Name, slot)))];
        foreach (Bundle other in index.Find(table.Name.Blob).Bundles.Where(other => other.Name != table.Name))
        {
            HashSet<uint> shared = [.. other.Slots.Where(slots.Contains)];
            if (shared.Count > 0 && await container.FindTableAsync(other.Name, cancellationToken) is (_, { } copy))
                slots.ExceptWith(await FindIntactSlotsAsync(copy, shared, cancellationToken));
        }

        return await FindIntactSlotsAsync(table, slots, cancellationToken);

        bool IsOwed(uint slot) => slot == EntryKey.MetadataSlot || owed.IsOwed(new EntryKey(table.Name.Blob, slot).ToSliverKey().Shard);
    }

    /// <summary>Reads the entries, and compares them with the checksums in the container.</summary>
    private async Task<HashSet<uint>> FindIntactSlotsAsync(Bundle table, HashSet<uint> slots, CancellationToken cancellationToken)
    {
        int header = BundleFormat.HeaderLength(table.Name);
        BundlePart[] parts = Array.FindAll(table.Parts, part => slots.Contains(part.Slot));
        PooledPayload[] buffers = Array.ConvertAll(parts, part => new PooledPayload(header, part.Length));
        try
        {
            RangeRead[] ranges = [.. parts.Zip(buffers, (part, buffer) => new RangeRead(part.Offset - header, buffer.Whole))];
            await container.ReadAsync(table.Name, ranges, cancellationToken);
            return [.. parts.Where(IsIntact).Select(static part => part.Slot)];

            bool IsIntact(BundlePart part, int i) => ranges[i].IsRead && BundleFormat.IsIntact(table.Name, part, buffers[i]);
        }
        finally
        {
            Array.ForEach(buffers, static buffer => buffer.Dispose());
        }
    }
}
