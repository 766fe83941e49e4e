using Microsoft.Extensions.DependencyInjection;
using Walrus.Grains.Ledger;
using Walrus.Hosting.Options;
using Walrus.Hosting.Process;
using Walrus.S3;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Recovery;

namespace Walrus.Hosting.Recovery.Copies;

/// <summary>The state of a server at one moment, as a crash would have left it.</summary>
/// <param name="NeededPosition">A copy of this length is current, because only empty blocks follow.</param>
/// <param name="Timestamp">The moment, on the monotonic clock.</param>
/// <param name="Names">S3's names, or null if each copy keeps those that it has.</param>
/// <param name="IsComplete">False if the names should be there, but cannot be read.</param>
/// <param name="Disks">The server's record of its disks, as JSON.</param>
internal sealed record RecoveryPoint(
    LedgerPlace Place, long NeededPosition, long Timestamp, (NameLog Log, NameLogEnd End)? Names, bool IsComplete, string? Disks);

/// <summary>Takes the points that the disks copy. Only one call may run at a time.</summary>
internal sealed class RecoveryPoints(
    ServerOptions options, ProcessParts parts, RecoveryDisks disks, RecoveryLimits limits, LedgerReplica replica, IServiceProvider services)
{
    private const long MinLogGrowth = 1 << 20;

    private readonly TimeProvider _time = parts.Clock.Underlying;
    private RecoveryPoint? _last;
    private long? _failingSince;
    private bool _hadNames;

    /// <summary>The reason why S3's names cannot be copied, or null.</summary>
    public string? NamesFailure { get; private set; }

    private NameSteps Steps => services.GetRequiredService<NameSteps>();

    // A server on which S3 is never used must not create its database. A cluster has its names only in snapshots.
    private bool HasNames => parts.S3 is not null && !options.IsCluster
        && (services.GetRequiredService<ISqlEngine>().MayExist || services.GetRequiredService<BlobAccount>().WasUsed);

    /// <summary>
    /// Takes a point. Returns null during a brief failure of S3's database, because the ledger could delete blobs that the copied names
    /// still need. If the failure lasts, the ledger goes on alone.
    /// </summary>
    public async Task<RecoveryPoint?> TakeAsync(CancellationToken cancellationToken)
    {
        long timestamp = _time.GetTimestamp();
        LedgerPlace place = LedgerPlace.Of(replica);
        NameLog? log = null;
        try
        {
            if (HasNames)
                (place, log) = await Steps.TakeAsync(options.DataFolder!, FindMaxLogGrowth(), cancellationToken);
            (NamesFailure, _failingSince) = (null, null);
            _hadNames |= log is not null;
        }
        catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
        {
            NamesFailure = $"S3's names cannot be copied. {failure.Message}";
            // A database that has not worked since the start has deleted nothing.
            bool mayDelete = _hadNames || failure is not S3Exception;
            if (mayDelete && _time.GetElapsedTime(_failingSince ??= timestamp) < limits.Patience)
                return null;
        }

        long needed = _last is { } last && await IsIdleAsync(last.Place, place, cancellationToken) ? last.NeededPosition : place.Position;
        string? record = options.IsCluster ? null : parts.Disks?.DescribeForRecovery();
        return _last = new RecoveryPoint(place, needed, timestamp, log is null ? null : (log, log.End), NamesFailure is null, record);
    }

    /// <summary>Returns a hundredth of the smallest disk, or a tenth of the data folder's free space if that is less.</summary>
    private long FindMaxLogGrowth()
    {
        IEnumerable<long> shares = from disk in disks.List() where disk is { IsEligible: true, Works: true } select disk.Space!.Total / 100;
        return Math.Max(MinLogGrowth, shares.Append(options.Hardware.Measure(options.DataFolder!).Free / 10).Min());
    }

    /// <summary>Returns whether only empty blocks lie between two places. Even an empty block can end blobs.</summary>
    private async Task<bool> IsIdleAsync(LedgerPlace from, LedgerPlace to, CancellationToken cancellationToken)
    {
        if (from.Position == to.Position)
            return true;
        if (from.Epoch != to.Epoch || from.Head.AvailabilityRoot != to.Head.AvailabilityRoot)
            return false;
        return await parts.Journal.ReadAsync(from.Position, cancellationToken)
            .TakeWhile(record => record.Position < to.Position)
            .AllAsync(static record => BlockOutline.Of(record.Bytes) is { Transactions: 0 }, cancellationToken);
    }
}
