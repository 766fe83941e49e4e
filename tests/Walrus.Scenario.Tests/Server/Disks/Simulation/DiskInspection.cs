using Walrus.Core.Identifiers;
using Walrus.Storage.Devices;
using Walrus.Storage.Slivers;
using Walrus.Storage.Slivers.Embedded;
using Walrus.Support.Stores;

namespace Walrus.Scenario.Tests.Server.Disks.Simulation;

/// <summary>
/// Determines what the disks really hold. It reads the slivers' segment files directly, without the server or its indexes, so it triggers
/// no repairs.
/// </summary>
internal sealed class DiskInspection
{
    private readonly ILookup<BlobId, HeldSliver>[] _disks;
    private readonly (BlobId Id, EncodingType Encoding)[] _blobs;

    private DiskInspection(ILookup<BlobId, HeldSliver>[] disks, (BlobId Id, EncodingType Encoding)[] blobs) =>
        (_disks, _blobs) = (disks, blobs);

    public static async Task<DiskInspection> RunAsync(IEnumerable<SimulatedDisk> disks, (BlobId Id, EncodingType Encoding)[] blobs) =>
        new(await Task.WhenAll(disks.Select(ReadPrimarySliversAsync)), blobs);

    /// <summary>
    /// Returns the largest N for which every blob survives the loss of any N disks, or -1 if a blob is already unreadable.
    /// </summary>
    public int FindTolerance(Layout layout)
    {
        int tolerance = _disks.Length - 1;
        for (int lost = 0; lost < 1 << _disks.Length; lost++)
        {
            ILookup<BlobId, HeldSliver>[] left = [.. _disks.Where((_, disk) => (lost >> disk & 1) == 0)];
            if (_blobs.Any(blob => CountShards(left.SelectMany(disk => disk[blob.Id])) < layout.CountNeededShards(blob.Encoding)))
                tolerance = Math.Min(tolerance, int.PopCount(lost) - 1);
        }

        return tolerance;
    }

    /// <summary>Leaves out all blobs but these.</summary>
    public DiskInspection Among((BlobId Id, EncodingType Encoding)[] blobs) => new(_disks, [.. _blobs.Intersect(blobs)]);

    /// <summary>Describes the blobs that are missing from any shard or are incomplete on any node.</summary>
    public string[] DescribeIncompleteBlobs(Layout layout) =>
    [
        .. from blob in _blobs
           let held = _disks.SelectMany(disk => disk[blob.Id]).ToArray()
           let wholeNodes = held.GroupBy(static sliver => sliver.Node).Count(node => CountShards(node) >= layout.Share)
           where CountShards(held) < layout.Shards || wholeNodes < layout.Nodes
           select $"{blob.Id} in {blob.Encoding} on {CountShards(held)} shards",
    ];

    private static int CountShards(IEnumerable<HeldSliver> slivers) => slivers.DistinctBy(static sliver => sliver.Key.Shard).Count();

    private static async Task<ILookup<BlobId, HeldSliver>> ReadPrimarySliversAsync(SimulatedDisk disk)
    {
        List<HeldSliver> intact = [];
        foreach (string folder in disk.ListSegments().Select(static segment => Path.GetDirectoryName(segment)!).Distinct())
            intact.AddRange((await ReadStoreAsync(folder, disk.Sectors)).Select(key => new HeldSliver(Path.GetFileName(folder), key)));
        return intact.ToLookup(static sliver => sliver.Key.Blob);
    }

    /// <summary>Lists a store's intact primary slivers.</summary>
    private static async Task<SliverKey[]> ReadStoreAsync(string folder, SimulatedSectors sectors)
    {
        DeviceFaultRates readOnly = new(seed: 0) { ReadOnly = true };
        bool hasBadSectors = false;
        FaultyDevice device = new(new LocalDevice(folder), operation =>
            hasBadSectors && sectors.Fail(folder, operation) ? new DeviceFault(DeviceFaultKind.Error) : readOnly.Next(operation));
        await using EmbeddedSliverStore store = await EmbeddedSliverStore.OpenAsync(device, indexFolder: null);
        IEnumerable<SliverKey> held = store.ListBlobs(null, int.MaxValue).Where(store.ContainsMetadata).SelectMany(store.ListSlivers);
        SliverKey[] keys = [.. held.Where(static key => key.Axis == Axis.Primary)];

        // The server cannot repair damage that it has not seen. So ignore the bad sectors until it has tried to read one.
        hasBadSectors = sectors.WereMet;
        using StoredSlivers slivers = await store.ReadSliversAsync(keys);
        return [.. keys.Where((_, index) => slivers.TryGet(index, out ReadOnlyMemory<byte> _))];
    }

    private sealed record HeldSliver(string Node, SliverKey Key);
}
