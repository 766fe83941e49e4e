namespace Walrus.Grains.Outlook;

/// <summary>
/// Adjusts the disk space forecast while a node is down. Uploads then fall back from compact to full blobs, and the extra usage would take
/// hours to appear in the usage history.
/// </summary>
internal sealed class FallbackForecast
{
    // A full blob takes this many times the space of a compact one.
    private const double FullCost = 3;

    // The last daily use of each series that was measured while all nodes were up.
    private readonly Dictionary<string, double> _usualRates = [];

    public bool IsFallingBack { get; set; }

    /// <summary>Returns the expected daily use, assuming that new data has the same mix of encodings as the stored data.</summary>
    public double Correct(string series, double measured, ulong fullBytes, ulong compactBytes)
    {
        if (!IsFallingBack || compactBytes == 0)
            return _usualRates[series] = measured;

        // The measured rate gradually includes the full blobs, so only the earlier rate is scaled.
        _usualRates.TryAdd(series, measured);
        double growth = FullCost * (fullBytes + compactBytes) / (FullCost * fullBytes + compactBytes);
        return Math.Max(measured, growth * _usualRates[series]);
    }
}
