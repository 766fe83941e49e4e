using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;

namespace Walrus.Core.Recovery;

/// <summary>Checks recovery symbols against the metadata of their blob.</summary>
internal static class SymbolVerifier
{
    /// <summary>
    /// Verifies that a symbol belongs to the blob and is part of the sliver to recover, and converts it for decoding. The symbol's proof
    /// may be against either axis.
    /// </summary>
    /// <exception cref="InvalidSymbolException">The symbol is not valid. The exception gives the reason.</exception>
    public static DecodingSymbol Verify(GeneralRecoverySymbol symbol, Axis axis, SliverIndex target, VerifiedBlobMetadata metadata)
    {
        RequireBelongs(symbol, metadata);
        if (symbol.IndexOn(axis) != target)
            throw new InvalidSymbolException(SymbolFault.OffTarget, symbol.Id);
        return new DecodingSymbol(symbol.IndexOn(axis.Orthogonal()), symbol.Symbol.Data);
    }

    /// <summary>Throws if a symbol does not belong to the blob. The symbol may be from any cell.</summary>
    internal static void RequireBelongs(GeneralRecoverySymbol symbol, VerifiedBlobMetadata metadata)
    {
        if (FindFault(symbol, metadata) is { } fault)
            throw new InvalidSymbolException(fault, symbol.Id);
    }

    /// <summary>Returns the reason why a symbol does not belong to the blob, or null if it does. The symbol may be from any cell.</summary>
    internal static SymbolFault? FindFault(GeneralRecoverySymbol symbol, VerifiedBlobMetadata metadata)
    {
        int shards = metadata.Parameters.Shards;
        if (symbol.SourceIndex.Value >= shards || symbol.TargetIndex.Value >= shards)
            return SymbolFault.IndexOutOfRange;
        if (symbol.Symbol.Data.Length != metadata.SymbolSize)
            return SymbolFault.WrongLength;
        if (metadata.HasColumns)
            return SymbolFault.InvalidProof;
        Bytes32 root = metadata.RootOf(symbol.SourceIndex, symbol.SourceAxis);
        return symbol.Proof.Verify(root, symbol.Symbol.Data.Span, symbol.TargetIndex.Value, shards) ? null : SymbolFault.InvalidProof;
    }
}

/// <summary>Thrown when a recovery symbol does not belong to its blob or to the sliver to recover.</summary>
internal sealed class InvalidSymbolException : ProtocolException
{
    /// <summary>Creates the exception with the symbol and the reason.</summary>
    public InvalidSymbolException(SymbolFault fault, SymbolId symbol)
        : base($"Symbol {symbol} is invalid: {Explain(fault)}.") => Fault = fault;

    /// <summary>The reason.</summary>
    public SymbolFault Fault { get; }

    private static string Explain(SymbolFault fault) => fault switch
    {
        SymbolFault.IndexOutOfRange => "there are not that many shards",
        SymbolFault.WrongLength => "its length is wrong",
        SymbolFault.OffTarget => "it does not lie on the sliver to recover",
        SymbolFault.InvalidProof => "its proof does not lead to the root of its sliver",
        _ => throw new ArgumentOutOfRangeException(nameof(fault)),
    };
}
