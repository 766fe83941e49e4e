using Walrus.Client.Reading;
using Walrus.Client.Work;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Parameters;
using Walrus.Core.Slivers;
using Walrus.Grains.Epochs;
using Walrus.Storage.Slivers;
using Walrus.Storage.Spooling;

namespace Walrus.Grains.Nodes;

/// <summary>
/// Gets lost slivers back by way of the whole blob: reads it from the other nodes, verified, and encodes the lost pairs again. Cheaper than
/// symbols when many slivers of one blob are lost. Never more expanded bytes than a group of pairs in memory.
/// </summary>
public sealed class WholeBlobRebuild(BlobReader reader, BoundedWork work, ReadingCommittees reading, string spoolFolder)
{
    private const long GroupBytes = 64 << 20;
    private const long WriteBytes = 4 << 20;

    /// <summary>Stores the pairs of these shards.</summary>
    /// <exception cref="BlobUnavailableException">Too few other nodes answer.</exception>
    /// <exception cref="InconsistentBlobException">The blob was written incorrectly.</exception>
    /// <exception cref="InvalidSliverException">The same, but it only shows in a sliver of this node.</exception>
    public async Task RebuildAsync(
        LocalNode node, VerifiedBlobMetadata metadata, IReadOnlyList<ShardIndex> lacking, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(node);
        ArgumentNullException.ThrowIfNull(metadata);
        await using BlobSpool spool = new(spoolFolder);
        await using SpoolStream writing = new(spool);
        await using (BlobRead read =
            await reader.OpenAsync(metadata, reading.For(metadata.BlobId), null, ConsistencyCheck.Default, cancellation))
            await read.CopyToAsync(writing, cancellation);
        foreach (ShardIndex[] group in lacking.Chunk(PairsIn(GroupBytes, metadata)))
            await EncodeAsync(node, metadata, group, spool, cancellation);
    }

    private async Task EncodeAsync(
        LocalNode node, VerifiedBlobMetadata metadata, ShardIndex[] shards, BlobSpool spool, CancellationToken cancellationToken)
    {
        RedStuffParameters parameters = metadata.Parameters;
        BlobId blob = metadata.BlobId;
        SliverPairIndex[] pairs = [.. shards.Select(shard => parameters.PairOf(shard, blob))];
        MemorySliverSink slivers = new(parameters, metadata.UnencodedLength, pairs);
        await work.RunAsync(
            () =>
            {
                EncodingOptions options = new() { MaxDegreeOfParallelism = work.AvailableThreads, CancellationToken = cancellationToken };
                new BlobEncoder(parameters).EncodeSlivers(spool, pairs, slivers, options);
                RequireValid([.. from axis in Enum.GetValues<Axis>() from pair in pairs select slivers[pair, axis]], metadata, options);
            },
            cancellationToken);
        foreach (SliverPairIndex[] batch in pairs.Chunk(PairsIn(WriteBytes, metadata)))
        {
            IEnumerable<SliverPayload> payloads =
                from axis in Enum.GetValues<Axis>()
                from pair in batch
                select new SliverPayload(parameters.ShardOf(pair, blob), axis, slivers[pair, axis].ToBytes());
            await node.Store.PutSliversAsync(blob, metadata: default, [.. payloads], cancellationToken);
        }
    }

    private static void RequireValid(Sliver[] slivers, VerifiedBlobMetadata metadata, EncodingOptions options)
    {
        foreach ((Sliver sliver, SliverFault fault) in slivers.Zip(SliverVerifier.Check(slivers, metadata, options)))
        {
            if (fault != SliverFault.None)
                throw new InvalidSliverException(fault, sliver.Axis, sliver.Index, metadata.BlobId);
        }
    }

    private static int PairsIn(long bytes, VerifiedBlobMetadata metadata) =>
        (int)Math.Max(1, bytes / (metadata.SliverLength(Axis.Primary) + (long)metadata.SliverLength(Axis.Secondary)));
}
