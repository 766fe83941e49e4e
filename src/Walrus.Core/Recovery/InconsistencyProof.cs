using System.Collections.Immutable;
using System.Runtime.InteropServices;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Slivers;

namespace Walrus.Core.Recovery;

/// <summary>
/// Proves that a blob was encoded incorrectly. It consists of verified symbols that decode to a sliver that does not match the metadata.
/// The untagged wire format omits the axis, which must be known from the context. The tagged format includes it.
/// </summary>
internal sealed class InconsistencyProof
{
    /// <summary>Creates a proof from its parts.</summary>
    /// <param name="axis">The axis of the inconsistent sliver.</param>
    /// <param name="target">The index of the inconsistent sliver.</param>
    /// <param name="symbols">Symbols of that sliver, with proofs against slivers of the other axis.</param>
    public InconsistencyProof(Axis axis, SliverIndex target, ImmutableArray<RecoverySymbol> symbols)
    {
        if (symbols.IsDefault)
            throw new ArgumentException("The symbols are not given.", nameof(symbols));
        Axis = axis;
        Target = target;
        Symbols = symbols;
    }

    /// <summary>The axis of the inconsistent sliver.</summary>
    public Axis Axis { get; }

    /// <summary>The index of the inconsistent sliver.</summary>
    public SliverIndex Target { get; }

    /// <summary>Symbols of the inconsistent sliver, with proofs against slivers of the other axis.</summary>
    public ImmutableArray<RecoverySymbol> Symbols { get; }

    /// <summary>Verifies the proof, and throws if it is not valid.</summary>
    /// <exception cref="InvalidInconsistencyProofException">The sliver matches the metadata, or the proof is malformed.</exception>
    /// <exception cref="InvalidSymbolException">A symbol does not belong to the blob.</exception>
    public void Verify(VerifiedBlobMetadata metadata)
    {
        if (metadata.HasColumns)
            throw new InvalidInconsistencyProofException(
                $"Blob {metadata.BlobId} is {metadata.EncodingType.ToName()}, and this proof applies only to RS2.");
        int required = metadata.Parameters.SymbolsPerSliver(Axis);
        if (Target.Value >= metadata.Parameters.Shards)
            throw new InvalidInconsistencyProofException($"There is no {Axis} sliver {Target}.");
        if (Symbols.Length != required)
            throw new InvalidInconsistencyProofException($"The proof has {Symbols.Length} symbols; it takes exactly {required}.");
        if (Symbols.DistinctBy(symbol => symbol.Symbol.Index).Count() != required)
            throw new InvalidInconsistencyProofException("Two symbols of the proof come from the same sliver.");
        foreach (RecoverySymbol symbol in Symbols)
            SymbolVerifier.RequireBelongs(new GeneralRecoverySymbol(Axis, symbol.Symbol, Target, symbol.Proof), metadata);
        Sliver sliver = SliverRecovery.Decode(
            Symbols.Select(symbol => symbol.Symbol), Axis, Target, metadata.SymbolSize, metadata.Parameters);
        if (SliverVerifier.Check([sliver], metadata)[0] != SliverFault.RootMismatch)
            throw new InvalidInconsistencyProofException($"The symbols decode to the {Axis} sliver that the metadata says.");
    }

    /// <summary>Appends the untagged form.</summary>
    public void Write(BcsWriter writer)
    {
        writer.U16(Target.Value);
        writer.Vector(Symbols);
    }

    /// <summary>Appends the axis and the untagged form.</summary>
    public void WriteTagged(BcsWriter writer)
    {
        AxisFormat.Write(writer, Axis);
        Write(writer);
    }

    /// <summary>Serializes the proof in the untagged form.</summary>
    public byte[] ToBytes()
    {
        BcsWriter writer = new();
        Write(writer);
        return writer.ToArray();
    }

    /// <summary>Reads the untagged form.</summary>
    /// <exception cref="BcsException">The bytes are not canonical.</exception>
    public static InconsistencyProof Read(ref BcsReader reader, Axis axis)
    {
        SliverIndex target = new(reader.U16());
        return new InconsistencyProof(axis, target, ImmutableCollectionsMarshal.AsImmutableArray(reader.Vector<RecoverySymbol>()));
    }

    /// <summary>Reads the tagged form.</summary>
    /// <exception cref="BcsException">The bytes are not canonical, or the axis is unknown.</exception>
    public static InconsistencyProof ReadTagged(ref BcsReader reader)
    {
        Axis axis = AxisFormat.Read(ref reader);
        return Read(ref reader, axis);
    }

    /// <summary>Parses a proof in the untagged form. The proof must occupy all of <paramref name="bytes"/>.</summary>
    /// <exception cref="BcsException">The input is truncated, is not canonical, or has trailing bytes.</exception>
    public static InconsistencyProof FromBytes(ReadOnlySpan<byte> bytes, Axis axis)
    {
        BcsReader reader = new(bytes);
        InconsistencyProof proof = Read(ref reader, axis);
        reader.End();
        return proof;
    }
}

/// <summary>Thrown when an inconsistency proof is not valid.</summary>
internal sealed class InvalidInconsistencyProofException : ProtocolException
{
    /// <summary>Creates the exception with a message.</summary>
    public InvalidInconsistencyProofException(string message) : base(message) { }
}
