namespace Walrus.Core.Identifiers;

/// <summary>The encoding of a blob. The numeric values are the same on the ledger and in BCS.</summary>
public enum EncodingType : byte
{
    /// <summary>
    /// RedStuff with Reed-Solomon codes, the default encoding. Type 0, which used RaptorQ, is obsolete and is rejected.
    /// </summary>
    RS2 = 1,

    /// <summary>
    /// A Reed-Solomon code with one dimension, which stores about 1.5 bytes for each byte. Every shard must confirm such a blob, and it
    /// survives the loss of fewer than a third of the shards. Other implementations of Walrus do not support it.
    /// </summary>
    Compact = 64,

    /// <summary>
    /// The code of <see cref="Compact"/> with more redundancy. It stores about 2.1 bytes for each byte, and survives the loss of half of
    /// the shards. About four fifths of the shards must confirm such a blob. Other implementations of Walrus do not support it.
    /// </summary>
    Balanced = 65,
}
