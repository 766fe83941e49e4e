using System.Globalization;
using Walrus.Client.S3;
using Walrus.Client.Text;
using Walrus.Runtime.Operations.Time;
using Walrus.S3.Catalog;
using Walrus.S3.Content.Room;
using Walrus.S3.Maintenance.Moving;
using Walrus.S3.Model;

namespace Walrus.S3.Maintenance.Rewinding;

/// <summary>The keys that a rewind may change. <c>OnlyDeleted</c> leaves every key that has an object as it is.</summary>
internal enum RewindScope { Everything, OnlyDeleted }

/// <summary>
/// Puts a bucket's keys back to a moment, by adding a version or a delete marker for each key that differs. Nothing is removed, so another
/// rewind undoes it, and an interrupted one can be repeated. Each step is one short transaction, and the client carries the position.
/// </summary>
internal sealed class Rewinder(CatalogDatabase catalog, StoreBudget budget, MoveWriter writer, NetworkClock clock)
{
    // A step lists this many keys, but compares fewer, because other writes wait for it.
    private const int KeysPerStep = 1000, ComparisonsPerStep = 200;

    private static readonly TimeSpan LeaseTime = TimeSpan.FromDays(1);

    private DateTimeOffset Now => clock.Calendar.GetUtcNow();

    /// <summary>Checks that a bucket can be rewound, and fixes the moment. This changes nothing.</summary>
    public async Task<S3RewindBody> BeginAsync(string name, S3RewindOrder order)
    {
        (Bucket bucket, long lastId) = await catalog.ReadAsync(async db => (await db.GetBucketAsync(name), await db.ReadLastIdAsync()));
        DateTimeOffset began = ToMilliseconds(Now);
        DateTimeOffset to = ToMilliseconds(order switch
        {
            { To: { } time, Ago: null } => time,
            { To: null, Ago: { Ticks: >= 0 } age } when age < began - DateTimeOffset.UnixEpoch => began - age,
            _ => throw S3Exception.InvalidArgument("A rewind needs either a time, or an age that does not reach back before 1970."),
        });
        if (to.ToUnixTimeSeconds() > began.ToUnixTimeSeconds())
            throw S3Exception.InvalidArgument($"{Show(to)} is in the future. On the server, it is {Show(began)}.");

        // A moment may stand for a whole second that has not ended yet.
        to = to < began ? to : began;
        S3RewindBody rewind = new(bucket.Id, order.Prefix, to, began, lastId, bucket.Settings.Undo is not null, DescribeLock(bucket));
        RequirePossible(bucket, rewind);
        DateTimeOffset? deleted = bucket.Settings.LastEarlyDeletion;
        return rewind with { DeletedEarly = deleted?.AddSeconds(1) > to ? deleted : null };
    }

    /// <summary>Counts and lists what would change among the next keys.</summary>
    public Task<S3RewindBody> CountAsync(string name, S3RewindBody rewind, RewindScope scope) => catalog.ReadAsync(async db =>
    {
        Bucket bucket = await GetBucketAsync(db, name, rewind);
        List<S3RewoundKey> listed = [];
        S3RewindBody next = await StepAsync(db, bucket, rewind, scope, change =>
        {
            listed.Add(change.Describe());
            return Task.CompletedTask;
        });
        string first = rewind.After is { } after ? after + '\0' : rewind.Prefix;
        long inSameSecond = next.After is { } last ? await db.CountInSecondAsync(bucket, (first, last), rewind.To) : 0;
        return next with { InSameSecond = next.InSameSecond + inSameSecond, Listed = [.. listed] };
    });

    /// <summary>Rewinds the next keys. Given a completed count, it checks that those changes fit, and starts at the first key.</summary>
    public async Task<S3RewindBody> ApplyAsync(
        string name, S3RewindBody rewind, RewindScope scope, EventOrigin origin, CancellationToken cancellationToken)
    {
        if (rewind.IsComplete)
        {
            if (rewind.Changes > 0)
                await RequireRoomAsync(rewind.RowBytes, cancellationToken);
            rewind = rewind.Restart();
        }

        S3RewindBody next = rewind;
        await catalog.WriteManyAsync(
            async db =>
            {
                Bucket bucket = await GetBucketAsync(db, name, rewind);

                // The new versions must be later than the time that undoes them, even if the clock has not moved since.
                DateTimeOffset time = new[] { Now, rewind.Began.AddMilliseconds(1) }.Max();
                next = await StepAsync(db, bucket, rewind, scope, change => change.ApplyAsync(db, time, origin));
                await UpdateLeaseAsync(db, await db.RequireBucketAsync(bucket), next);
            },
            cancellationToken);
        return next;
    }

    private static async Task<S3RewindBody> StepAsync(
        SqlSession db, Bucket bucket, S3RewindBody rewind, RewindScope scope, Func<KeyChange, Task> apply)
    {
        List<ObjectSummary> page = await new KeyRange(bucket, rewind.Prefix, delimiter: "").ListLatestAsync(db, rewind.After, KeysPerStep);
        int comparisons = 0;
        foreach (ObjectSummary latest in page)
        {
            if (comparisons == ComparisonsPerStep)
                return rewind;

            rewind = rewind with { After = latest.Key, Keys = rewind.Keys + 1 };
            if (latest.Id > rewind.LastId)
            {
                rewind = rewind with { Skipped = rewind.Skipped + 1 };
            }
            else if (!latest.WasWrittenBy(rewind.To, rewind.Began) && (scope == RewindScope.Everything || latest.IsMarker))
            {
                comparisons++;
                if (await KeyChange.FindAsync(db, bucket, latest.Key, rewind) is not { } change)
                    continue;
                await apply(change);
                rewind = change.AddTo(rewind);
            }
        }

        return rewind with { IsComplete = page.Count < KeysPerStep };
    }

    private static string? DescribeLock(Bucket bucket) => bucket.Settings.DefaultRetention is { } retention
        ? $"{retention.Mode.ToString().ToLowerInvariant()} mode for "
        + (retention.Years is { } years ? HumanText.Count(years, "year") : HumanText.Count(retention.Days ?? 0, "day"))
        : null;

    private static DateTimeOffset ToMilliseconds(DateTimeOffset time) =>
        DateTimeOffset.FromUnixTimeMilliseconds(time.ToUnixTimeMilliseconds());

    private static string Show(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);

    private static S3Exception Refuse(string reason) => new(409, "RewindRefused", reason);

    private async Task<Bucket> GetBucketAsync(SqlSession db, string name, S3RewindBody rewind)
    {
        Bucket bucket = await db.GetBucketAsync(name);
        RequirePossible(bucket.Id == rewind.BucketId ? bucket : throw S3Exception.NoSuchBucket(name), rewind);
        return bucket;
    }

    /// <summary>Every step checks this, because the settings may change, and a lease may end, between two steps.</summary>
    private void RequirePossible(Bucket bucket, S3RewindBody rewind)
    {
        if (bucket.Settings.Versioning != Versioning.Enabled)
        {
            throw Refuse(bucket.Settings.Versioning == Versioning.Off
                ? $"The bucket '{bucket.Name}' keeps no old versions. From now on, 'walrus s3 bucket set {bucket.Name} --undo 7d' would."
                : $"Versioning is suspended, so a rewind would remove objects. Run 'walrus s3 bucket set {bucket.Name} --versioning on'.");
        }

        if (bucket.Settings.FindReach(clock.Calendar) is { } reach && rewind.To < reach)
        {
            string cause = reach == bucket.Settings.Undo!.FindStart(Now)
                ? "when undo was set or lengthened"
                : $"because it keeps old versions for {HumanText.Duration(bucket.Settings.Undo.Period)}";
            throw Refuse(
                $"The bucket '{bucket.Name}' reaches back only to {Show(reach)}, {cause}. A rewind to {Show(rewind.To)} would hide the "
                + "objects whose old versions are gone.");
        }

        if (DescribeLock(bucket) != rewind.Lock || bucket.Settings.Undo is not null != rewind.HasUndo)
            throw Refuse($"The default retention or the undo of '{bucket.Name}' has changed since the plan was made.");
    }

    private async Task RequireRoomAsync(long rowBytes, CancellationToken cancellationToken)
    {
        await budget.MeasureAsync();
        await writer.MakeRoomAsync(budget.DemandOfSnapshotWith(rowBytes), cancellationToken);

        // Making room may have taken a snapshot, which leaves less for the next one.
        if (budget.FindShortage(budget.DemandOfSnapshotWith(rowBytes)) is { } shortage)
        {
            throw S3Exception.QuotaExceeded(budget.Explain(
                shortage,
                $"Nothing was rewound, because the next snapshot of the S3 database would need {shortage}. Free that much by deleting "
                + "versions that you do not need, or rewind one prefix at a time."));
        }
    }

    private async Task UpdateLeaseAsync(SqlSession db, Bucket bucket, S3RewindBody rewind)
    {
        DateTimeOffset now = Now;
        RewindLease? held = bucket.Settings.IsRewinding(now) ? bucket.Settings.Rewind : null;

        // The lease of a rewind to an earlier moment covers this one too, and that rewind may still need it.
        bool isCovered = held?.To <= rewind.To;
        RewindLease? wanted = rewind.IsComplete ? (held?.To < rewind.To ? held : null)
            : isCovered && held!.Until - now > LeaseTime / 2 ? held
            : new RewindLease(isCovered ? held!.To : rewind.To, now + LeaseTime);
        if (wanted != bucket.Settings.Rewind)
            await db.SaveSettingsAsync(bucket, bucket.Settings with { Rewind = wanted });
    }
}
