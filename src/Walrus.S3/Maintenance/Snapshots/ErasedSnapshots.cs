using Microsoft.Extensions.Logging;
using Walrus.Client.Health;
using Walrus.Client.Json;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Objects;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Time;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Model;

namespace Walrus.S3.Maintenance.Snapshots;

/// <summary>
/// Cleans up after a restore. A restored ledger can list snapshots and unused blobs that were erased after its backup. The nodes would try
/// to heal those forever, and a new snapshot might build on one. So this secures a snapshot, reads it back, and only then deletes them.
/// It deletes nothing that the nodes can still deliver.
/// </summary>
internal sealed partial class ErasedSnapshots(
    S3Setup setup, CatalogDatabase catalog, ProgressTable progress, CatalogSnapshots snapshots, SnapshotIndex index, BlobAccount account,
    SnapshotReader reader, BlobDeleter deleter, NetworkSurvey survey, Func<SliverCensus> startCensus, NetworkClock clock,
    ILogger<ErasedSnapshots> logger)
{
    private const int PageSize = 1000, MaxDoublings = 5;

    private static readonly TimeSpan FirstRetry = TimeSpan.FromSeconds(10);

    private volatile bool _knowsOfRestore;
    private TimeSpan _due;
    private int _doublings;
    private volatile bool _hasUnrecordedRestore = setup.LastRestore is not null;

    /// <summary>Checks the next page of the account's blobs, if a restore needs that. The result is positive after progress.</summary>
    public async Task<int> CheckIfDueAsync(CancellationToken cancellationToken)
    {
        if (clock.Elapsed < _due || await FindCurrentChainAsync() is [])
            return 0;

        await RecordLedgerRestoreAsync(cancellationToken);
        if (await CheckIfRestoredAsync(cancellationToken) is > 0 and var handled)
            return handled;

        _due = clock.Elapsed + FirstRetry * (1 << _doublings);
        _doublings = Math.Min(_doublings + 1, MaxDoublings);
        return 0;
    }

    /// <summary>Schedules a check of the snapshots if the ledger was restored since the last one.</summary>
    public async Task RecordLedgerRestoreAsync(CancellationToken cancellationToken)
    {
        if (!_hasUnrecordedRestore)
            return;
        await progress.RecordRestoreAsync(setup.LastRestore!.Value, cancellationToken);
        _hasUnrecordedRestore = false;
        _knowsOfRestore = true;
    }

    /// <summary>Whether there has certainly been a restore, whose check is not complete.</summary>
    public async Task<bool> IsUrgentAsync() => (_knowsOfRestore || (await catalog.QueryAsync(SnapshotState.ReadAsync)).IsRestored)
        && (await progress.ReadAsync<Outcome>(ProgressTable.SnapshotCheck)).Value is not { IsFinal: true };

    private async Task<int> CheckIfRestoredAsync(CancellationToken cancellationToken)
    {
        // Run the check only after a restore, which invalidates the saved outcome. At other times, missing blobs suggest a temporary disk
        // problem, so they must stay on the ledger.
        (Outcome? saved, long stamp) = await progress.ReadAsync<Outcome>(ProgressTable.SnapshotCheck);
        SliverCensus census = startCensus();
        if (saved is { IsFinal: true } || !await TrySecureCurrentAsync(census, cancellationToken))
            return 0;

        LedgerObject[] page = account.ListObjects(saved?.After is { } after ? BcsFormat.FromBytes<ObjectId>(after) : null, PageSize);
        Findings unused = await SurveyAsync(await SelectUnusedAsync(page), census, cancellationToken);
        if (unused.Missing is not [] && !await TryDeleteAsync(unused.Missing, cancellationToken))
            return 0;
        if (!unused.IsCertain)
            return unused.Missing.Count;

        Outcome outcome = page.Length < PageSize ? new(IsFinal: true) : new(IsFinal: false, BcsFormat.ToBytes(page[^1].Id));
        await progress.SaveAsync(ProgressTable.SnapshotCheck, stamp, outcome, cancellationToken);
        return outcome.IsFinal ? unused.Missing.Count : page.Length;
    }

    /// <summary>Takes a full snapshot if part of the current one is missing. Returns true if the current snapshot is now intact.</summary>
    private async Task<bool> TrySecureCurrentAsync(SliverCensus census, CancellationToken cancellationToken)
    {
        Findings current = await SurveyCurrentAsync();
        if (current.Missing is [])
            return current.IsCertain;

        LogReplacing();
        await snapshots.TakeFullAsync(cancellationToken);
        return await SurveyCurrentAsync() is { Missing: [], IsCertain: true };

        async Task<Findings> SurveyCurrentAsync() =>
            await SurveyAsync((await FindCurrentChainAsync()).Select(static link => link.Blob), census, cancellationToken);
    }

    /// <summary>Selects superseded snapshots, and blobs that neither a file nor a hold needs. Lock records are never deletable.</summary>
    private async Task<IEnumerable<BlobObject>> SelectUnusedAsync(LedgerObject[] page)
    {
        if (page is [])
            return [];
        List<ObjectId> needed = await catalog.QueryAsync(db => db.ListUsedObjectsAsync(page[0].Id, page[^1].Id));
        needed.AddRange((await FindCurrentChainAsync()).Select(static link => link.Blob.Id));
        return page.OfType<BlobObject>().ExceptBy(needed, static blob => blob.Id).Where(blob => blob.Deletable && account.Holds(blob.Id));
    }

    /// <summary>Deletes erased blobs, unless the wrong disks may be mounted or the current snapshot cannot be read back.</summary>
    private async Task<bool> TryDeleteAsync(List<BlobObject> erased, CancellationToken cancellationToken)
    {
        ActiveProblemBody[] problems = await survey.ListProblemsAsync().WaitAsync(cancellationToken);
        if (Array.Find(problems, static problem => Problems.Get(problem.Name).SuggestsWrongDisks) is { } doubt)
        {
            LogKept(erased.Count, doubt.Name);
            return false;
        }

        await using FileStream file = reader.CreateTemporaryFile();
        if (await FindCurrentChainAsync() is not [_, ..] chain || !await reader.TryAppendAsync(chain, file, cancellationToken))
        {
            LogKept(erased.Count, "the last snapshot cannot be read back");
            return false;
        }

        IEnumerable<Placement> blobs = erased.Select(static blob => BlobNetwork.Place(blob, bytes: 0));
        await catalog.WriteAsync(db => db.DiscardBlobsAsync(blobs), cancellationToken);
        LogDiscarded(erased.Count);

        // The nodes report these blobs as unreadable for as long as the ledger lists them, so do not wait for the next sweep.
        for (int left = erased.Count; left > 0 && await deleter.DeleteReleasedAsync(cancellationToken) is > 0 and var deleted;)
            left -= deleted;
        return true;
    }

    private async Task<List<SnapshotLink>> FindCurrentChainAsync() =>
        index.ChainOf((await catalog.QueryAsync(SnapshotState.ReadAsync)).Head);

    private async Task<Findings> SurveyAsync(IEnumerable<BlobObject> blobs, SliverCensus census, CancellationToken cancellationToken)
    {
        List<BlobObject> missing = [];
        bool isCertain = true;
        foreach (BlobObject blob in blobs)
        {
            BlobTrouble? trouble = await census.CheckAsync(blob.BlobId, cancellationToken);
            if (trouble is { IsLost: true } && account.Holds(blob.Id))
                missing.Add(blob);
            else if (trouble is not null)
                isCertain = false;
        }

        return new Findings(missing, isCertain);
    }

    [LoggerMessage(1, LogLevel.Warning, "The nodes no longer have S3's last snapshot, so a full snapshot will replace it.")]
    private partial void LogReplacing();

    [LoggerMessage(2, LogLevel.Warning, "S3 deletes {Count} unused blobs and superseded snapshots, because the nodes no longer have them.")]
    private partial void LogDiscarded(int count);

    [LoggerMessage(
        3, LogLevel.Warning, "The nodes lack {Count} unused blobs and superseded snapshots. S3 keeps them for now ({Cause}). "
            + "Check that the right disks are mounted, follow the advice of 'walrus status', and run 'walrus s3 verify'.")]
    private partial void LogKept(int count, string cause);

    /// <summary>The progress of the check. <c>After</c> is the last of the account's objects that it has dealt with.</summary>
    private sealed record Outcome(bool IsFinal, byte[]? After = null);

    /// <summary>
    /// The result of asking the nodes about some blobs. <c>IsCertain</c> is false if the state of any blob is still unknown.
    /// </summary>
    private sealed record Findings(List<BlobObject> Missing, bool IsCertain);
}
