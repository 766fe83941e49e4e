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
/// <param name="NeededPosition">
/// The journal position that a recovery copy must reach to be up to date. Empty blocks at the end of the journal are not needed.
/// </param>
/// <param name="Timestamp">The time at which the point was taken, on the monotonic clock.</param>
/// <param name="Names">The log of changes to S3's catalog, or null to leave the catalog in each copy unchanged.</param>
/// <param name="IsComplete">True if S3's catalog was read, or if there is no catalog to copy.</param>
/// <param name="Disks">The server's record of its disks, as JSON.</param>
internal sealed record RecoveryPoint(
    LedgerPlace Place, long NeededPosition, long Timestamp, (NameLog Log, NameLogEnd End)? Names, bool IsComplete, string? Disks)
{
    /// <summary>The version of S3's catalog at the end of the log.</summary>
    public CatalogVersion? NamesVersion { get; init; }
}

/// <summary>Captures the server's state for the recovery copies. Only one call may run at a time.</summary>
internal sealed class RecoveryPoints(
    ServerOptions options, ProcessParts parts, RecoveryDisks disks, RecoveryLimits limits, LedgerReplica replica, IServiceProvider services)
{
    private const long MinLogGrowth = 1 << 20;

    private readonly TimeProvider _time = parts.Clock.Underlying;
    private RecoveryPoint? _last;
    private long? _failingSince;
    private bool _hadNames;

    /// <summary>The reason why S3's catalog cannot be copied, or null.</summary>
    public string? NamesFailure { get; private set; }

    private NameSteps Steps => services.GetRequiredService<NameSteps>();

    // Whether there is an S3 catalog to copy. This is false if S3 has never been used, so that copying does not create S3's database as a
    // side effect. It is also false in a cluster, which backs up its catalog only in S3's snapshots.
    private bool HasNames => parts.S3 is not null && !options.IsCluster
        && (services.GetRequiredService<ISqlEngine>().MayExist || services.GetRequiredService<BlobAccount>().WasUsed);

    /// <summary>
    /// Captures the ledger and S3's catalog. Returns null while waiting for an unreadable catalog to recover. If the catalog stays
    /// unreadable, captures only the ledger.
    /// </summary>
    public async Task<RecoveryPoint?> TakeAsync(CancellationToken cancellationToken)
    {
        long timestamp = _time.GetTimestamp();
        LedgerPlace place = LedgerPlace.Of(replica);
        NameLog? log = null;
        try
        {
            // The last changes must reach the copies even if the data folder was deleted. The log is encrypted.
            string folder = Directory.Exists(options.DataFolder) ? options.DataFolder : Path.GetTempPath();
            if (HasNames)
                (place, log) = await Steps.TakeAsync(folder, FindMaxLogGrowth(folder), cancellationToken);
            (NamesFailure, _failingSince) = (null, null);
            _hadNames |= log is not null;
        }
        catch (Exception ex) when (!cancellationToken.IsCancellationRequested)
        {
            NamesFailure = $"S3's names cannot be copied. {ex.Message}";
            // S3's catalog cannot be read, so wait a while before copying the ledger without it. The saved catalog might refer to blobs
            // that S3 has since deleted. There is no such risk if the catalog has been unavailable since startup.
            bool mayDelete = _hadNames || ex is not S3Exception;
            if (mayDelete && _time.GetElapsedTime(_failingSince ??= timestamp) < limits.Patience)
                return null;
        }

        long needed = _last is { } last && await IsIdleAsync(last.Place, place, cancellationToken) ? last.NeededPosition : place.Position;
        string? record = options.IsCluster ? null : parts.Disks?.DescribeForRecovery();
        return _last = new RecoveryPoint(place, needed, timestamp, log is null ? null : (log, log.End), NamesFailure is null, record)
        {
            NamesVersion = log is null ? null : Steps.Version,
        };
    }

    /// <summary>
    /// Returns how much the log of catalog changes may grow: 1% of the smallest disk or 10% of the data folder's free space, whichever is
    /// less, but at least <c>MinLogGrowth</c>.
    /// </summary>
    private long FindMaxLogGrowth(string folder)
    {
        IEnumerable<long> shares = from disk in disks.List() where disk is { IsEligible: true, Works: true } select disk.Space!.Total / 100;
        return Math.Max(MinLogGrowth, shares.Append(options.Hardware.Measure(folder).Free / 10).Min());
    }

    /// <summary>
    /// Returns true if the journal has only empty blocks between two positions, and those blocks start no epoch and expire no blobs.
    /// </summary>
    private async Task<bool> IsIdleAsync(LedgerPlace from, LedgerPlace to, CancellationToken cancellationToken)
    {
        if (from.Position == to.Position)
            return true;

        // A block without transactions still matters if it starts an epoch or lets blobs expire.
        if (from.Epoch != to.Epoch || from.Head.AvailabilityRoot != to.Head.AvailabilityRoot)
            return false;
        return await parts.Journal.ReadAsync(from.Position, cancellationToken)
            .TakeWhile(record => record.Position < to.Position)
            .AllAsync(static record => BlockOutline.Of(record.Bytes) is { Transactions: 0 }, cancellationToken);
    }
}
