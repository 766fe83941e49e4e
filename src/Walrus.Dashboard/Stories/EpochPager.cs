using Walrus.Client.Json;

namespace Walrus.Dashboard.Stories;

/// <summary>One page of past epochs.</summary>
/// <param name="Epochs">The epochs, newest first.</param>
/// <param name="Newest">The epoch at which the page begins.</param>
/// <param name="Current">The epoch that is running.</param>
/// <param name="ShowsAll">Whether the viewer has asked for the uneventful nodes of a large committee.</param>
internal sealed record EpochPager(EpochReportBody[] Epochs, uint Newest, uint Current, bool ShowsAll)
{
    /// <summary>The number of epochs on a page, and the number of those that fit on a narrow screen.</summary>
    public const int Wide = 30, Narrow = 7;

    public bool ReachesPresent => Newest + 1 >= Current;

    /// <summary>Returns the class of the columns and rows that a narrow screen hides.</summary>
    public string? ClassOf(uint epoch) => epoch + Narrow <= Newest ? "far" : null;

    /// <summary>Returns the link to the page before one of this size, or null if there are no older epochs.</summary>
    public string? LinkToOlder(int size) => Epochs.Length >= size && Newest > size ? LinkTo(Newest - (uint)size, ShowsAll) : null;

    public string? LinkToNewer(int size) => ReachesPresent ? null : LinkTo(Newest + (uint)size, ShowsAll);

    public string LinkTo(uint newest, bool showsAll)
    {
        string?[] query = [newest + 1 < Current ? $"until={newest}" : null, showsAll ? "nodes=all" : null];
        return $"epochs?{string.Join('&', query.OfType<string>())}".TrimEnd('?');
    }
}
