using System.Buffers;
using System.Collections.Concurrent;
using Walrus.Client.Committees;
using Walrus.Client.Recovery;
using Walrus.Client.Work;
using Walrus.Client.Writing;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Recovery;
using Walrus.Core.Slivers;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Slivers;

namespace Walrus.Node.Healing;

/// <summary>
/// Recovers the lost slivers of a blob from symbols. Secondary slivers are recovered first, because they need half as many symbols, and
/// each then provides one symbol of every primary sliver.
/// </summary>
internal sealed class SymbolRecovery(SliverRecoverer recoverer, CommitteeDirectory committees, BoundedWork work)
{
    private const int ConcurrentSlivers = 4;

    /// <summary>Recovers and stores the given slivers.</summary>
    /// <exception cref="Walrus.Client.Reading.BlobUnavailableException">Too few other nodes provide symbols.</exception>
    /// <exception cref="InconsistentSliverException">The blob was written incorrectly; the exception has the proof.</exception>
    public async Task RecoverAsync(
        LocalNode node, VerifiedBlobMetadata metadata, IReadOnlyList<SliverKey> lost,
        CommitteeSnapshot committee, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(node);
        ArgumentNullException.ThrowIfNull(metadata);
        ArgumentNullException.ThrowIfNull(committee);
        ObjectId self = committees.Find(node.Name)?.NodeId ?? default;
        foreach (Axis axis in new[] { Axis.Secondary, Axis.Primary })
        {
            SliverKey[] keys = [.. lost.Where(key => key.Axis == axis)];
            if (keys.Length == 0)
                continue;
            OwnSymbols own = await OwnSymbols.OfAsync(node.Store, metadata, axis, work, cancellation);
            ParallelOptions options = new() { MaxDegreeOfParallelism = ConcurrentSlivers, CancellationToken = cancellation };
            foreach (SliverKey[] bundle in keys.Chunk(RepairedSlivers.PairsPerBundle(metadata)))
            {
                using RepairedSlivers slivers = new(metadata, bundle.Select(static key => key.Shard));
                ConcurrentQueue<SliverSlot> recovered = [];
                await Parallel.ForEachAsync(slivers.Pairs, options, async (pair, token) =>
                {
                    SliverIndex index = metadata.Parameters.SliverOf(pair, axis);
                    LostSliver sliver = new(metadata, axis, index, own.Of(index));
                    recovered.Enqueue(slivers.Add(await recoverer.RecoverAsync(sliver, committee, self, token)));
                });
                await slivers.StoreAsync(node.Store, recovered, cancellation);
            }
        }
    }

    /// <summary>
    /// Returns the cost of a recovery in the <see cref="RepairBudget"/>. The cost exceeds the memory used, in order to avoid overloading
    /// the other nodes. Each of them serves 64 requests at a time, and its cache of expanded slivers is a quarter of that budget.
    /// </summary>
    internal static long CostOf(VerifiedBlobMetadata metadata, int shards)
    {
        long expansions = 4 * shards * OwnSymbols.BytesPerExpansion(metadata);
        long requests = Math.Min(shards, ConcurrentSlivers) * RepairBudget.MaxBytes / 64;
        return Math.Min(Math.Max(expansions, requests), RepairBudget.MaxBytes / 2);
    }
}

/// <summary>
/// Symbols for lost slivers of one axis, computed from the node's own slivers of the other axis instead of being fetched.
/// </summary>
internal sealed class OwnSymbols
{
    private static readonly long ExpansionBytes = RepairBudget.MaxBytes / 4;

    private readonly IReadOnlyList<SliverExpansion> _sources;

    private OwnSymbols(IReadOnlyList<SliverExpansion> sources) => _sources = sources;

    public static long BytesPerExpansion(VerifiedBlobMetadata metadata) =>
        (long)metadata.Parameters.Shards * (metadata.SymbolSize + 2 * Bytes32.Length);

    /// <summary>Expands the locally held slivers, up to the memory limit.</summary>
    public static async Task<OwnSymbols> OfAsync(
        ISliverStore store, VerifiedBlobMetadata metadata, Axis lostAxis, BoundedWork work, CancellationToken cancellationToken)
    {
        int maxSources = (int)Math.Min(metadata.Parameters.SymbolsPerSliver(lostAxis), ExpansionBytes / BytesPerExpansion(metadata));
        List<SliverExpansion> sources = [];
        foreach (SliverKey key in store.ListSlivers(metadata.BlobId).Where(key => key.Axis == lostAxis.Orthogonal()).Take(maxSources))
        {
            if (await ExpandAsync(store, key, metadata, work, cancellationToken) is { } expansion)
                sources.Add(expansion);
        }

        return new OwnSymbols(sources);
    }

    /// <summary>Returns the symbols for one lost sliver.</summary>
    public IReadOnlyList<GeneralRecoverySymbol> Of(SliverIndex lost) => [.. _sources.Select(source => source.RecoverySymbol(lost))];

    private static async Task<SliverExpansion?> ExpandAsync(
        ISliverStore store, SliverKey key, VerifiedBlobMetadata metadata, BoundedWork work, CancellationToken cancellationToken)
    {
        try
        {
            using IMemoryOwner<byte>? bytes = await store.ReadSliverAsync(key, cancellationToken);
            if (bytes is null)
                return null;
            Sliver sliver = Sliver.FromBytes(bytes.Memory, key.Axis);
            SliverExpansion expansion = await work.RunAsync(() => new SliverExpansion(sliver, metadata.Parameters), cancellationToken);
            return expansion.Root == metadata.RootOf(sliver.Index, key.Axis) ? expansion : null;
        }
        catch (SliverCorruptedException)
        {
            // The store has dropped the corrupted sliver, and the rebuilder recovers it in its next round.
            return null;
        }
    }
}
