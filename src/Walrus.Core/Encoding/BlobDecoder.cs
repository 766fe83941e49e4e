using Walrus.Core.Compact;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Slivers;

namespace Walrus.Core.Encoding;

/// <summary>
/// Reconstructs a blob from verified slivers of one axis: any k1 primary slivers or any k2 secondary slivers. A column blob needs any
/// k2 columns, and its rows are always verified, because their hashes define its content. This type is thread-safe.
/// </summary>
internal sealed class BlobDecoder(VerifiedBlobMetadata metadata)
{
    /// <summary>
    /// Decodes the blob. Duplicate and surplus slivers are ignored. Systematic slivers are preferred, because they need no decoding. If
    /// this method throws, the contents of <paramref name="target"/> must not be used.
    /// </summary>
    /// <param name="slivers">Slivers of one axis that <see cref="SliverVerifier"/> accepted.</param>
    /// <param name="target">Receives the blob. Its length must equal the blob's length.</param>
    /// <param name="check">The consistency check to apply to the result.</param>
    /// <param name="options">The parallelism, progress and cancellation options.</param>
    /// <exception cref="ArgumentException">The slivers mix both axes, or the target's length differs from the blob's.</exception>
    /// <exception cref="InvalidSliverException">A sliver does not have the shape of this blob's slivers.</exception>
    /// <exception cref="NotEnoughSliversException">There are too few distinct slivers.</exception>
    /// <exception cref="InconsistentBlobException">The blob was not encoded correctly.</exception>
    public void Decode(IReadOnlyCollection<Sliver> slivers, IBlobTarget target, ConsistencyCheck check, EncodingOptions? options = null)
    {
        options ??= EncodingOptions.Default;
        if (target.Length != metadata.UnencodedLength)
            throw new ArgumentException($"The blob has {metadata.UnencodedLength} bytes, the target {target.Length}.", nameof(target));
        Sliver[] chosen = Choose(slivers);
        if (metadata.HasColumns)
        {
            CompactRows.DecodeBlob(metadata, chosen, target, options);
            if (check == ConsistencyCheck.Strict)
                new DecodedBlobCheck(metadata, target, options).Require(check, chosen);
            return;
        }

        BlobMatrixTarget matrix = new(metadata.Parameters, target);
        if (chosen[0].Axis == Axis.Primary)
            PrimaryDecoding.Run(matrix, chosen, options);
        else
            SecondaryDecoding.Run(matrix, chosen, options);
        new DecodedBlobCheck(metadata, target, options).Require(check, chosen);
    }

    /// <summary>Decodes the blob into a new array.</summary>
    /// <inheritdoc cref="Decode(IReadOnlyCollection{Sliver}, IBlobTarget, ConsistencyCheck, EncodingOptions?)"/>
    /// <exception cref="OverflowException">The blob is too large for an array.</exception>
    public byte[] Decode(IReadOnlyCollection<Sliver> slivers, ConsistencyCheck check, EncodingOptions? options = null)
    {
        byte[] blob = new byte[checked((int)metadata.UnencodedLength)];
        Decode(slivers, new MemoryBlobTarget(blob), check, options);
        return blob;
    }

    private Sliver[] Choose(IReadOnlyCollection<Sliver> slivers)
    {
        foreach (Sliver sliver in slivers)
        {
            SliverFault fault = SliverVerifier.CheckShape(sliver, metadata);
            if (fault != SliverFault.None)
                throw new InvalidSliverException(fault, sliver.Axis, sliver.Index, metadata.BlobId);
            if (sliver.Axis != slivers.First().Axis)
                throw new ArgumentException("The slivers are of both axes.", nameof(slivers));
        }

        Axis axis = slivers.Count == 0 ? Axis.Primary : slivers.First().Axis;
        int required = metadata.HasColumns ? metadata.Geometry.SourceColumns : metadata.Parameters.SymbolsPerSliver(axis.Orthogonal());
        Sliver[] distinct = [.. slivers.DistinctBy(sliver => sliver.Index).OrderBy(sliver => sliver.Index).Take(required)];
        return distinct.Length == required ? distinct : throw new NotEnoughSliversException(distinct.Length, required);
    }
}

/// <summary>Thrown when there are too few distinct slivers to decode a blob.</summary>
internal sealed class NotEnoughSliversException : ProtocolException
{
    /// <summary>Creates the exception from the numbers of available and required slivers.</summary>
    public NotEnoughSliversException(int available, int required)
        : base($"Decoding takes {required} distinct slivers of one axis; there are {available}.")
    {
        Available = available;
        Required = required;
    }

    /// <summary>The number of distinct slivers that were available.</summary>
    public int Available { get; }

    /// <summary>The number of distinct slivers that decoding requires.</summary>
    public int Required { get; }
}
