using Walrus.Cli.Output;
using Walrus.Client.S3;
using Walrus.Client.Text;

namespace Walrus.Cli.S3;

/// <summary>Confirms a new undo period before it is set.</summary>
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

        if (await UndoLoss.DescribeAsync(s3, bucket, period, cancellationToken) is not { } loss)
            return;

        await console.Error.WriteLineAsync($"warning: {loss}", CancellationToken.None);
        bool asks = console.ReadAnswer is not null && !isConfirmed;
        if (asks && !console.Ask($"Keep old versions for only {HumanText.Duration(period)}?"))
            throw new CommandFailedException("The new period was not confirmed.", "Nothing was changed.");
    }
}
