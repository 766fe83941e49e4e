namespace Walrus.Core.Recovery;

/// <summary>The reason why a recovery symbol was rejected.</summary>
internal enum SymbolFault
{
    /// <summary>A sliver index is greater than or equal to the number of shards.</summary>
    IndexOutOfRange,

    /// <summary>The symbol's length differs from the blob's symbol size.</summary>
    WrongLength,

    /// <summary>The cell is not part of the sliver to recover.</summary>
    OffTarget,

    /// <summary>The Merkle proof does not match the root of the source sliver.</summary>
    InvalidProof,
}
