using Walrus.Client.S3;
using Walrus.Dashboard.Views;

namespace Walrus.Dashboard.Buckets;

/// <summary>Describes the encodings of buckets.</summary>
internal static class EncodingWords
{
    public const string Full = "full", Compact = "compact";

    public static string Other(string encoding) => encoding == Compact ? Full : Compact;

    public static string Describe(string encoding) => encoding == Compact
        ? "Compact: files take about 1.5 times their size, and survive the loss of three nodes in ten."
        : "Full: files take about 4.5 times their size, and survive the loss of six nodes in ten.";

    public static string DescribeRemainder(S3SpaceBody space) => $"{Words.Bytes((ulong)space.ConvertingBytes)} left to convert";
}
