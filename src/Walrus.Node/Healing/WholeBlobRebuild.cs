using Walrus.Client.Buffers;
using Walrus.Client.Committees;
using Walrus.Client.Reading;
using Walrus.Client.Work;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Slivers;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Spooling;

namespace Walrus.Node.Healing;

/// <summary>
/// Rebuilds lost slivers from the whole blob: reads it from the other nodes, encodes the lost pairs again, and verifies them. That is
/// cheaper than symbols when many slivers of one blob are lost.
/// </summary>
internal sealed class WholeBlobRebuild(BlobReader reader, BoundedWork work, ReadingCommittees reading, string spoolFolder)
{
    private static readonly long GroupBytes = RepairBudget.MaxBytes / 4;

    /// <summary>The size above which a blob is rebuilt in temporary files instead of in memory.</summary>
    internal int MaxBlobInMemory { get; init; } = (int)(RepairBudget.MaxBytes / 4);

    /// <summary>Rebuilds and stores the sliver pairs of the given shards.</summary>
    /// <exception cref="BlobUnavailableException">Too few other nodes respond.</exception>
    /// <exception cref="InconsistentBlobException">The blob was written incorrectly.</exception>
    /// <exception cref="InvalidSliverException">The blob was written incorrectly, which only this node's slivers reveal.</exception>
    public Task RebuildAsync(
        LocalNode node, VerifiedBlobMetadata metadata, IReadOnlyList<ShardIndex> lacking, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(node);
        ArgumentNullException.ThrowIfNull(metadata);
        return RebuildAsync(node, metadata, lacking, work, cancellation);
    }

    /// <summary>Returns the memory needed for the slivers that are read, the blob, and one group of encoded pairs.</summary>
    internal long MemoryOf(VerifiedBlobMetadata metadata, int shards) =>
        Math.Min(BlobRebuild.MemoryOf(metadata), 2L * MaxBlobInMemory)
        + RepairedSlivers.BytesPerPair(metadata) * Math.Min(shards, RepairedSlivers.PairsIn(GroupBytes, metadata));

    internal async Task RebuildAsync(
        LocalNode node, VerifiedBlobMetadata metadata, IReadOnlyList<ShardIndex> lacking, BoundedWork pool,
        CancellationToken cancellationToken)
    {
        CommitteeSnapshot committee = reading.For(metadata.BlobId);
        ObjectId? self = committee.Members.FirstOrDefault(member => member.Name == node.Name)?.NodeId;
        bool fitsInMemory = metadata.UnencodedLength <= MaxBlobInMemory;
        try
        {
            // The re-encoded slivers are verified, so the fetched slivers do not have to be.
            await using BlobRead read = reader.CreateUnverified(metadata, committee, self, pool);
            read.MayRebuild = fitsInMemory;
            await (fitsInMemory ? read.StartWholeAsync(cancellationToken) : read.StartAsync(cancellationToken));
            await EncodeReadAsync(read);
        }
        catch (Exception ex) when (fitsInMemory && ex is InvalidSliverException or InconsistentBlobException)
        {
            // Either a node sent wrong data, or the blob is inconsistent. A verified read distinguishes the two cases.
            await using BlobRead read = await reader.OpenAsync(metadata, committee, null, ConsistencyCheck.Default, cancellationToken);
            await EncodeReadAsync(read);
        }
        catch (Exception ex) when (!fitsInMemory && ex is InvalidSliverException or MemoryBudgetException)
        {
            // Either a node sent wrong data, or too many slivers are missing to stream the blob. Decode from verified slivers instead.
            SliverFetcher fetcher = reader.CreateFetcher(metadata, committee, self, pool);
            await using SpooledDecode blob = new(metadata, fetcher, spoolFolder, stripeBytes: MaxBlobInMemory / 2);
            await blob.RunAsync(pool, cancellationToken);
            await EncodeAsync(blob);
        }

        async Task EncodeReadAsync(BlobRead read)
        {
            await using BlobSpool spool = new(spoolFolder, fitsInMemory ? MaxBlobInMemory : 0);
            await EncodeAsync((IBlobSource?)read.Rebuilt ?? await FillAsync(spool, read, cancellationToken));
        }

        async Task EncodeAsync(IBlobSource blob)
        {
            foreach (ShardIndex[] group in lacking.Chunk(RepairedSlivers.PairsIn(GroupBytes, metadata)))
            {
                using RepairedSlivers slivers = new(metadata, group);
                await pool.RunAsync(() => Encode(blob, metadata, slivers, pool.AvailableThreads, cancellationToken), cancellationToken);
                await slivers.StoreAsync(node.Store, slivers.SlotsOf(group), cancellationToken);
            }
        }
    }

    private static async Task<BlobSpool> FillAsync(BlobSpool spool, BlobRead read, CancellationToken cancellationToken)
    {
        await using SpoolStream writing = new(spool);
        await read.CopyToAsync(writing, cancellationToken);
        return spool;
    }

    private static void Encode(
        IBlobSource blob, VerifiedBlobMetadata metadata, RepairedSlivers slivers, int threads, CancellationToken cancellationToken)
    {
        EncodingOptions options = new() { MaxDegreeOfParallelism = threads, CancellationToken = cancellationToken };
        new BlobEncoder(metadata.Parameters).EncodeSlivers(blob, slivers.Pairs, slivers.Memory, options);
        Sliver[] encoded = [.. from axis in Enum.GetValues<Axis>() from pair in slivers.Pairs select slivers.Read(new(pair, axis))];
        RequireValid(encoded, metadata, options);
    }

    private static void RequireValid(Sliver[] slivers, VerifiedBlobMetadata metadata, EncodingOptions options)
    {
        foreach ((Sliver sliver, SliverFault fault) in slivers.Zip(SliverVerifier.Check(slivers, metadata, options)))
        {
            if (fault != SliverFault.None)
                throw new InvalidSliverException(fault, sliver.Axis, sliver.Index, metadata.BlobId);
        }
    }
}
