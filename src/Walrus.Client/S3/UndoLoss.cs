using Walrus.Client.Text;

namespace Walrus.Client.S3;

/// <summary>Says what a new undo period does to a bucket's old versions, before it is set. A typo such as 1m would remove them.</summary>
internal static class UndoLoss
{
    /// <summary>Returns null if no old version would go sooner than it does now.</summary>
    public static async Task<string?> DescribeAsync(S3Client s3, S3BucketBody bucket, TimeSpan period, CancellationToken cancellationToken)
    {
        bool keepsAsLong = period == TimeSpan.Zero || bucket.Undo?.Seconds <= period.TotalSeconds;
        if (keepsAsLong || bucket.Size is not { OldVersions: > 0 and var count })
            return null;

        string loss = bucket.Undo is null
            ? $"The bucket already has {HumanText.Count(count, "old version")}. They are removed in {HumanText.Duration(period)}"
            : DescribeShortening(bucket.Undo, period, count, await s3.CountOutlivedAsync(bucket.Name, period, cancellationToken));
        return $"{loss}, unless a lock or a lifecycle rule keeps them.";
    }

    private static string DescribeShortening(S3UndoBody before, TimeSpan period, long count, long outlived)
    {
        TimeSpan old = TimeSpan.FromSeconds(before.Seconds);
        string change = $"The period shrinks from {HumanText.Duration(old)} to {HumanText.Duration(period)}.";
        string all = HumanText.Count(count, "old version");
        return outlived switch
        {
            0 => $"{change} The bucket's {all} will go after that time",
            _ when outlived >= count => $"{change} The bucket's {all} will go at once",
            _ => $"{change} Of the bucket's {all}, {HumanText.Number(outlived)} will go at once and the others after that time",
        };
    }
}
