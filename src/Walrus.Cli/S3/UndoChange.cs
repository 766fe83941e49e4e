using Walrus.Cli.Output;
using Walrus.Client.S3;
using Walrus.Client.Text;

namespace Walrus.Cli.S3;

/// <summary>Says what a new undo period does to a bucket's old versions, before it is set. A typo such as 1m would remove them.</summary>
internal static class UndoChange
{
    /// <summary>Warns, and asks at a terminal if old versions would go sooner. Scripts go on, as they always have.</summary>
    /// <exception cref="CommandFailedException">The user has declined.</exception>
    public static async Task ConfirmAsync(
        CommandConsole console, S3Client s3, S3BucketBody bucket, TimeSpan period, bool isConfirmed, CancellationToken cancellationToken)
    {
        if (period == TimeSpan.Zero)
        {
            if (bucket.Undo is not null)
            {
                await console.Error.WriteLineAsync(
                    "warning: Versioning stays on, and old versions now stay until you or a lifecycle rule delete them.",
                    CancellationToken.None);
            }

            return;
        }

        bool keepsAsLong = bucket.Undo?.Seconds <= period.TotalSeconds;
        if (keepsAsLong || bucket.Size is not { OldVersions: > 0 and var count })
            return;

        string loss = bucket.Undo is null
            ? $"The bucket already has {HumanText.Count(count, "old version")}. They are removed in {HumanText.Duration(period)}"
            : DescribeShortening(bucket.Undo, period, count, await s3.CountOutlivedAsync(bucket.Name, period, cancellationToken));
        await console.Error.WriteLineAsync($"warning: {loss}, unless a lock or a lifecycle rule keeps them.", CancellationToken.None);
        bool asks = console.ReadAnswer is not null && !isConfirmed;
        if (asks && !console.Ask($"Keep old versions for only {HumanText.Duration(period)}?"))
            throw new CommandFailedException("The new period was not confirmed.", "Nothing was changed.");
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
