namespace Walrus.Core.Metadata;

/// <summary>The reason why metadata was rejected.</summary>
internal enum MetadataFault
{
    /// <summary>The number of sliver pairs is not the number of shards.</summary>
    WrongPairCount,

    /// <summary>The unencoded length exceeds the maximum blob size for this number of shards.</summary>
    BlobTooLarge,

    /// <summary>The metadata belongs to another blob id.</summary>
    BlobIdMismatch,

    /// <summary>The number of row hashes does not match the length of a compact blob.</summary>
    WrongRowCount,
}
