using Walrus.Dashboard.Views;

namespace Walrus.Dashboard.Buckets.Files;

/// <summary>The number of files that an action affects. A question must not wait for a huge bucket, so a count may be partial.</summary>
/// <param name="Files">The current files.</param>
/// <param name="OldVersions">The versions that are not current, without delete markers.</param>
/// <param name="Aged">The current files that were written before a given time.</param>
internal sealed record FileCount(long Files, long OldVersions, long Aged, bool IsPartial)
{
    private const int MaxEntries = 20_000, MaxPages = 200;

    public static async Task<FileCount> OfAsync(IAsyncEnumerable<BucketEntry[]> pages, DateTimeOffset? agedBefore = null)
    {
        FileCount count = new(Files: 0, OldVersions: 0, Aged: 0, IsPartial: false);
        int entries = 0;
        await foreach ((int index, BucketEntry[] page) in pages.Index())
        {
            if (index == MaxPages || entries >= MaxEntries)
                return count with { IsPartial = true };
            entries += page.Length;
            ILookup<bool, BucketEntry> byLatest =
                page.Where(static entry => entry is { IsFolder: false, IsDeleteMarker: false }).ToLookup(static entry => entry.IsLatest);
            count = count with
            {
                Files = count.Files + byLatest[true].Count(),
                OldVersions = count.OldVersions + byLatest[false].Count(),
                Aged = count.Aged + byLatest[true].Count(entry => entry.Modified < agedBefore),
            };
        }

        return count;
    }

    /// <summary>Puts one of the numbers into words, such as "3 files" or "at least 20,000 files".</summary>
    public string Describe(long number, string noun) => $"{(IsPartial ? "at least " : "")}{Words.Count(number, noun)}";
}
