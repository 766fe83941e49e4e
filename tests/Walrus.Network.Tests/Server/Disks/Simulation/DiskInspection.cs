using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Storage.Devices;
using Walrus.Storage.Slivers;

namespace Walrus.Server.Tests.Disks.Simulation;

/// <summary>
/// Determines how many disks can actually fail without data loss. It reads the segments directly, without the server or its indexes, so it
/// triggers no repairs.
/// </summary>
internal static class DiskInspection
{
    private static readonly RedStuffParameters Parameters = new(SimulatedSite.Shards);

    /// <summary>
    /// Returns the largest N for which every blob survives the loss of any N disks, or -1 if a blob is already unreadable.
    /// </summary>
    public static async Task<int> FindToleranceAsync(IEnumerable<SimulatedDisk> disks, IEnumerable<(BlobId Id, bool IsCompact)> blobs)
    {
        ILookup<BlobId, ShardIndex>[] contents = await Task.WhenAll(disks.Select(ReadPrimarySliversAsync));
        int tolerance = contents.Length - 1;
        for (int lost = 0; lost < 1 << contents.Length; lost++)
        {
            ILookup<BlobId, ShardIndex>[] left = [.. contents.Where((_, disk) => (lost >> disk & 1) == 0)];
            if (blobs.Any(blob => left.SelectMany(disk => disk[blob.Id]).Distinct().Count() < NeededShards(blob.IsCompact)))
                tolerance = Math.Min(tolerance, int.PopCount(lost) - 1);
        }

        return tolerance;
    }

    private static int NeededShards(bool isCompact) => isCompact ? Parameters.SecondarySymbols : Parameters.PrimarySymbols;

    private static async Task<ILookup<BlobId, ShardIndex>> ReadPrimarySliversAsync(SimulatedDisk disk)
    {
        List<SliverKey> intact = [];
        string[] segments = Directory.GetFiles(disk.Contents, "*.slivers", SearchOption.AllDirectories);
        foreach (string folder in segments.Select(static segment => Path.GetDirectoryName(segment)!).Distinct())
        {
            FaultyDevice readOnly = new(new LocalDevice(folder), new DeviceFaultRates(seed: 0) { ReadOnly = true }.Next);
            await using EmbeddedSliverStore store = await EmbeddedSliverStore.OpenAsync(readOnly, indexFolder: null);
            IEnumerable<SliverKey> held = store.ListBlobs(null, int.MaxValue).Where(store.ContainsMetadata).SelectMany(store.ListSlivers);
            SliverKey[] keys = [.. held.Where(static key => key.Axis == Axis.Primary)];
            using StoredSlivers slivers = await store.ReadSliversAsync(keys);
            intact.AddRange(keys.Where((_, index) => slivers.TryGet(index, out ReadOnlyMemory<byte> _)));
        }

        return intact.ToLookup(static key => key.Blob, static key => key.Shard);
    }
}
