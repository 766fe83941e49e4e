namespace Walrus.Support.Vectors;

/// <summary>The contents of decode.json.</summary>
internal sealed record DecodeFile(DecodeCase[] Cases);

/// <summary>A test case that decodes a blob from primary slivers.</summary>
internal sealed record DecodeCase(
    int NShards,
    int Size,
    string BlobId,
    int[] SliverIndices,
    string[] SliversBcsHex,
    Tampering? Tampered,
    string DecodedHex,
    string BlobIdOfDecoded,
    bool Consistent);

/// <summary>Identifies the sliver and the byte that were modified.</summary>
internal sealed record Tampering(int Position, int Byte, int Xor);
