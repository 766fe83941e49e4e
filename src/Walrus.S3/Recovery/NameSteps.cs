using System.Threading.RateLimiting;
using Walrus.Core.Identifiers;
using Walrus.Runtime.Replication.Replica;
using Walrus.S3.Catalog;
using Walrus.S3.Maintenance.Snapshots;

namespace Walrus.S3.Recovery;

/// <summary>
/// Writes the catalog's changes to a <see cref="NameLog"/> in batches, called steps. Each step records the exact ledger position, so that
/// the catalog and the ledger can be restored to the same moment. Only one step may run at a time, and no other process may use the
/// catalog.
/// </summary>
internal sealed class NameSteps(
    S3Setup setup, CatalogDatabase catalog, ISqlEngine engine, CatalogFence fence, SnapshotIndex index, ChangeGate gate,
    LedgerReplica replica) : IDisposable
{
    private const long FewWaitingBytes = 4 << 20, MaxOverrun = 32 << 20;

    private NameLog? _log;
    private Numbering? _numbering;
    private long _lastChange, _lastSnapshot, _firstStepBytes;

    /// <summary>
    /// Values that change whenever the ids in the <c>change</c> table may have been reset. A reset requires a new <c>NameLog</c>.
    /// </summary>
    private sealed record Numbering(ObjectId? Head, long LoadStamp, long Failures);

    /// <summary>The version of the catalog at the last step.</summary>
    public CatalogVersion? Version { get; private set; }

    /// <summary>
    /// Appends any new catalog changes to the log. Returns the log and the ledger's position at that moment. The next call may dispose the
    /// log, so call <c>Share</c> to keep it open.
    /// </summary>
    /// <param name="folder">The folder for new logs.</param>
    /// <param name="maxGrowth">The log is compacted once it exceeds twice its initial size plus this many bytes.</param>
    /// <exception cref="S3Exception">The catalog is unavailable or outdated.</exception>
    public async Task<(LedgerPlace Place, NameLog Log)> TakeAsync(string folder, long maxGrowth, CancellationToken cancellationToken)
    {
        if (await IsTooLongAsync(maxGrowth))
            _numbering = null;
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            await fence.RequireCurrentAsync(cancellationToken);
            if (await catalog.ReadAsync(db => TryTakeAsync(db, folder, cancellationToken)) is { } place)
                return (place, _log!);
        }
    }

    /// <summary>Frees the steps that all copies have. If a copy lacks steps that were freed, the next one starts a new log.</summary>
    /// <param name="copies">Where each copy's names end, or null if that is unknown.</param>
    public void KeepFor(IEnumerable<NameLogEnd?> copies)
    {
        if (_log is not { } log)
            return;
        long needed = copies.Select(end => end?.Log == log.End.Log ? end.Length : 0).DefaultIfEmpty().Min();
        if (needed < log.Tail.Start)
            _numbering = null;
        else
            log.Tail.Forget(needed);
    }

    public void Dispose() => Interlocked.Exchange(ref _log, null)?.Dispose();

    /// <summary>A new log repeats the files that wait in the catalog, so a stream gets a little time to pack them.</summary>
    private async ValueTask<bool> IsTooLongAsync(long maxGrowth)
    {
        long overrun = (_log?.End.Length ?? 0) - (2 * _firstStepBytes + maxGrowth);
        return overrun > Math.Min(MaxOverrun, maxGrowth)
            || (overrun > 0 && await catalog.QueryAsync(static db => db.FindBucketsWithWaitingAsync(FewWaitingBytes)) is []);
    }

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

        // A new snapshot gets a step even if no row has changed. A recovery would otherwise take the log for outdated, and need that
        // snapshot, which a slow disk may still lack.
        bool needsStep = state.LastChange != _lastChange || lastSnapshot != _lastSnapshot;
        if (numbering != _numbering)
            await StartLogAsync(db, folder, state.Head, lastSnapshot, cancellationToken);
        else if (needsStep)
            await _log!.AppendAsync(lastSnapshot, step => SnapshotFormat.SaveStepAsync(db, step, _lastChange, cancellationToken));
        (_numbering, _lastChange, _lastSnapshot, Version) = (numbering, state.LastChange, lastSnapshot, CatalogVersion.Of(state));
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
