using Walrus.Support.Vectors;

namespace Walrus.Network.Support.Cli.Support;

/// <summary>The test vectors that are small enough to encode quickly.</summary>
internal static class SmallVectors
{
    private const int MostShards = 31;
    private const int MostBytes = 110_000;

    public static IEnumerable<BlobCase> Full => VectorFile.Load<BlobFile>("blobs-full.json").Cases;

    public static IEnumerable<BlobCase> All =>
        Full.Concat(VectorFile.Load<BlobFile>("blobs.json").Cases.Where(blob => blob.NShards <= MostShards && blob.Size <= MostBytes));

    /// <summary>A small blob that is encoded for the shard count of the public networks.</summary>
    public static BlobCase OfPublicNetwork =>
        VectorFile.Load<BlobFile>("blobs.json").Cases.First(blob => blob.NShards == 1000 && blob.Size == 1000);

    /// <summary>Writes a test vector's bytes to a file.</summary>
    public static string Write(this TemporaryFolder folder, BlobCase blob) => folder.Write("blob.bin", blob.Generator.Bytes(blob.Size));
}
