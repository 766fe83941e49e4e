using Microsoft.Extensions.DependencyInjection;
using Walrus.Core.Identifiers;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Replica;
using Walrus.S3.Content;

namespace Walrus.S3.Maintenance;

/// <summary>
/// Tells the margin and the nodes of this process about the <see cref="UnneededBlobs"/>. It is no task of <see cref="MaintenanceDriver"/>,
/// because it must also work when too many disks are lost for those tasks, and must withdraw its finding when the database is in doubt.
/// </summary>
internal sealed class NeedReporter : IJob
{
    private const int RestFactor = 20;

    private readonly IServiceProvider _services;
    private readonly BlobAccount _account;
    private readonly NeededBlobs _needed;
    private readonly TimeProvider _time;
    private TimeSpan _lastDuration;

    public NeedReporter(IServiceProvider services, BlobAccount account, NeededBlobs needed, NetworkClock clock)
    {
        (_services, _account, _needed, _time) = (services, account, needed, clock.Underlying);
        needed.AskS3 = IsUnneededAsync;
    }

    public JobOptions Options { get; } = new("s3_unneeded_blobs") { StartsAtOnce = true };

    public TimeSpan Period => TimeSpan.FromSeconds(Math.Clamp(RestFactor * _lastDuration.TotalSeconds, 2, 20));

    // A server on which S3 is never used does not create these services.
    private UnneededBlobs Unneeded => _services.GetRequiredService<UnneededBlobs>();

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        long started = _time.GetTimestamp();
        try
        {
            _needed.Unneeded = _account.WasUsed ? await Unneeded.ListEncodingsAsync(cancellationToken) : [];
        }
        catch (Exception exception)
        {
            _needed.Unneeded = [];
            if (!IsReportedElsewhere(exception))
                throw;
        }

        _lastDuration = _time.GetElapsedTime(started);
        return StepResult.Done;
    }

    private static bool IsReportedElsewhere(Exception failure) => failure is S3Exception or LedgerBehindException or IOException;

    private async Task<bool> IsUnneededAsync(BlobId blob, CancellationToken cancellationToken)
    {
        try
        {
            return _account.WasUsed && await Unneeded.ContainAsync(blob, cancellationToken);
        }
        catch (Exception ex) when (IsReportedElsewhere(ex))
        {
            return false;
        }
    }
}
