using Walrus.S3.Catalog;
using Walrus.S3.Content;

namespace Walrus.S3.Maintenance.Moving;

/// <summary>
/// Chooses the small blobs to merge. A merge whose result is no longer small is the last one for its bytes. Other merges combine blobs that
/// have been merged equally often, so that each of the <see cref="StorePlan.MaxMerges"/> steps multiplies their size.
/// </summary>
/// <param name="SmallBytes">The size from which a blob is no longer merged.</param>
/// <param name="MaxBytes">The maximum size of the result.</param>
/// <param name="IsUrgent">Whether space is short, so that nothing waits for more blobs.</param>
internal sealed record MergePolicy(long SmallBytes, long MaxBytes, bool IsUrgent)
{
    public const int MaxBlobs = 128;

    private const int FanIn = 16;

    // How long a blob that has been merged 0 to 3 times waits for more of its kind.
    private static readonly TimeSpan[] Patience =
        [TimeSpan.FromHours(1), TimeSpan.FromHours(12), TimeSpan.FromDays(7), TimeSpan.FromDays(90)];

    /// <summary>Returns at least two of the blobs, which must be sorted from old to new, or none.</summary>
    public List<MovableBlob> Choose(IReadOnlyList<MovableBlob> blobs, DateTimeOffset now)
    {
        List<MovableBlob> all = TakeFitting(blobs);
        long bytes = all.Sum(static blob => blob.Live);
        if (all.Count > 1 && bytes >= SmallBytes && (bytes >= MaxBytes / 2 || HasWaited(all[0], Patience[0])))
            return all;

        for (int merges = 0; merges < StorePlan.MaxMerges; merges++)
        {
            List<MovableBlob> peers = TakeFitting(blobs.Where(blob => blob.Merges == merges));
            if (peers.Count >= FanIn || (peers.Count > 1 && HasWaited(peers[0], Patience[merges])))
                return TakeFitting(peers.Concat(blobs.Where(blob => blob.Merges < merges)));
        }

        return [];

        bool HasWaited(MovableBlob blob, TimeSpan time) => IsUrgent || now - blob.Touched >= time;
    }

    private List<MovableBlob> TakeFitting(IEnumerable<MovableBlob> blobs)
    {
        long bytes = 0;
        return [.. blobs.TakeWhile(blob => (bytes += blob.Live) <= MaxBytes)];
    }
}
