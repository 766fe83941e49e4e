using Walrus.Client.Text;
using Walrus.Dashboard.Views;

namespace Walrus.Dashboard.Buckets.Files;

internal enum FolderColumn { Name, Size, Modified }

/// <summary>
/// The entries of a folder. S3 lists only in name order, so the dashboard reads several pages and then sorts and filters the entries
/// itself. If the folder has more entries, <c>Next</c> is the key after which the listing continues.
/// </summary>
internal sealed record FolderListing(string Prefix, BucketEntry[] Entries, string? Next)
{
    private const int MaxPages = 5;

    /// <summary>Lists the names that start with <paramref name="start"/> and follow the key <paramref name="after"/>.</summary>
    public static async Task<FolderListing> ReadAsync(
        BucketClient bucket, string prefix, string start, string? after, bool hasDeleted, CancellationToken cancellationToken)
    {
        List<BucketEntry> entries = [];
        for (int pages = 0; pages == 0 || (after is not null && pages < MaxPages); pages++)
        {
            // Each page starts after the previous key. This skips only that key's older versions, because S3 lists the latest version
            // first.
            BucketPage page = await bucket.ListAsync(
                prefix + start, hasFolders: true, hasDeleted, after is null ? null : new BucketEntry(after), cancellationToken);
            entries.AddRange(page.Entries.Where(entry => entry.IsLatest && entry.Key != prefix));
            after = page.Next?.Key;
        }

        return new FolderListing(prefix, [.. entries], after);
    }

    public string NameOf(BucketEntry entry) => entry.Key[Prefix.Length..];

    /// <summary>Returns a name that can be seen and clicked, even if another tool has stored one of only spaces.</summary>
    public string ShowName(BucketEntry entry) =>
        string.IsNullOrWhiteSpace(NameOf(entry).TrimEnd('/')) ? $"(no name){NameOf(entry).Trim()}" : NameOf(entry).Visible();

    /// <summary>The entries whose names contain the filter, with folders first.</summary>
    public BucketEntry[] Arrange(string filter, FolderColumn column, bool isDescending)
    {
        IEnumerable<BucketEntry> byName = Entries.Where(entry => NameOf(entry).Contains(filter, StringComparison.OrdinalIgnoreCase))
            .OrderBy(entry => NaturalOrder.KeyOf(NameOf(entry)), StringComparer.OrdinalIgnoreCase);
        IEnumerable<BucketEntry> sorted = column switch
        {
            FolderColumn.Size => byName.OrderBy(static entry => entry.Size),
            FolderColumn.Modified => byName.OrderBy(static entry => entry.Modified),
            _ => byName,
        };
        return [.. (isDescending ? sorted.Reverse() : sorted).OrderBy(static entry => !entry.IsFolder)];
    }
}
