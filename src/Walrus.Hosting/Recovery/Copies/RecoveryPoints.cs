using Microsoft.Extensions.DependencyInjection;
using Walrus.Core.Bcs;
using Walrus.Hosting.Options;
using Walrus.Hosting.Parts;
using Walrus.Runtime.Replication.Replica;
using Walrus.S3;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Recovery;
using Walrus.Storage.Commits;

namespace Walrus.Hosting.Recovery.Copies;

/// <summary>The state of a server at one moment, as a crash would have left it.</summary>
/// <param name="NeededPosition">
/// The journal position that a recovery copy must reach to be up to date. Empty blocks at the end of the journal are not needed.
/// </param>
/// <param name="Timestamp">The time at which the point was taken, on the monotonic clock.</param>
/// <param name="Names">The log of changes to S3's catalog as it was last read, or null to leave each copy's catalog unchanged.</param>
/// <param name="IsComplete">True if S3's catalog was read, or if there is no catalog to copy.</param>
/// <param name="Disks">The server's record of its disks, as JSON.</param>
internal sealed record RecoveryPoint(
    LedgerPlace Place, long NeededPosition, long Timestamp, (NameLog Log, CopiedNames Copied)? Names, bool IsComplete, string? Disks)
{
    /// <summary>Identifies the state. Points that differ only in empty blocks have the same stamp.</summary>
    public CommitStamp Stamp { get; init; }

    public DateTimeOffset Time { get; init; }

    public CopyMark ToMark(byte[]? founding) =>
        new(Place.Position, BcsFormat.ToBytes(Place.Head), Time, Names?.Copied, Disks, founding) { Stamp = Stamp };
}

/// <summary>Captures the server's state for the recovery copies. Only one call may run at a time.</summary>
internal sealed class RecoveryPoints(
    ServerOptions options, ProcessParts parts, RecoveryDisks disks, RecoveryLimits limits, LedgerReplica replica, RunCounter runs,
    IServiceProvider services)
{
    private const long MinLogGrowth = 1 << 20, MaxLogGrowth = 256 << 20;

    private readonly TimeProvider _time = parts.Clock.Underlying;
    private RecoveryPoint? _last;
    private long? _failingSince;

    // The catalog as it was last read. Later points keep it, because their marks replace the records that had it.
    private (NameLog Log, CopiedNames Copied)? _names;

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
    /// <param name="copies">The last point that each copy has, or null if that is unknown.</param>
    public async Task<RecoveryPoint?> TakeAsync(IEnumerable<RecoveryPoint?> copies, CancellationToken cancellationToken)
    {
        if (_names is not null)
            Steps.KeepFor(copies.Select(static copy => copy?.Names?.Copied.End));
        (long timestamp, DateTimeOffset time) = (_time.GetTimestamp(), _time.GetUtcNow());
        LedgerPlace place = LedgerPlace.Of(replica);
        try
        {
            if (HasNames)
                place = await TakeNamesAsync(time, cancellationToken);
            (NamesFailure, _failingSince) = (null, null);
        }
        catch (Exception ex) when (!cancellationToken.IsCancellationRequested)
        {
            NamesFailure = $"S3's names cannot be copied. {ex.Message}";
            // S3's catalog cannot be read, so wait a while before copying the ledger without it. The saved catalog might refer to blobs
            // that S3 has since deleted. There is no such risk if the catalog has been unavailable since startup.
            bool mayDelete = _names is not null || ex is not S3Exception;
            if (mayDelete && _time.GetElapsedTime(_failingSince ??= timestamp) < limits.Patience)
                return null;
        }

        long needed = _last is { } last && await IsIdleAsync(last.Place, place, cancellationToken) ? last.NeededPosition : place.Position;
        string? record = options.IsCluster ? null : parts.Disks?.DescribeForRecovery();
        CommitStamp stamp = _last?.Stamp ?? new CommitStamp(Guid.CreateVersion7(time), Sequence: 0) { Run = runs.Advance() };
        if ((needed, record, _names?.Copied.End) != (_last?.NeededPosition, _last?.Disks, _last?.Names?.Copied.End))
            stamp = stamp.Next();
        if (_names is ({ } log, { } copied) && NamesFailure is null)
            _names = (log, copied with { Stamp = stamp });
        return _last = new RecoveryPoint(place, needed, timestamp, _names, NamesFailure is null, record) { Stamp = stamp, Time = time };
    }

    private async Task<LedgerPlace> TakeNamesAsync(DateTimeOffset time, CancellationToken cancellationToken)
    {
        // The last changes must reach the copies even if the data folder was deleted.
        string folder = Directory.Exists(options.DataFolder) ? options.DataFolder : Path.GetTempPath();
        (LedgerPlace place, NameLog log) = await Steps.TakeAsync(folder, FindMaxLogGrowth(folder), cancellationToken);
        _names = (log, new CopiedNames(log.End, place.Position, time) { Version = Steps.Version });
        return place;
    }

    /// <summary>
    /// Returns how much the log of catalog changes may grow: 1% of the smallest disk or 10% of the data folder's free space, whichever is
    /// less. The upper limit lets a stream of puts reuse its segments soon, which is faster than growing new ones.
    /// </summary>
    private long FindMaxLogGrowth(string folder)
    {
        IEnumerable<long> shares = from disk in disks.List() where disk is { IsEligible: true, Works: true } select disk.Space!.Total / 100;
        return Math.Clamp(shares.Append(options.Hardware.Measure(folder).Free / 10).Min(), MinLogGrowth, MaxLogGrowth);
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
