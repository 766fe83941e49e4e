using Microsoft.Extensions.Logging;
using Walrus.Core.Identifiers;
using Walrus.Grains.Ledger;
using Walrus.Grains.Time;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Model;

namespace Walrus.S3.Maintenance.Snapshots;

/// <summary>
/// Checks after a restore that the nodes still have S3's snapshots. A restored ledger can list snapshots that were erased after its
/// backup. Without this check, the nodes would fail their challenges for those blobs, and a new snapshot might build on one of them.
/// </summary>
internal sealed partial class ErasedSnapshots(
    S3Setup setup, CatalogDatabase catalog, ProgressTable progress, CatalogSnapshots snapshots, SnapshotIndex index, LedgerReplica replica,
    Func<SliverCensus> startCensus, NetworkClock clock, ILogger<ErasedSnapshots> logger)
{
    private const int SampleSize = 4, MaxDoublings = 5;

    private static readonly TimeSpan FirstRetry = TimeSpan.FromSeconds(10);

    private DateTimeOffset _due;
    private int _doublings;
    private volatile bool _hasUnrecordedRestore = setup.LastRestore is not null;

    /// <summary>
    /// Checks that the nodes still have the snapshots. A missing current snapshot is replaced, and missing older snapshots are marked for
    /// deletion. Returns the number of blobs marked.
    /// </summary>
    public async Task<int> CheckIfDueAsync(CancellationToken cancellationToken)
    {
        if (clock.GetUtcNow() < _due || await FindCurrentChainAsync() is [])
            return 0;

        await RecordLedgerRestoreAsync(cancellationToken);
        int discarded = await CheckIfRestoredAsync(cancellationToken);
        _due = clock.GetUtcNow() + FirstRetry * (1 << _doublings);
        _doublings = Math.Min(_doublings + 1, MaxDoublings);
        return discarded;
    }

    /// <summary>Schedules a check of the snapshots if the ledger was restored since the last one.</summary>
    public async Task RecordLedgerRestoreAsync(CancellationToken cancellationToken)
    {
        if (!_hasUnrecordedRestore)
            return;
        await progress.RecordRestoreAsync(setup.LastRestore!.Value, cancellationToken);
        _hasUnrecordedRestore = false;
    }

    private async Task<int> CheckIfRestoredAsync(CancellationToken cancellationToken)
    {
        // Run the check only after a restore, which invalidates the saved outcome. At other times, missing snapshots suggest a temporary
        // disk problem, so they must stay on the ledger.
        (Outcome? saved, long stamp) = await progress.ReadAsync<Outcome>(ProgressTable.SnapshotCheck);
        if (saved is not null)
            return 0;

        Outcome outcome = await CheckAsync(cancellationToken);
        if (outcome.IsFinal)
            await progress.SaveAsync(ProgressTable.SnapshotCheck, stamp, outcome, cancellationToken);
        return outcome.Discarded;
    }

    private async Task<Outcome> CheckAsync(CancellationToken cancellationToken)
    {
        SliverCensus census = startCensus();
        if (!await TrySecureCurrentAsync(census, cancellationToken))
            return new Outcome(IsFinal: false);

        Findings old = await SurveyAsync(await ListSupersededAsync(cancellationToken), census, cancellationToken);
        if (old.Missing is [])
            return new Outcome(old.IsCertain);
        if (!await AreEarlierBlobsIntactAsync(old.Missing, census, cancellationToken))
        {
            LogKept(old.Missing.Count);
            return new Outcome(IsFinal: false);
        }

        IEnumerable<Placement> erased = old.Missing.Select(static link => BlobNetwork.Place(link.Blob, bytes: 0));
        await catalog.WriteAsync(db => db.DiscardSnapshotsAsync(erased), cancellationToken);
        LogDiscarded(old.Missing.Count);
        return new Outcome(old.IsCertain, old.Missing.Count);
    }

    /// <summary>Takes a full snapshot if part of the current one is missing. Returns true if the current snapshot is now intact.</summary>
    private async Task<bool> TrySecureCurrentAsync(SliverCensus census, CancellationToken cancellationToken)
    {
        Findings current = await SurveyAsync(await FindCurrentChainAsync(), census, cancellationToken);
        if (current.Missing is [])
            return current.IsCertain;

        LogReplacing();
        await snapshots.TakeFullAsync(cancellationToken);
        return await SurveyAsync(await FindCurrentChainAsync(), census, cancellationToken) is { Missing: [], IsCertain: true };
    }

    /// <summary>
    /// Checks a sample of blobs that are older than the missing snapshots. If the sample is missing too, the operator may have mounted the
    /// wrong disks, so nothing should be deleted.
    /// </summary>
    private async Task<bool> AreEarlierBlobsIntactAsync(
        List<SnapshotLink> missing, SliverCensus census, CancellationToken cancellationToken)
    {
        List<BlobId> sample = SampleEarlierBlobs([.. missing.Select(static link => link.Blob.BlobId)]);
        foreach (BlobId blob in sample)
        {
            if (await census.CheckAsync(blob, cancellationToken) is not null)
                return false;
        }

        return sample is not [];
    }

    /// <summary>Returns the network's oldest blobs, and those that were certified just before the newest missing blob.</summary>
    private List<BlobId> SampleEarlierBlobs(HashSet<BlobId> missing)
    {
        ulong end = replica.Read(machine => missing.Max(blob => machine.FindBlob(blob)?.CertifiedPosition)) ?? 0;

        // We need the last few blobs before the end position, but the ledger can only list forward. Double the range until it contains
        // enough blobs.
        ulong width = Math.Min(1, end);
        while (width < end && !ListFrom(end - width).Skip(SampleSize - 1).Any())
            width = Math.Min(2 * width, end);
        return [.. ListFrom(0).Take(SampleSize).Union(ListFrom(end - width).TakeLast(SampleSize))];

        IEnumerable<BlobId> ListFrom(ulong start) =>
            replica.ListCertified(start, end).Select(static blob => blob.BlobId).Where(blob => !missing.Contains(blob));
    }

    private async Task<List<SnapshotLink>> FindCurrentChainAsync() =>
        index.ChainOf((await catalog.QueryAsync(SnapshotState.ReadAsync)).Head);

    private async Task<List<SnapshotLink>> ListSupersededAsync(CancellationToken cancellationToken)
    {
        List<SnapshotLink> all = index.ListBlobs(await index.ListHeadsAsync(cancellationToken));
        List<SnapshotLink> current = await FindCurrentChainAsync();
        return [.. all.ExceptBy(current.Select(static link => link.Blob.Id), static link => link.Blob.Id)];
    }

    private static async Task<Findings> SurveyAsync(List<SnapshotLink> links, SliverCensus census, CancellationToken cancellationToken)
    {
        List<SnapshotLink> missing = [];
        bool isCertain = true;
        foreach (SnapshotLink link in links)
        {
            BlobTrouble? trouble = await census.CheckAsync(link.Blob.BlobId, cancellationToken);
            if (trouble is { IsLost: true })
                missing.Add(link);
            else if (trouble is not null)
                isCertain = false;
        }

        return new Findings(missing, isCertain);
    }

    [LoggerMessage(1, LogLevel.Warning, "The nodes no longer have S3's last snapshot, so a full snapshot will replace it.")]
    private partial void LogReplacing();

    [LoggerMessage(2, LogLevel.Warning, "S3 deletes {Count} blobs of superseded snapshots, because the nodes no longer have them.")]
    private partial void LogDiscarded(int count);

    [LoggerMessage(
        3, LogLevel.Warning, "The nodes lack {Count} blobs of superseded snapshots. S3 keeps them until it finds earlier blobs intact. "
            + "Check that the right disks are mounted, and run 'walrus s3 verify'.")]
    private partial void LogKept(int count);

    private sealed record Outcome(bool IsFinal, int Discarded = 0);

    /// <summary>
    /// The result of asking the nodes about some blobs. <c>IsCertain</c> is false if the state of any blob is still unknown.
    /// </summary>
    private sealed record Findings(List<SnapshotLink> Missing, bool IsCertain);
}
