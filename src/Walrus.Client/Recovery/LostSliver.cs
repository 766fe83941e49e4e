using Walrus.Client.Committees;
using Walrus.Client.Reading;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Recovery;

namespace Walrus.Client.Recovery;

/// <summary>A sliver to recover, with the symbols that are already available.</summary>
/// <param name="Metadata">The blob's metadata.</param>
/// <param name="Axis">The axis of the sliver.</param>
/// <param name="Index">The index of the sliver.</param>
/// <param name="Own">The symbols that the node already has. They must be valid, with proofs along the other axis.</param>
internal sealed record LostSliver(VerifiedBlobMetadata Metadata, Axis Axis, SliverIndex Index, IReadOnlyList<GeneralRecoverySymbol> Own)
{
    /// <summary>The number of symbols needed to recover the sliver.</summary>
    public int Needed => Metadata.Parameters.SymbolsPerSliver(Axis);

    /// <summary>The cell where this sliver crosses <paramref name="source"/>, a sliver of the other axis.</summary>
    public SymbolId CellWith(SliverIndex source) => Axis == Axis.Primary ? new SymbolId(Index, source) : new SymbolId(source, Index);

    /// <summary>
    /// Lists the sources of symbols in order of preference: current holders before the fallback committee, healthy nodes before suspect
    /// nodes, and systematic slivers before parity slivers. The node that lost the sliver is excluded.
    /// </summary>
    internal IEnumerable<SliverSource> Sources(CommitteeSnapshot committee, ObjectId self, Func<CommitteeMember, bool> isSuspect)
    {
        List<SliverSource> holders = [], others = [];
        for (int index = 0; index < Metadata.Parameters.Shards; index++)
        {
            SliverIndex source = new(index);
            SliverPairIndex pair = Metadata.Parameters.PairOf(source, Axis.Orthogonal());
            CommitteeMember holder = committee.HolderOf(pair, Metadata.BlobId);
            if (holder.NodeId != self)
                holders.Add(new SliverSource(source, holder));
            if (committee.Fallback?.HolderOf(pair, Metadata.BlobId) is { } other && other.NodeId != holder.NodeId && other.NodeId != self)
                others.Add(new SliverSource(source, other));
        }

        return holders.OrderBy(source => isSuspect(source.Node)).Concat(others.OrderBy(source => isSuspect(source.Node)));
    }
}
