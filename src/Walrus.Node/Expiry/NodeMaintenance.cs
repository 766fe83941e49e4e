using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Walrus.Core.Identifiers;
using Walrus.Node.Healing;
using Walrus.Runtime.Challenges;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Replication.History;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Slivers;

namespace Walrus.Node.Expiry;

/// <summary>The position at which a node's maintenance resumes after a restart.</summary>
internal sealed record MaintenanceCursor(ulong NextEvent, AuditCursor Held, AuditCursor Owed);

/// <summary>
/// Deletes the blobs that a node no longer has to store, and audits the node's store. It runs in short sequential steps outside the node's
/// grain. The follower runs one step when the ledger advances, and <see cref="ExpiryJob"/> and <see cref="AuditJob"/> run the rest.
/// </summary>
internal sealed class NodeMaintenance : IDisposable
{
    private readonly SemaphoreSlim _lock = new(1, 1);
    private readonly LedgerReplica _replica;
    private readonly ReadPause _pause;
    private readonly BlobReview _review;
    private readonly ClosedBlobs _closed;
    private readonly ExpiredBlobs _expired;
    private readonly StoreAudit _audit;
    private volatile MaintenanceCursor? _cursor;

    public NodeMaintenance(LocalNode node, NodeHealer healer, LedgerReplica replica, LedgerHistory history, ReadPause pause, ILogger logger)
    {
        (Node, _replica, _pause) = (node, replica, pause);
        _review = new BlobReview(node, replica, logger);
        _audit = new StoreAudit(node, replica, healer, _review);
        _closed = new ClosedBlobs(node, replica, history, _review, _audit);
        _expired = new ExpiredBlobs(node, replica, _review);
    }

    public LocalNode Node { get; }

    /// <summary>The current position, or null until the follower has verified the ledger. Nothing is deleted before then.</summary>
    public MaintenanceCursor? Cursor => _cursor;

    /// <summary>Whether work remained after the last step. The follower leaves that work to the job.</summary>
    public bool HasMore { get; private set; }

    public bool IsAuditing => _audit.IsRunning;

    /// <summary>Whether the ledger was restored so recently that a newer copy of it may still be restored.</summary>
    public bool IsInGrace => _replica.Read(static machine => machine.Head.Header.TimestampMs) < _review.GraceEndMs;

    /// <summary>
    /// A callback, set by the follower, that reports whether the follower has work even though the ledger has not advanced.
    /// </summary>
    public Func<bool> NeedsWake { get; set; } = static () => false;

    /// <summary>Resumes from a saved cursor, or starts with an audit if there is none.</summary>
    public Task ResumeAsync(MaintenanceCursor? saved, Epoch restored, ulong graceEndMs = 0) => ChangeAsync(() =>
    {
        (ulong head, Epoch now) = _replica.Read(static machine => (machine.NextEventPosition, machine.Epoch));
        // Without a saved cursor, the repair already checks for missing blobs, so postpone the audit pass that does the same.
        AuditCursor later = new(now.Plus(StoreAudit.EpochsBetweenPasses));
        (_closed.Cursor, _audit.Held, _audit.Owed) = saved ?? new MaintenanceCursor(head, Held: new(now), Owed: later);
        (_review.Restored, _review.GraceEndMs) = (restored, graceEndMs);
    });

    /// <summary>Checks everything that the store holds, after a disk or an index has changed.</summary>
    public Task RecheckAsync() => ChangeAsync(Recheck);

    /// <summary>Processes one page of deletion candidates. If there is no other work, it starts an audit that is due.</summary>
    public Task ExpireAsync(CancellationToken cancellationToken) => StepAsync(continuesAudit: false, cancellationToken);

    /// <summary>Processes one page of deletion candidates, and also continues a running audit.</summary>
    public Task AuditAsync(CancellationToken cancellationToken) => StepAsync(continuesAudit: true, cancellationToken);

    public void Dispose() => _lock.Dispose();

    private Task StepAsync(bool continuesAudit, CancellationToken cancellationToken)
    {
        return _cursor is null ? Task.CompletedTask : RunAloneAsync(TryWorkAsync, cancellationToken);

        async Task TryWorkAsync()
        {
            try
            {
                HasMore = !Node.Stopped && await WorkAsync(continuesAudit, cancellationToken);
            }
            catch (LedgerBehindException)
            {
                // The ledger's health checks report the cause. The next step retries this page.
                HasMore = false;
            }
            catch
            {
                // Leave retrying and reporting the failure to the job, so that the follower can still repair and attest.
                HasMore = true;
                throw;
            }
        }
    }

    private async Task<bool> WorkAsync(bool continuesAudit, CancellationToken cancellationToken)
    {
        if (_review.HasSkipped && Node.Store.ListParts().All(static part => part.GetStatistics().Unwritable is null))
            Recheck();
        if (_pause.IsOn)
            return false;

        bool hasMore = false;
        if (!_review.IsFull)
        {
            hasMore |= await _closed.StepAsync(cancellationToken);
            hasMore |= await _expired.StepAsync(cancellationToken);
            if (!hasMore && (continuesAudit || !_audit.IsRunning))
                await _audit.StepAsync(cancellationToken);
        }

        return await _review.DeleteDueAsync(cancellationToken) || hasMore;
    }

    private void Recheck()
    {
        _review.HasSkipped = false;
        _expired.Restart();
        _audit.Request();
    }

    private Task ChangeAsync(Action change) => RunAloneAsync(() => Task.Run(change), CancellationToken.None);

    private async Task RunAloneAsync(Func<Task> work, CancellationToken cancellationToken)
    {
        await _lock.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        try
        {
            await work();
            _cursor = new MaintenanceCursor(_closed.Cursor, _audit.Held, _audit.Owed);
        }
        finally
        {
            _lock.Release();
        }
    }
}

/// <summary>Provides the maintenance worker for each storage node of this process.</summary>
internal sealed class NodeMaintenanceRegistry(
    NodeHealers healers, LedgerReplica replica, LedgerHistory history, ReadPause pause, ILogger<NodeMaintenance> logger) : IDisposable
{
    private readonly ConcurrentDictionary<LocalNode, NodeMaintenance> _byNode = new();

    public ICollection<NodeMaintenance> All => _byNode.Values;

    public NodeMaintenance For(LocalNode node) =>
        _byNode.GetOrAdd(node, _ => new NodeMaintenance(node, healers.For(node), replica, history, pause, logger));

    public void Dispose()
    {
        foreach (NodeMaintenance maintenance in All)
            maintenance.Dispose();
    }
}
