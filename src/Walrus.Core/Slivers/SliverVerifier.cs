using Walrus.Core.Compact;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;

namespace Walrus.Core.Slivers;

/// <summary>Checks slivers against the metadata of their blob.</summary>
internal static class SliverVerifier
{
    /// <summary>Verifies that a sliver belongs to the blob, and throws if it does not.</summary>
    /// <exception cref="InvalidSliverException">The sliver does not match the metadata. The exception gives the reason.</exception>
    public static void Verify(Sliver sliver, VerifiedBlobMetadata metadata)
    {
        SliverFault fault = Check([sliver], metadata)[0];
        if (fault != SliverFault.None)
            throw new InvalidSliverException(fault, sliver.Axis, sliver.Index, metadata.BlobId);
    }

    /// <summary>
    /// Checks several slivers of either axis, and returns the fault of each, if any. Checking short slivers together is much faster than
    /// checking them one at a time.
    /// </summary>
    public static SliverFault[] Check(IReadOnlyList<Sliver> slivers, VerifiedBlobMetadata metadata, EncodingOptions? options = null)
    {
        SliverFault[] faults = new SliverFault[slivers.Count];
        for (int i = 0; i < faults.Length; i++)
            faults[i] = CheckShape(slivers[i], metadata);
        foreach (Axis axis in metadata.Axes)
            CheckRoots(axis, slivers, faults, metadata, options ?? EncodingOptions.Default);
        return faults;
    }

    /// <summary>Checks a sliver's index, length and symbol size, but not its contents.</summary>
    internal static SliverFault CheckShape(Sliver sliver, VerifiedBlobMetadata metadata)
    {
        if (sliver.Index.Value >= metadata.Parameters.Shards)
            return SliverFault.IndexOutOfRange;
        if (sliver.Data.IsEmpty || sliver.Data.Length != metadata.SliverLength(sliver.Axis))
            return SliverFault.WrongLength;
        return sliver.SymbolSize == metadata.SymbolSize ? SliverFault.None : SliverFault.WrongSymbolSize;
    }

    private static void CheckRoots(
        Axis axis, IReadOnlyList<Sliver> slivers, SliverFault[] faults, VerifiedBlobMetadata metadata, EncodingOptions options)
    {
        List<Sliver> distinct = [];
        List<(int Sliver, int Root)> checks = [];
        for (int i = 0; i < slivers.Count; i++)
        {
            if (slivers[i].Axis != axis || faults[i] != SliverFault.None)
                continue;
            // Consecutive slivers with identical data have the same root, so compute it only once. A small blob has many slivers that
            // contain only padding.
            if (distinct.Count == 0 || !slivers[i].Data.Span.SequenceEqual(distinct[^1].Data.Span))
                distinct.Add(slivers[i]);
            checks.Add((i, distinct.Count - 1));
        }

        Bytes32[] roots = metadata.HasColumns
            ? CompactColumns.RootsOf(metadata.Geometry, distinct, options)
            : SliverRoots.Compute(metadata.Parameters, axis, metadata.SymbolSize, distinct.Count, new SliverLines([.. distinct]), options);
        foreach ((int sliver, int root) in checks)
        {
            SliverIndex index = slivers[sliver].Index;
            Bytes32 expected = metadata.HasColumns ? metadata.Metadata.ColumnRoots[index.Value] : metadata.RootOf(index, axis);
            if (roots[root] != expected)
                faults[sliver] = SliverFault.RootMismatch;
        }
    }
}
