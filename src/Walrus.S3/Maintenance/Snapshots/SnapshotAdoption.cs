using System.Threading.RateLimiting;
using Walrus.Core.Identifiers;
using Walrus.S3.Catalog;
using Walrus.S3.Content;

namespace Walrus.S3.Maintenance.Snapshots;

/// <summary>
/// Makes a new snapshot the catalog's last one, once every working disk has it. Until then, the catalog is as after a crash at the end of
/// the upload. It keeps its changes and the older snapshot, and the recovery copies go on with the log that builds on that one. So a
/// recovery does not need the new snapshot. Only one call that changes something may run at a time.
/// </summary>
internal sealed class SnapshotAdoption(
    CatalogDatabase catalog, SnapshotIndex index, ChangeGate changes, WorkingDisks disks, TimeProvider time)
{
    private volatile Candidate? _waiting;

    /// <param name="Saved">The state of the catalog whose rows the snapshot has.</param>
    /// <param name="LastId">The catalog's last row id at the end of the upload.</param>
    /// <param name="Since">The timestamp from which snapshots have waited for the disks.</param>
    private sealed record Candidate(SnapshotLink Head, SnapshotState Saved, long LastId, long Since);

    public bool IsWaiting => _waiting is not null;

    /// <summary>Reads the catalog's state as it will be after the adoption, so that a snapshot that waits is not taken again.</summary>
    public async Task<SnapshotState> ReadStateAsync()
    {
        SnapshotState state = await catalog.QueryAsync(SnapshotState.ReadAsync);
        if (_waiting is not { Head: var head } waiting || state.Number != head.Label.Number || state.Token is null)
            return state;
        long firstChange = Math.Max(state.FirstChange, waiting.Saved.LastChange + 1);
        return state with { Head = head.Blob.Id, Taken = head.Label.Taken, Token = null, FirstChange = firstChange };
    }

    /// <summary>Adopts a new snapshot now, or lets it wait. It replaces an earlier one that still waits.</summary>
    public async Task OfferAsync(SnapshotLink head, SnapshotState saved, CancellationToken cancellationToken)
    {
        long lastId = (await catalog.QueryAsync(SnapshotState.ReadAsync)).LastId;
        _waiting = new Candidate(head, saved, lastId, _waiting?.Since ?? time.GetTimestamp());
        await TryAdoptAsync(cancellationToken);
    }

    /// <summary>Returns whether a snapshot has waited, and is now adopted.</summary>
    public async Task<bool> TryAdoptAsync(CancellationToken cancellationToken)
    {
        if (_waiting is not { } waiting || !IsReady(waiting))
            return false;

        _waiting = null;
        (ObjectId head, SnapshotLabel label) = (waiting.Head.Blob.Id, waiting.Head.Label);
        using RateLimitLease withoutSteps = await changes.EnterAsync(cancellationToken);
        await catalog.WriteAsync(db => SnapshotState.Record(db, label.Number, head, label.Taken, waiting.LastId), cancellationToken);
        foreach ((long, long) range in waiting.Saved.ChangeRanges())
            await catalog.WriteAsync(db => SnapshotState.ForgetChanges(db, range, label.Number), cancellationToken);
        return true;
    }

    private bool IsReady(Candidate waiting) =>
        disks.AreOverdue(waiting.Since) || BlobsOf(waiting.Head.Blob.Id).Except(BlobsOf(waiting.Saved.Head)).All(disks.Have);

    private IEnumerable<BlobId> BlobsOf(ObjectId? head) => index.ChainOf(head).Select(static link => link.Blob.BlobId);
}
