namespace Walrus.Core.Identifiers;

/// <summary>The encoding of a blob. The numeric values are the same on the ledger and in BCS.</summary>
public enum EncodingType : byte
{
    /// <summary>
    /// RedStuff with Reed-Solomon codes, the only supported encoding. Type 0, which used RaptorQ, is obsolete and is rejected.
    /// </summary>
    RS2 = 1,
}
