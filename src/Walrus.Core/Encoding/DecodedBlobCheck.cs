using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Slivers;

namespace Walrus.Core.Encoding;

/// <summary>Runs the consistency checks of a decoded blob (data plane 10.3) on the blob's bytes, padded with zeros.</summary>
internal sealed class DecodedBlobCheck(VerifiedBlobMetadata metadata, IBlobSource blob, EncodingOptions options)
{
    /// <summary>Throws if the blob fails the check.</summary>
    /// <exception cref="InconsistentBlobException">The blob does not match its metadata.</exception>
    public void Require(ConsistencyCheck check, IReadOnlyList<Sliver> inputs)
    {
        bool isConsistent = check switch
        {
            ConsistencyCheck.Skip => true,
            ConsistencyCheck.Default => IsPaddingZero(inputs) && RowsMatch(inputs),
            ConsistencyCheck.Strict => ComputeBlobId() == metadata.BlobId,
            _ => throw new ArgumentOutOfRangeException(nameof(check)),
        };
        if (!isConsistent)
            throw new InconsistentBlobException(metadata.BlobId);
    }

    private BlobId ComputeBlobId() =>
        new BlobEncoder(metadata.Parameters) { EncodingType = metadata.EncodingType }.ComputeMetadata(blob, options).BlobId;

    // Returns whether the systematic input slivers contain only zeros past the end of the blob. The decoded blob is padded with zeros, so
    // an input with other padding does not match it, even though that input passed verification.
    private bool IsPaddingZero(IReadOnlyList<Sliver> inputs)
    {
        foreach (Sliver sliver in inputs.Where(IsSystematicPrimary))
        {
            ReadOnlySpan<byte> data = sliver.Data.Span;
            long used = Math.Clamp(metadata.UnencodedLength - (long)sliver.Index.Value * data.Length, 0, data.Length);
            if (data[(int)used..].ContainsAnyExcept((byte)0))
                return false;
        }

        return true;
    }

    private bool RowsMatch(IReadOnlyList<Sliver> inputs)
    {
        HashSet<int> known = [.. inputs.Where(IsSystematicPrimary).Select(sliver => (int)sliver.Index.Value)];
        int[] rows = [.. Enumerable.Range(0, metadata.Parameters.PrimarySymbols).Where(row => !known.Contains(row))];
        RowLines lines = new(new BlobMatrix(metadata.Parameters, blob), rows);
        Bytes32[] roots = SliverRoots.Compute(metadata.Parameters, Axis.Primary, metadata.SymbolSize, rows.Length, lines, options);
        for (int i = 0; i < rows.Length; i++)
        {
            if (roots[i] != metadata.RootOf(new SliverIndex(rows[i]), Axis.Primary))
                return false;
        }

        return true;
    }

    private bool IsSystematicPrimary(Sliver sliver) =>
        sliver.Axis == Axis.Primary && sliver.Index.Value < metadata.Parameters.PrimarySymbols;

    /// <summary>Exposes the rows of the decoded blob as slivers.</summary>
    private sealed class RowLines(BlobMatrix matrix, int[] rows) : ISliverLines
    {
        public ReadOnlySpan<byte> Read(int line, Span<byte> scratch)
        {
            matrix.Read(rows[line], 0, 0, scratch);
            return scratch;
        }
    }
}
