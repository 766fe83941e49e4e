using Walrus.Core.Parameters;

namespace Walrus.Client.Text;

/// <summary>Finds the number of shards to recommend when content exceeds the limits of a network.</summary>
internal static class ShardAdvice
{
    private static readonly RedStuffParameters[] Usual = [new(100), new(301), new(1000)];

    /// <summary>Returns the smallest standard network size that fits a blob of this size, or null if none does.</summary>
    public static RedStuffParameters? ForBlob(long size) => Usual.FirstOrDefault(network => size <= network.MaxBlobSize);

    /// <summary>Returns the smallest standard network size that fits a quilt of this many files, or null if none does.</summary>
    public static RedStuffParameters? ForQuilt(int files) => Usual.FirstOrDefault(network => files < network.SecondarySymbols);
}
