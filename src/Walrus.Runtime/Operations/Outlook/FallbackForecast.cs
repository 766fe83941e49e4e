using Walrus.Client.Json;
using Walrus.Core.Identifiers;

namespace Walrus.Runtime.Operations.Outlook;

/// <summary>
/// Adjusts the disk space forecast while nodes are down. Uploads then fall back to full blobs, and the extra usage would take hours to
/// appear in the usage history.
/// </summary>
internal sealed class FallbackForecast
{
    // The approximate bytes on disk for each byte.
    private const double FullCost = 4.5, BalancedCost = 2.1, CompactCost = 1.5;

    // The last daily use of each series that was measured while all nodes were up.
    private readonly Dictionary<string, double> _usualRates = [];

    /// <summary>The encodings for which too few nodes accept uploads.</summary>
    public EncodingType[] FallingBack { get; set; } = [];

    /// <summary>Returns the expected daily use, assuming that new data has the same mix of encodings as the stored data.</summary>
    public double Correct(string series, double measured, EncodingsBody stored)
    {
        double usual = Weigh(stored, []), now = Weigh(stored, FallingBack);
        if (now <= usual)
            return _usualRates[series] = measured;

        // The measured rate gradually includes the full blobs, so only the earlier rate is scaled.
        _usualRates.TryAdd(series, measured);
        return Math.Max(measured, now / usual * _usualRates[series]);
    }

    private static double Weigh(EncodingsBody stored, EncodingType[] asFull) => stored.Full.Bytes.Value * FullCost
        + (stored.Balanced?.Bytes.Value ?? 0) * (asFull.Contains(EncodingType.Balanced) ? FullCost : BalancedCost)
        + stored.Compact.Bytes.Value * (asFull.Contains(EncodingType.Compact) ? FullCost : CompactCost);
}
