using System.Collections.Immutable;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Queries;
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
internal sealed class NeedReporter(IServiceProvider services, BlobAccount account, NetworkClock clock) : IJob, IUnneededBlobs
{
    private const int RestFactor = 20;

    private readonly TimeProvider _time = clock.Underlying;
    private TimeSpan _lastDuration;

    public ImmutableDictionary<EncodingType, BlobTotals> Encodings
    {
        get => Volatile.Read(ref field);
        private set => Volatile.Write(ref field, value);
    } = [];

    public JobOptions Options { get; } = new("s3_unneeded_blobs") { StartsAtOnce = true };

    public TimeSpan Period => TimeSpan.FromSeconds(Math.Clamp(RestFactor * _lastDuration.TotalSeconds, 2, 20));

    // A server on which S3 is never used does not create these services.
    private UnneededBlobs Unneeded => services.GetRequiredService<UnneededBlobs>();

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        long started = _time.GetTimestamp();
        try
        {
            Encodings = account.WasUsed ? await Unneeded.ListEncodingsAsync(cancellationToken) : [];
        }
        catch (Exception exception)
        {
            Encodings = [];
            if (!IsReportedElsewhere(exception))
                throw;
        }

        _lastDuration = _time.GetElapsedTime(started);
        return StepResult.Done;
    }

    public async Task<bool> ContainAsync(BlobId blob, CancellationToken cancellationToken)
    {
        try
        {
            return account.WasUsed && await Unneeded.ContainAsync(blob, cancellationToken);
        }
        catch (Exception ex) when (IsReportedElsewhere(ex))
        {
            return false;
        }
    }

    private static bool IsReportedElsewhere(Exception failure) => failure is S3Exception or LedgerBehindException or IOException;
}
