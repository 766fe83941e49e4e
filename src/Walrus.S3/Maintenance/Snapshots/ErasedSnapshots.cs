using Microsoft.Extensions.Logging;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Maintenance.Moving;
using Walrus.S3.Model;

namespace Walrus.S3.Maintenance.Snapshots;

/// <summary>
/// Cleans up snapshots after a restore. A restored ledger can list snapshots that the nodes have erased since the backup. The nodes would
/// fail their challenges for those blobs, and a new snapshot might build on one of them.
/// </summary>
internal sealed partial class ErasedSnapshots(
    CatalogDatabase catalog, SnapshotIndex index, MovePause pause, Func<SliverCensus> startCensus, ILogger<ErasedSnapshots> logger)
{
    /// <summary>
    /// Marks erased snapshots for deletion, but only once the current snapshot is intact. Returns false if the check must be repeated
    /// later.
    /// </summary>
    public async Task<bool> TryDiscardAsync(CancellationToken cancellationToken)
    {
        SnapshotState state = await catalog.QueryAsync(SnapshotState.ReadAsync);
        List<SnapshotLink> all = index.ListBlobs(await index.ListHeadsAsync(cancellationToken));
        if (all is [])
            return true;
        if (index.ChainOf(state.Head) is not [_, ..] current)
            return false;

        SliverCensus census = startCensus();
        Findings findings = await CheckAsync(current, census, cancellationToken);
        if (findings.Erased is not [])
        {
            await catalog.WriteAsync(db => SnapshotState.RecordRestored(db, state.Taken), cancellationToken);
            LogReplacing();
        }

        if (findings is not { Erased: [], IsCertain: true })
            return false;

        IEnumerable<SnapshotLink> superseded = all.ExceptBy(current.Select(static link => link.Blob.Id), static link => link.Blob.Id);
        findings = await CheckAsync(superseded, census, cancellationToken);
        if (findings.Erased is not [])
        {
            await catalog.WriteAsync(db => db.DiscardSnapshotsAsync(findings.Erased), cancellationToken);
            LogDiscarded(findings.Erased.Count);
        }

        return findings.IsCertain;
    }

    private async Task<Findings> CheckAsync(IEnumerable<SnapshotLink> links, SliverCensus census, CancellationToken cancellationToken)
    {
        List<Placement> erased = [];
        bool isCertain = true;
        foreach (SnapshotLink link in links)
        {
            BlobTrouble? trouble = await census.CheckAsync(link.Blob.BlobId, cancellationToken);
            if (trouble is { IsLost: true })
                erased.Add(BlobNetwork.Place(link.Blob, bytes: 0));
            else if (trouble is not null)
                isCertain = false;
        }

        // If the wrong disks are mounted, the missing snapshots may still be on the right ones.
        bool mayBeElsewhere = erased is not [] && await pause.FindCauseAsync(cancellationToken) is not null;
        return mayBeElsewhere ? new Findings([], IsCertain: false) : new Findings(erased, isCertain);
    }

    [LoggerMessage(1, LogLevel.Warning, "The nodes no longer have S3's last snapshot, so a full snapshot will replace it.")]
    private partial void LogReplacing();

    [LoggerMessage(2, LogLevel.Information, "S3 deletes {Count} blobs of superseded snapshots, because the nodes no longer have them.")]
    private partial void LogDiscarded(int count);

    /// <summary>The result of asking the nodes about some blobs. It is certain if every blob is either intact or erased.</summary>
    private sealed record Findings(List<Placement> Erased, bool IsCertain);
}
