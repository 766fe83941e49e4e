namespace Walrus.Core.Slivers;

/// <summary>The reason why a sliver was rejected.</summary>
internal enum SliverFault
{
    /// <summary>The sliver is valid.</summary>
    None,

    /// <summary>The sliver index is greater than or equal to the number of shards.</summary>
    IndexOutOfRange,

    /// <summary>The length of the data differs from the blob's sliver length.</summary>
    WrongLength,

    /// <summary>The symbol size differs from the blob's symbol size.</summary>
    WrongSymbolSize,

    /// <summary>The Merkle root of the expanded sliver does not match the metadata.</summary>
    RootMismatch,
}
