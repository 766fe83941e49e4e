using System.Text;
using Walrus.Runtime.Operations.Time;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Maintenance.Moving;
using Walrus.S3.Model;

namespace Walrus.S3.Maintenance;

/// <summary>
/// Scans the versions of a bucket, resuming after a restart. It applies the lifecycle rules and the undo period, and encrypts objects that
/// are no longer public. Ages are measured with <see cref="Calendar.Earliest"/>, so a wrong clock expires nothing.
/// </summary>
internal sealed class ObjectMaintenance(
    S3Setup setup, CatalogDatabase catalog, ProgressTable saved, ContentStore store, ContentReader reader, NetworkClock clock,
    MovePause pause, WorkingDisks disks)
{
    private const int VersionsPerPage = 500;

    // Steps are short, because they block the bucket's other tasks.
    private static readonly TimeSpan StepTime = TimeSpan.FromSeconds(3);

    // Scans are spaced out, because every overwrite in a public versioned bucket requests one, and a large bucket must not be scanned
    // continuously.
    private static readonly TimeSpan RestPerPage = TimeSpan.FromMilliseconds(200);

    /// <summary>
    /// A scan of the bucket, with the settings revision at which it started. The position is null once the scan has finished.
    /// </summary>
    private sealed record Walk(long Revision, DateTimeOffset Started, VersionPosition? Position)
    {
        /// <summary>The reason why an object could not be stored again.</summary>
        public string? Failure { get; init; }

        public int FullPages { get; init; }
    }

    public int PagesPerStep { get; set; } = 50;

    private DateTimeOffset Now => clock.Calendar.Earliest;

    public async Task<IEnumerable<long>> FindBusyBucketsAsync()
    {
        List<long> busy = [];
        foreach (Bucket bucket in await catalog.QueryAsync(BucketTable.ListWalkedBucketsAsync))
        {
            if (IsDue(bucket, (await saved.ReadAsync<Walk>(bucket.Id)).Value))
                busy.Add(bucket.Id);
        }

        return busy;
    }

    /// <summary>
    /// Processes the next pages, and returns the number of versions on them. During a scan, it returns 0 if no version was due, so that the
    /// next step waits for the next round.
    /// </summary>
    public async Task<int> WalkAsync(long id, CancellationToken cancellationToken)
    {
        if (await catalog.QueryAsync(db => db.FindWalkedBucketAsync(id)) is not { } bucket)
            return 0;
        (Walk? last, long stamp) = await saved.ReadAsync<Walk>(id);
        if (!IsDue(bucket, last))
            return 0;

        Walk walk = last is { Position: not null } ? last : new Walk(bucket.Settings.Revision, Now, VersionPosition.Start);
        KeyRange all = new(bucket, prefix: "", delimiter: "");
        long started = clock.Underlying.GetTimestamp();
        (int seen, int due) = (0, 0);
        while (walk.Position is { } position && !IsStepOver())
        {
            List<ObjectSummary> page = await catalog.QueryAsync(db => all.ScanVersionsAsync(db, position, VersionsPerPage));
            seen += page.Count;
            due += await ExpireAsync(bucket, page, position, cancellationToken) + page.Count(bucket.Exposes);
            foreach (ObjectSummary exposed in page.Where(bucket.Exposes))
                walk = walk with { Failure = await TryEncryptAsync(bucket, exposed, cancellationToken) ?? walk.Failure };
            walk = page.Count == VersionsPerPage
                ? walk with { Position = VersionPosition.After(page[^1]), FullPages = walk.FullPages + 1 }
                : walk with { Position = null };
        }

        if (walk.Position is null)
            await FinishAsync(bucket, walk, cancellationToken);
        await saved.SaveAsync(id, stamp, walk, cancellationToken);
        return due > 0 || walk.Position is null ? seen : 0;

        bool IsStepOver() => seen >= PagesPerStep * VersionsPerPage || clock.Underlying.GetElapsedTime(started) >= StepTime;
    }

    /// <summary>Replaces an unencrypted version in a public bucket with an encrypted copy.</summary>
    public async Task EncryptAsync(Bucket bucket, StoredObject version, CancellationToken cancellationToken)
    {
        ObjectAttributes encrypted = version.Summary.Attributes with { IsSealed = true };
        List<NewContent> copies = [];
        foreach (Part part in version.Parts)
        {
            await using ContentStore.Upload upload = await store.StartAsync(bucket, part.Size, encrypted, cancellationToken);
            await reader.CopyToAsync(await catalog.QueryAsync(db => db.LocateAsync(part.Segments)), upload.WriteAsync, cancellationToken);
            copies.Add(await upload.FinishAsync());
            await store.ProtectAsync(bucket, copies.SelectMany(static copy => copy.Stored), cancellationToken);
        }

        IEnumerable<Placement?> places = copies.SelectMany(static copy => copy.Stored).Select(static file => file.Placement);
        await disks.WaitForAsync(places.OfType<Placement>().Select(static place => place.Location.Blob), cancellationToken);
        await catalog.WriteAsync(db => ReplaceContentAsync(db, bucket, version.Summary.Id, copies), cancellationToken);
    }

    /// <summary>
    /// Returns whether a scan is due. A bucket is scanned four times a day, and whenever its settings change. Rules fall due at midnight,
    /// and a test that has moved the calendar past it expects their effect at once.
    /// </summary>
    private bool IsDue(Bucket bucket, Walk? last) => last is not { Position: null }
        || (clock.IsCalendar && Now.UtcTicks / setup.Settings.Day.Ticks > last.Started.UtcTicks / setup.Settings.Day.Ticks)
        || (Now - last.Started).Duration() >= setup.Settings.Day / 4
        || (last.Revision != bucket.Settings.Revision && (Now - last.Started).Duration() >= last.FullPages * RestPerPage);

    /// <summary>Applies the lifecycle rules, and returns the number of versions that were due for deletion.</summary>
    private async Task<int> ExpireAsync(Bucket bucket, List<ObjectSummary> page, VersionPosition start, CancellationToken cancellationToken)
    {
        Lifecycle rules = new(bucket.Settings, setup.Settings.Day);
        List<Task> deletions = [];
        string key = Encoding.UTF8.GetString(start.Key);
        long noncurrent = await catalog.QueryAsync(db => db.CountNoncurrentBeforeAsync(bucket, start));
        foreach (ObjectSummary version in page)
        {
            long newer = version.Key == key ? noncurrent : 0;
            if (rules.IsDue(version, newer, Now))
                deletions.Add(catalog.WriteAsync(db => DeleteIfDueAsync(db, bucket, version, newer), cancellationToken));
            (key, noncurrent) = (version.Key, version.Superseded is null ? 0 : newer + 1);
        }

        await Task.WhenAll(deletions);
        return deletions.Count;
    }

    /// <summary>Deletes a version if it is still due. The rules, its tags and its age may have changed since the page was read.</summary>
    private async Task DeleteIfDueAsync(SqlSession db, Bucket bucket, ObjectSummary seen, long newerNoncurrent)
    {
        KeyState state = await db.FindKeyAsync(bucket, seen.Key);
        Lifecycle rules = new(state.Bucket.Settings, setup.Settings.Day);
        if (await db.FindVersionsAsync([seen.Id]) is not [var version] || !rules.IsDue(version.Summary, newerNoncurrent, Now))
            return;

        if (version.Summary is { Superseded: null, IsMarker: false })
        {
            await db.DeleteKeyAsync(state, clock.Calendar.GetUtcNow(), EventOrigin.Lifecycle);
            return;
        }

        bool hidesVersions = version.Summary.Superseded is null && await db.HasOlderVersionAsync(bucket, version.Summary);
        if (hidesVersions || version.Summary.Attributes.FindLock(db.Earliest, bypassesGovernance: false) is not null)
            return;

        await db.DeleteVersionAsync(state.Bucket, version, bypassesGovernance: false);
        db.Events.AddDeletion(state.Bucket, version.Summary, EventOrigin.Lifecycle);
    }

    /// <summary>
    /// Encrypts a version. Failures are returned rather than thrown, so that an unreadable object does not block the rest.
    /// </summary>
    private async Task<string?> TryEncryptAsync(Bucket bucket, ObjectSummary exposed, CancellationToken cancellationToken)
    {
        if (await pause.FindCauseAsync(cancellationToken) is not null)
            return "moves are paused, because disks were replaced";

        try
        {
            if (await catalog.QueryAsync(db => db.FindVersionsAsync([exposed.Id])) is [var version])
                await EncryptAsync(bucket, version, cancellationToken);
            return null;
        }
        catch (Exception ex) when (!cancellationToken.IsCancellationRequested)
        {
            return ex.Message;
        }
    }

    private static async Task ReplaceContentAsync(SqlSession db, Bucket bucket, long id, List<NewContent> copies)
    {
        if (await db.FindVersionsAsync([id]) is not [{ Summary.Attributes.IsSealed: false } version])
            return;

        List<Part> parts = [];
        foreach ((Part part, NewContent copy) in version.Parts.Zip(copies))
            parts.Add(part with { Segments = await db.AddContentAsync(bucket.Id, copy) });
        db.MarkMoved([.. version.Segments.Select(static segment => segment.Extent)]);
        db.Release(version.Segments);
        ObjectSummary summary = version.Summary with { Attributes = version.Summary.Attributes with { IsSealed = true } };
        await db.UpdateVersionAsync(bucket, version with { Summary = summary, Parts = parts });
    }

    private async Task FinishAsync(Bucket bucket, Walk walk, CancellationToken cancellationToken)
    {
        await AbortUploadsAsync(bucket, cancellationToken);
        if (walk.Failure is { } failure)
        {
            await catalog.WriteAsync(db => ProgressTable.Forget(db, bucket.Id), cancellationToken);
            throw S3Exception.ServiceUnavailable(
                $"An object of '{bucket.Name}' that is no longer public could not be encrypted: {failure}");
        }

        if (bucket.Settings.HasExposedObjects)
            await catalog.WriteAsync(ClearAsync, cancellationToken);

        // Clear the flag only if the revision is unchanged. Every newly exposed object increments the revision.
        async Task ClearAsync(SqlSession db)
        {
            Bucket now = await db.RequireBucketAsync(bucket);
            if (now.Settings.Revision == walk.Revision)
                await db.SaveSettingsAsync(now, now.Settings with { HasExposedObjects = false });
        }
    }

    private async Task AbortUploadsAsync(Bucket bucket, CancellationToken cancellationToken)
    {
        Lifecycle rules = new(bucket.Settings, setup.Settings.Day);
        KeyRange all = new(bucket, prefix: "", delimiter: "");
        (string key, string token) = ("", "");
        while (rules.HasRules && await catalog.ReadAsync(db => all.ListUploadsAsync(db, key, token, limit: 100)) is [.., var last] uploads)
        {
            foreach (MultipartUpload upload in uploads.Where(upload => rules.IsDue(upload, Now)))
                await catalog.WriteAsync(db => db.DeleteUploadAsync(upload.Id), cancellationToken);
            (key, token) = (last.Key, last.Token);
        }
    }
}
