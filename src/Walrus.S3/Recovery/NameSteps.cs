using System.Threading.RateLimiting;
using Walrus.Core.Identifiers;
using Walrus.Grains.Ledger;
using Walrus.S3.Catalog;
using Walrus.S3.Maintenance.Snapshots;

namespace Walrus.S3.Recovery;

/// <summary>
/// Writes the catalog's changes into a <see cref="NameLog"/> in batches called steps, and starts a new log after each snapshot. Each step
/// captures the catalog at an exact ledger position. Otherwise a restored catalog could refer to blobs that the restored ledger has not yet
/// created or has already deleted. Only one step may run at a time, and no other process may use the catalog.
/// </summary>
internal sealed class NameSteps(
    S3Setup setup, CatalogDatabase catalog, ISqlEngine engine, CatalogFence fence, SnapshotIndex index, ChangeGate gate,
    LedgerReplica replica) : IDisposable
{
    private NameLog? _log;
    private Numbering? _numbering;
    private long _lastChange, _firstStepBytes;

    /// <summary>
    /// Detects that the ids in the <c>change</c> table may have been reset. If any field of this record changes, a new log must be started.
    /// </summary>
    private sealed record Numbering(ObjectId? Head, long LoadStamp, long Failures);

    /// <summary>
    /// Appends any new catalog changes to the current log. Returns that log and the matching ledger position. The next call may start a new
    /// log and dispose this one.
    /// </summary>
    /// <param name="folder">The folder for new logs.</param>
    /// <param name="maxGrowth">
    /// A log is replaced once it exceeds twice its initial size plus this many bytes. The new log omits outdated versions of rows.
    /// </param>
    /// <exception cref="S3Exception">The catalog is unavailable or outdated.</exception>
    public async Task<(LedgerPlace Place, NameLog Log)> TakeAsync(string folder, long maxGrowth, CancellationToken cancellationToken)
    {
        if (_log?.End.Length > 2 * _firstStepBytes + maxGrowth)
            _numbering = null;
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            await fence.RequireCurrentAsync(cancellationToken);
            if (await catalog.ReadAsync(db => TryTakeAsync(db, folder, cancellationToken)) is { } place)
                return (place, _log!);
        }
    }

    public void Dispose() => Interlocked.Exchange(ref _log, null)?.Dispose();

    /// <summary>
    /// Logs the catalog's changes, and returns the matching ledger position. Returns null if the ledger advanced while the database
    /// transaction was starting.
    /// </summary>
    private async Task<LedgerPlace?> TryTakeAsync(SqlSession db, string folder, CancellationToken cancellationToken)
    {
        long newest = (await index.FindNewestAsync(cancellationToken))?.Label.Number ?? 0;
        if (await TryBeginAsync(db, cancellationToken) is not ({ } place, { } state))
            return null;

        db.AllowLongStatements();
        long lastSnapshot = Math.Max(newest, state.Number);
        // Start a new log if the change ids may have been reset. A failover of a remote database can reset them. Any error from such a
        // database could be a failover, so each error starts a new log.
        Numbering numbering = new(state.Head, await db.ReadLoadStampAsync(engine), engine.IsRemote ? catalog.Failures : 0);
        if (numbering != _numbering)
            await StartLogAsync(db, folder, state.Head, lastSnapshot, cancellationToken);
        else if (state.LastChange != _lastChange)
            await _log!.AppendAsync(lastSnapshot, step => SnapshotFormat.SaveStepAsync(db, step, _lastChange, cancellationToken));
        (_numbering, _lastChange) = (numbering, state.LastChange);
        return place;
    }

    /// <summary>
    /// Runs the transaction's first query, which freezes the transaction's view of the catalog. Returns the ledger position and the
    /// snapshot state at that moment. Returns null if the ledger advanced during the query.
    /// </summary>
    private async Task<(LedgerPlace, SnapshotState)?> TryBeginAsync(SqlSession db, CancellationToken cancellationToken)
    {
        using RateLimitLease turn = await gate.EnterAsync(cancellationToken);
        LedgerPlace place = LedgerPlace.Of(replica);
        SnapshotState state = await SnapshotState.ReadAsync(db);
        return replica.Position == place.Position ? (place, state) : null;
    }

    /// <summary>
    /// Starts a new log. Normally the log holds only the changes since the catalog's last snapshot. If that snapshot is not stored on the
    /// network, the log starts with a copy of the whole catalog.
    /// </summary>
    private async Task StartLogAsync(SqlSession db, string folder, ObjectId? head, long lastSnapshot, CancellationToken cancellationToken)
    {
        bool hasBase = index.ChainOf(head).Count > 0;
        using NameLog log = new(folder, setup.Key, hasBase ? head : null);
        await log.AppendAsync(lastSnapshot, step => SnapshotFormat.SaveStepAsync(db, step, hasBase ? 0 : null, cancellationToken));
        Interlocked.Exchange(ref _log, log.Share())?.Dispose();
        _firstStepBytes = log.End.Length;
    }
}
