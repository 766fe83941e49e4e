namespace Walrus.Support.Vectors;

/// <summary>The contents of params.json.</summary>
internal sealed record ParameterFile(ParameterCase[] Cases, ParameterError[] Errors);

/// <summary>The parameters derived from one shard count.</summary>
internal sealed record ParameterCase(
    int NShards,
    int F,
    int PrimarySymbols,
    int SecondarySymbols,
    long MaxBlobSize,
    int QuorumWeight,
    int OneCorrectWeight,
    int MetadataLength,
    SizeCase[] Sizes);

/// <summary>The lengths derived from one blob size.</summary>
internal sealed record SizeCase(
    long Size, int SymbolSize, int PrimarySliverLength, int SecondarySliverLength, long EncodedLength, long StorageUnits);

/// <summary>A blob size that must be rejected.</summary>
internal sealed record ParameterError(int NShards, long Size, string Error);
