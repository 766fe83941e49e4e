using Microsoft.AspNetCore.Http;
using Walrus.Client.Json;
using Walrus.Client.S3;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Time;
using Walrus.S3.Access;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Content.Room;
using Walrus.S3.Maintenance.Moving;
using Walrus.S3.Model;
using Walrus.S3.Notifications;
using Walrus.S3.Protocol.Admission;
using Walrus.S3.Protocol.Requests;

namespace Walrus.S3.Protocol.Endpoints;

/// <summary>Serves <c>GET /_walrus/status</c>: what the caller's buckets hold, what they cost, and how much more fits.</summary>
internal sealed class StatusEndpoint(
    S3Setup setup, CatalogDatabase catalog, BlobAccount account, BlobSizes sizes, ColumnStores columns, SpaceMeter meter,
    WebhookMonitor webhooks, MovePause pause, StoreBudget budget, NetworkClock clock)
{
    public async Task GetAsync(S3Request request)
    {
        // The status describes the parent and the server's funds, and the dashboard signs in with it.
        if (request.Caller.Session is not null)
            throw S3Exception.AccessDenied("A session cannot read the server's status.");

        S3StatusBody status = await catalog.ReadAsync(db => ReadAsync(db, request));
        if (request.Caller.Key!.IsRoot)
            status = status with { MovesPaused = await pause.FindCauseAsync(request.Aborted) };
        await request.Response.WriteAsJsonAsync(status, S3Json.Default.S3StatusBody);
    }

    /// <summary>Selects the buckets whose sizes the key may see. A key with a policy must be allowed to list the whole bucket.</summary>
    private static IEnumerable<Bucket> SelectListable(AccessRequest question, List<Bucket> buckets)
    {
        AccessContext whole = question.Context.With("s3:prefix", "").With("s3:delimiter", null).With("s3:max-keys", null);
        AccessRequest listing = question with { Action = S3Action.ListBucket, Context = whole };
        return AccessRules.SelectVisible(question, buckets)
            .Where(bucket => AccessRules.FindKeyPolicyRefusal(listing with { Bucket = bucket }) is null);
    }

    private static long ChargedBytes(IEnumerable<SpaceRow> groups) => groups.Sum(static group => group.Units) * BlobSizes.UnitBytes;

    private static bool IsReleased(SpaceRow group) => group.Kind == BlobKind.Released;

    private async Task<S3StatusBody> ReadAsync(SqlSession db, S3Request request)
    {
        Dictionary<long, BucketUsage> usage = await db.MeasureUsageAsync();
        List<SpaceRow> space = await db.ListSpaceAsync();
        ILookup<long, SpaceRow> spaceByBucket = space.ToLookup(static group => group.Bucket);
        List<S3BucketBody> buckets = [];
        var own = SelectListable(request.Permit.Question, await db.ListBucketsAsync()).ToDictionary(static bucket => bucket.Id);
        foreach (Bucket bucket in own.Values)
        {
            BucketUsage used = usage.GetValueOrDefault(bucket.Id) ?? new();
            buckets.Add(await DescribeAsync(db, request.Caller, bucket, used, [.. spaceByBucket[bucket.Id]]));
        }

        long units = BucketUsage.Sum(usage.Values).Units;
        bool isRoot = request.Caller.Key!.IsRoot;
        (long unsold, long spare) = (account.UnsoldBytes - budget.Reserve, account.SpareBytes);
        long freeing = ChargedBytes(space.Where(IsReleased));
        return new S3StatusBody(
            request.Caller.Key, account.Address.ToString(), account.Balance, account.CostPerEpoch(units), account.EpochsCovered(units),
            (await SnapshotState.ReadAsync(db)).Taken, [.. buckets], isRoot ? [.. await db.ListActiveHoldsAsync()] : null)
        {
            DefaultEncoding = setup.Settings.Encoding.ToName(),
            DefaultUndoSeconds = (long)setup.Settings.Undo.TotalSeconds,
            ReplacedUntil = isRoot ? await ReplacedBlobs.FindEndAsync(db) : null,
            Fallback = columns.FindFallbackCause(BucketEncoding.Compact),
            BalancedFallback = columns.FindFallbackCause(BucketEncoding.Balanced),
            FreeBytes = Math.Max(unsold, 0),
            ReusableBytes = Math.Max(spare + Math.Min(unsold, 0), 0),
            FreeingBytes = freeing,
            DiskBytes = EstimateDiskBytes(own.Keys.SelectMany(bucket => spaceByBucket[bucket])),
            Room = EstimateRoom(Math.Clamp((double)unsold + spare + freeing, 0, budget.RoomOnDisks)),
            Webhooks = await DescribeWebhooksAsync(db, own, isRoot),
        };
    }

    private async Task<S3WebhookBody[]> DescribeWebhooksAsync(SqlSession db, Dictionary<long, Bucket> own, bool isRoot)
    {
        ILookup<string, string> senders = own.Values
            .SelectMany(static bucket => bucket.Settings.Notifications ?? [], static (bucket, rule) => (rule.Target, bucket.Name))
            .ToLookup(static sender => sender.Target, static sender => sender.Name);
        S3WebhookBody[] listed = await webhooks.ReadAsync(db, includes: bucket => isRoot || own.ContainsKey(bucket));
        return Array.ConvertAll(listed, webhook => webhook with
        {
            Host = isRoot ? setup.Settings.Webhooks.FirstOrDefault(target => target.Name == webhook.Name)?.Url.Authority : null,
            Buckets = [.. senders[webhook.Name].Distinct()],
        });
    }

    private async Task<S3BucketBody> DescribeAsync(SqlSession db, Caller caller, Bucket bucket, BucketUsage used, List<SpaceRow> space)
    {
        ((long objects, long bytes), (long versions, long versionBytes)) = await db.MeasureAsync(bucket);
        (long uploads, long uploadBytes) = await db.MeasureUploadsAsync(bucket);
        long? quota = bucket.Settings.Quota;
        return new S3BucketBody(
            bucket.Name, bucket.Owner, AccessRules.IsPublic(bucket), bucket.Created, used.Blobs, account.CostPerEpoch(used.Units),
            used.PendingFiles, quota, quota is null ? null : bucket.Used)
        {
            HasPublicObjects = !bucket.IgnoresPublicAcls(setup.Settings.IgnoresPublicAcls) && await db.HasPublicObjectsAsync(bucket),
            Encoding = bucket.Encoding.ToName(),
            Size = new S3SizeBody(objects, bytes, versions, versionBytes),
            Undo = bucket.Settings.FindReach(clock.Calendar) is { } reach
                ? new S3UndoBody((long)bucket.Settings.GetUndoPeriod().TotalSeconds, reach, setup.Settings.Restrains(caller, bucket))
                : null,
            OpenUploads = uploads,
            UploadBytes = uploadBytes,
            Space = new S3SpaceBody(
                FullBytes: SumLive(static group => group.Encoding == BucketEncoding.Full),
                CompactBytes: SumLive(static group => group.Encoding == BucketEncoding.Compact),
                ConvertingBytes: SumLive(group => group.NeedsConversionTo(bucket.Encoding)),
                ChargedBytes: used.Units * BlobSizes.UnitBytes,
                FreeingBytes: ChargedBytes(space.Where(IsReleased)),
                BalancedBytes: SumLive(static group => group.Encoding == BucketEncoding.Balanced)),
        };

        long SumLive(Func<SpaceRow, bool> counts) => space.Where(counts).Sum(static group => group.Live);
    }

    private long EstimateDiskBytes(IEnumerable<SpaceRow> groups)
    {
        int nodes = account.CommitteeSize;
        return groups.Sum(group => IsReleased(group) ? 0 : sizes.DiskBytes(group.Live, group.Blobs, group.Encoding, nodes));
    }

    /// <summary>
    /// Estimates the bytes of large objects that fit in the capacity and on this process's disks. During a fallback, other buckets get
    /// full blobs too.
    /// </summary>
    private S3RoomBody EstimateRoom(double capacity)
    {
        ProcessSpaceBody[] measured = meter.Measure() is { } local ? [local] : [];
        return new S3RoomBody(Fit(BucketEncoding.Full), Fit(BucketEncoding.Compact), Fit(BucketEncoding.Balanced));

        long Fit(BucketEncoding wanted)
        {
            BucketEncoding encoding = columns.FindFallbackCause(wanted) is null ? wanted : BucketEncoding.Full;
            double bytes = Math.Min(capacity, SpaceMeter.FindDiskLimit(measured, sizes.Parameters.Shards, encoding.ToType()));
            return (long)(bytes * sizes.ExtentBytes(encoding) / sizes.EncodedLength(sizes.ExtentBytes(encoding), encoding));
        }
    }
}
