using System.Collections.Immutable;
using Walrus.Client.S3;
using Walrus.Network.Support.S3;

namespace Walrus.Scenario.Tests.S3.Simulation;

/// <summary>
/// Takes and restores backups, and checks the guarantee in <c>docs/run/backup.md</c>: a restore recovers every version that was stored
/// before the backup and not deleted or overwritten since. Each call to <see cref="Archive.Uncover"/> corresponds to a documented exception
/// to that guarantee.
/// </summary>
internal sealed class Restores(Site site, Requests requests, Clients clients, Timeline timeline, BlobCensus census)
{
    // The manual guarantees a snapshot within 15 minutes. Allow two more, because the clock keeps running between maintenance rounds.
    private static readonly TimeSpan MaxSnapshotAge = TimeSpan.FromMinutes(17);

    private readonly List<Archive> _archives = [];

    // Set after a restore that may have run out of space because of locked or held blobs. While it is set, the test tolerates snapshots
    // that do not fit.
    private Step.RestoreArchive? _crowded;

    public async Task<string> TakeSnapshotAsync()
    {
        bool mayLackRoom = await AwaitsRoomAsync();
        try
        {
            return $"{(await site.S3.TakeSnapshotAsync(CancellationToken.None)).Objects} objects";
        }
        catch (S3ClientException ex) when (mayLackRoom && ex.Code == "QuotaExceeded")
        {
            return "the restored files do not fit yet";
        }
    }

    public async Task<string> BackUpAsync(Step.BackUp step)
    {
        string name = $"archive-{_archives.Count}";
        string[] hold = step.HoldDays is { } days ? ["--hold", $"{days}d"] : [];
        List<KeyValuePair<ObjectVersion, Place>> places = [.. await census.LocateAsync()];
        HashSet<string> blobs = await census.ListBlobIdsAsync();
        CommandRun run = await site.First.RunAsync(["backup", site.PathOf(name), .. hold]);

        // A locked version stays listed even if its data is lost. The backup command cannot copy that version, and then exits with 1.
        Assert.True(run.ExitCode == 0 || (run.ExitCode == 1 && !timeline.Now.Lost.IsEmpty), run.Error);
        if (!blobs.IsSupersetOf(await census.ListBlobIdsAsync()))
            places.AddRange(await census.LocateAsync());
        S3HoldBody? placed = hold is [] ? null : Assert.Single((await site.GetStatusAsync()).Holds!, listed => listed.Name == name);
        ILookup<ObjectVersion, Place> byVersion = places.ToLookup(static file => file.Key, static file => file.Value);
        _archives.Add(new Archive(site.PathOf(name), timeline.Now, byVersion, blobs, new(census.Permanent), placed)
        {
            IsHoldUnsaved = placed is not null && await AwaitsRoomAsync(),
        });
        return run.ExitCode == 0 ? name : $"{name}, which lacks files";
    }

    public async Task<string> ReleaseHoldAsync()
    {
        if (await ListHeldArchivesAsync() is not [var oldest, ..])
            return "there is none";
        await site.S3.ReleaseHoldAsync(oldest.Hold!.Id, CancellationToken.None);
        UncoverHeldFiles(oldest);
        return oldest.Hold.Name;
    }

    /// <summary>Lists the blobs that <c>walrus backup --hold</c> may still be protecting from deletion.</summary>
    public async Task<HashSet<string?>> ListHeldBlobsAsync() =>
        [.. from archive in await ListHeldArchivesAsync() from blob in archive.HeldBlobs select blob];

    public async Task<string> SwitchEncodingAsync(string bucket)
    {
        string encoding = Encodings.After((await ListEncodingsAsync())[bucket]!);
        await site.S3.SetEncodingAsync(bucket, encoding, CancellationToken.None);
        UncoverLargeObjects(bucket, _archives);
        return encoding;
    }

    public async Task<string> RestoreSnapshotAsync()
    {
        // No snapshot has fit since the last restore. If the database is lost now, the manual says to repeat that restore.
        if (await AwaitsRoomAsync())
            return $"repeated the last restore, {await RestoreArchiveAsync(_crowded!, losesDatabase: true)}";

        DateTimeOffset? shown = (await site.GetStatusAsync()).LastSnapshot;
        Dictionary<string, string?> encodings = await ListEncodingsAsync();
        ImmutableHashSet<ObjectVersion> due = timeline.KeptSince(timeline.At(site.Now - MaxSnapshotAge));
        await site.StopAsync(withSnapshot: false);
        await site.LoseDatabaseAsync();
        await site.StartAsync();
        S3SnapshotBody snapshot = await site.First.S3.RestoreAsync(CancellationToken.None);
        Assert.False(snapshot.Taken < shown, $"The snapshot is from {snapshot.Taken:O}, but the status showed one from {shown:O}.");

        Moment saved = timeline.At(snapshot.Taken);
        ImmutableHashSet<ObjectVersion> promised = timeline.KeptSince(saved);
        ImmutableHashSet<ObjectVersion> listed = await requests.ListAsync(required: promised, allowed: timeline.ListedSince(saved));
        await NoteEncodingsAsync(encodings, _archives);
        string outcome = await CheckContentAsync(new Moment(site.Now, listed, [], saved.Locked.Intersect(timeline.Now.Locked)), promised);
        Assert.True(due.IsSubsetOf(listed), $"The last snapshot lacks {due.Except(listed).Count} versions that are over 15 minutes old.");
        return outcome;
    }

    public async Task<string> RestoreArchiveAsync(Step.RestoreArchive step, bool losesDatabase = false)
    {
        Archive archive = _archives[step.Number];
        if (archive.Hold?.Ends <= site.Now)
            UncoverHeldFiles(archive);
        Dictionary<string, string?> encodings = await ListEncodingsAsync();
        await site.StopAsync(withSnapshot: false);
        if (losesDatabase)
        {
            await site.LoseDatabaseAsync();
            _archives.FindAll(other => other.IsHoldUnsaved && other != archive).ForEach(UncoverHeldFiles);
        }

        string[] only = step is { WithLedger: true, WithNames: true } ? [] : ["--only", step.WithLedger ? "ledger" : "names"];
        CommandRun run = await site.First.RunAsync(["restore", archive.File, "--replace", .. only]);
        Assert.True(run.ExitCode == 0, run.Error);
        if (step.WithLedger)
        {
            census.Permanent = new(archive.Permanent);
            await site.RestoreClockAsync();
        }

        await site.StartAsync();

        // The operator is content with the restore, and wants the space of the replaced database back.
        if ((await site.GetStatusAsync()).ReplacedUntil is not null)
            await site.S3.ReleaseReplacedAsync(CancellationToken.None);
        await NoteOlderRestoreAsync(step);
        bool isCrowded = census.Permanent.Except(archive.Permanent).Any() || await ListHeldArchivesAsync() is not [];
        _crowded = step.WithNames && isCrowded ? step : null;
        Moment names = step.WithNames ? archive.Moment : timeline.Now;
        await requests.ListAsync(required: names.Listed, allowed: names.Listed);
        await NoteEncodingsAsync(encodings, _archives.Except([archive]));
        ImmutableHashSet<ObjectVersion> kept =
            archive.Hold is null ? timeline.KeptSince(archive.Moment) : timeline.HeldSince(archive.Moment);
        ImmutableHashSet<ObjectVersion> promised = kept.Except(archive.Uncovered).Intersect(names.Listed);
        return await CheckContentAsync(names with { HasRestoredNames = !step.WithLedger }, promised);
    }

    /// <summary>
    /// Records that a backup's <c>--hold</c> has ended. S3 may now delete the blobs that the hold protected, so the test no longer expects
    /// this backup to restore the files in them.
    /// </summary>
    private static void UncoverHeldFiles(Archive archive) => archive.Uncover(static (_, place) => place.Blob is not null);

    /// <summary>
    /// Records that these archives can no longer restore the bucket's large objects or their copies. Call this after the bucket's encoding
    /// changes, which moves those objects to new blobs.
    /// </summary>
    private void UncoverLargeObjects(string bucket, IEnumerable<Archive> archives)
    {
        ImmutableHashSet<ObjectVersion> all = timeline.ListedSince(timeline.At(DateTimeOffset.MinValue));
        HashSet<Payload> moving = [.. from version in all where version.Bucket == bucket select version.Payload];
        foreach (Archive archive in archives)
            archive.Uncover((version, place) => place.IsWholeBlob && moving.Contains(version.Payload));
    }

    /// <summary>
    /// Stops expecting newer archives to restore the files that restoring an older archive may have lost. Without <c>--hold</c>, that is
    /// every file in a blob. With <c>--hold</c>, it is only the files in blobs that the restored ledger lacks.
    /// </summary>
    private async Task NoteOlderRestoreAsync(Step.RestoreArchive step)
    {
        foreach (Archive later in _archives.Skip(step.Number + 1))
        {
            if (later.Hold is null)
                later.Uncover(static (_, place) => place.Blob is not null);
            if (step.WithLedger)
                later.Uncover((_, place) => place.Blob is { } blob && !_archives[step.Number].Blobs.Contains(blob));
            if (step.WithNames)
                later.HeldBlobs.UnionWith(await census.ListBlobIdsAsync());
        }
    }

    /// <summary>
    /// Finds the buckets whose encoding was changed by a restore. Their large objects move to new blobs, so the archives no longer cover
    /// them.
    /// </summary>
    private async Task NoteEncodingsAsync(Dictionary<string, string?> before, IEnumerable<Archive> archives)
    {
        foreach ((string bucket, _) in (await ListEncodingsAsync()).Except(before))
            UncoverLargeObjects(bucket, archives);
    }

    /// <summary>
    /// Asserts that the versions in <c>promised</c> are readable after a restore. The other listed versions must also be readable, unless
    /// <c>walrus s3 verify</c> reports them as lost. Then tries to delete the lost versions.
    /// </summary>
    private async Task<string> CheckContentAsync(Moment restored, ImmutableHashSet<ObjectVersion> promised)
    {
        ImmutableHashSet<ObjectVersion> listed = restored.Listed;
        await requests.RequireReadsAsync(promised, "versions that the restore promises");
        List<S3FindingBody> findings = [];
        await site.First.S3.VerifyAsync(bucket: null, page => findings.AddRange(page.Findings), CancellationToken.None);
        ImmutableHashSet<ObjectVersion> lost = [.. listed.Except(promised).Where(IsReported)];
        await requests.RequireReadsAsync(listed.Except(promised).Except(lost), "versions that 'walrus s3 verify' does not report");
        timeline.Add(restored with { Time = site.Now, Lost = lost });
        await clients.DeleteAsync(lost);
        await clients.SettleAsync();
        return $"{listed.Count} listed, {promised.Count} promised, {lost.Count} lost, of which {timeline.Now.Lost.Count} are locked";

        bool IsReported(ObjectVersion version) => findings.Exists(
            finding => finding.Bucket == version.Bucket && finding.Key == version.Key && (finding.VersionId ?? version.Id) == version.Id);
    }

    private async Task<bool> AwaitsRoomAsync() => _crowded is not null && (await site.GetStatusAsync()).LastSnapshot is null;

    private async Task<List<Archive>> ListHeldArchivesAsync()
    {
        S3HoldBody[] holds = (await site.GetStatusAsync()).Holds!;
        return _archives.FindAll(archive => holds.Any(hold => hold.Id == archive.Hold?.Id));
    }

    private async Task<Dictionary<string, string?>> ListEncodingsAsync() =>
        (await site.GetStatusAsync()).Buckets.ToDictionary(static bucket => bucket.Name, static bucket => bucket.Encoding);
}
