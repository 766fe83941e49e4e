using Walrus.Client.Buffers;
using Walrus.Client.StorageNodes;
using Walrus.Client.Writing;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Slivers;
using Walrus.Storage.Slivers;

namespace Walrus.Node.Healing;

/// <summary>Pooled memory for a blob's repaired slivers. They are written to the store in bundles, like uploaded slivers.</summary>
internal sealed class RepairedSlivers : IDisposable
{
    private readonly VerifiedBlobMetadata _metadata;

    public RepairedSlivers(VerifiedBlobMetadata metadata, IEnumerable<ShardIndex> shards)
    {
        _metadata = metadata;
        Pairs = [.. shards.Select(shard => metadata.Parameters.PairOf(shard, metadata.BlobId))];
        Memory = new SliverBatch(metadata.Parameters, metadata.UnencodedLength, Pairs, MemoryLease.None, metadata.EncodingType);
    }

    public SliverPairIndex[] Pairs { get; }

    public SliverBatch Memory { get; }

    public static long BytesPerPair(VerifiedBlobMetadata metadata) =>
        SliverBatch.BytesPerPair(metadata.Parameters, metadata.UnencodedLength, metadata.EncodingType);

    /// <summary>Returns the number of pairs that fit in the given number of bytes, but at least one.</summary>
    public static int PairsIn(long bytes, VerifiedBlobMetadata metadata) => (int)Math.Max(1, bytes / BytesPerPair(metadata));

    public static int PairsPerBundle(VerifiedBlobMetadata metadata) => PairsIn(SliverBundle.MaxBytes, metadata);

    public IEnumerable<SliverSlot> SlotsOf(IEnumerable<ShardIndex> shards) =>
        from shard in shards
        from axis in _metadata.Axes
        select new SliverSlot(_metadata.Parameters.PairOf(shard, _metadata.BlobId), axis);

    public Sliver Read(SliverSlot slot) => Sliver.FromBytes(Memory.Body(slot), slot.Axis);

    /// <summary>Copies a sliver into its slot.</summary>
    public SliverSlot Add(Sliver sliver)
    {
        SliverSlot slot = new(_metadata.Parameters.PairOf(sliver.Index, sliver.Axis), sliver.Axis);
        sliver.Data.Span.CopyTo(Memory.Data(slot.Pair, slot.Axis));
        return slot;
    }

    /// <summary>Stores these slivers, which the caller has verified.</summary>
    public async Task StoreAsync(ISliverStore store, IEnumerable<SliverSlot> slots, CancellationToken cancellationToken)
    {
        IEnumerable<SliverPayload> payloads = slots.Select(PayloadOf).OrderBy(static payload => payload.Shard);
        foreach (SliverPayload[] bundle in payloads.Chunk(_metadata.Axes.Length * PairsPerBundle(_metadata)))
        {
            SliverPayload[] byAxis = [.. bundle.OrderBy(static payload => payload.Axis)];
            await store.PutSliversAsync(_metadata.BlobId, metadata: default, byAxis, cancellationToken);
        }
    }

    public void Dispose() => Memory.Dispose();

    // Repaired blobs must not evict data that users are reading from the page cache.
    private SliverPayload PayloadOf(SliverSlot slot) =>
        new(_metadata.Parameters.ShardOf(slot.Pair, _metadata.BlobId), slot.Axis, Memory.Body(slot)) { IsRarelyRead = true };
}
