using System.Xml.Linq;
using Microsoft.AspNetCore.Http;
using Walrus.Client.S3;
using Walrus.Runtime.Operations.Time;
using Walrus.S3.Access;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Maintenance.Moving;
using Walrus.S3.Model;
using Walrus.S3.Protocol.Admission;
using Walrus.S3.Protocol.Documents;
using Walrus.S3.Protocol.Requests;
using static Walrus.S3.Protocol.Requests.S3Xml;
using static Walrus.S3.Protocol.Requests.XmlShape;

namespace Walrus.S3.Protocol.Endpoints;

/// <summary>Lists, creates, converts and deletes buckets.</summary>
internal sealed class BucketEndpoints(
    CatalogDatabase catalog, S3Setup setup, ColumnStores columns, ContentStore store, SharingCheck sharing, NetworkClock clock)
{
    private const string ArnHeader = "x-amz-bucket-arn";

    private string Region => setup.Settings.Region;

    public async Task ListAsync(S3Request request)
    {
        (string? prefix, string? after) = (request.Parameter("prefix"), request.Parameter("continuation-token")?.ToLowerInvariant());
        bool isInRegion = (request.Parameter("bucket-region") ?? Region) == Region;
        int limit = (int)(request.Number("max-buckets", 1, 10_000) ?? int.MaxValue);
        List<Bucket> all = await catalog.QueryAsync(BucketTable.ListBucketsAsync);
        Bucket[] buckets = Array.FindAll(AccessRules.SelectVisible(request.Permit.Question, all), IsOnPage);
        await request.AnswerAsync(
            "ListAllMyBucketsResult",
            User("Owner", request.Caller.Key!.User),
            Element("Buckets", buckets.Take(limit).Select(Describe)),
            Field("Prefix", prefix),
            Field("ContinuationToken", buckets.Length > limit ? buckets[limit - 1].Name.ToUpperInvariant() : null));

        bool IsOnPage(Bucket bucket) =>
            isInRegion && bucket.Name.StartsWith(prefix ?? "", StringComparison.Ordinal) && string.CompareOrdinal(bucket.Name, after) > 0;

        XElement Describe(Bucket bucket) => Element(
            "Bucket", Field("Name", bucket.Name), Second("CreationDate", bucket.Created), Field("BucketRegion", Region),
            Field("BucketArn", BucketPolicy.ArnPrefix + bucket.Name));
    }

    /// <summary>Creates a bucket. As in Amazon's us-east-1, the owner can create the same bucket again, so retries are harmless.</summary>
    public async Task CreateAsync(S3Request request)
    {
        Bucket bucket = ReadBucket(request).CreatedAs(ReadEncoding(request) ?? setup.Settings.Encoding);
        ObjectHeaders.RefuseMissingFeatures(request);
        RequestAccess.RefuseDeniedSettings(request, bucket);
        TimeSpan undo = ReadUndo(request) ?? (bucket.IsPublic ? TimeSpan.Zero : setup.Settings.Undo);
        bucket = bucket with { Settings = bucket.Settings.WithUndo(undo, clock.Calendar) };
        if (request.Found.Bucket is null)
        {
            columns.RequireSupport(bucket.Encoding);
            await store.AdmitSettingAsync(request, 2 * RowSize.Fixed + bucket.Settings.Encode().Length);
        }

        if ((request.Found.Bucket ?? await catalog.WriteAsync(db => TryInsertAsync(db, bucket), request.Aborted)) is { } existing)
            RequireSameBucket(request, existing, bucket);
        request.Response.Headers.Location = $"/{bucket.Name}";
        request.Response.Headers[ArnHeader] = BucketPolicy.ArnPrefix + bucket.Name;
    }

    /// <summary>Sets a bucket's encoding. This also lets maintenance merge the small blobs of earlier releases.</summary>
    public async Task SetEncodingAsync(S3Request request, string name)
    {
        BucketEncoding encoding = BucketEncodingNames.Parse("encoding", request.Parameter("encoding"));
        columns.RequireSupport(encoding);
        await catalog.WriteAsync(async db => await db.SetEncodingAsync(await db.GetBucketAsync(name), encoding), request.Aborted);

        // Until the check has finished, a backup must cover every blob. One step is enough for most catalogs.
        await sharing.StepAsync(request.Aborted);
        request.Response.StatusCode = StatusCodes.Status204NoContent;
    }

    public Task HeadAsync(S3Request request)
    {
        request.Response.Headers["x-amz-bucket-region"] = Region;
        request.Response.Headers[ArnHeader] = BucketPolicy.ArnPrefix + request.BucketName;
        return Task.CompletedTask;
    }

    public async Task GetSizeAsync(S3Request request)
    {
        ((long objects, long bytes), (long versions, long versionBytes)) = await catalog.ReadAsync(db => db.MeasureAsync(request.Bucket));
        await request.Response.WriteAsJsonAsync(new S3SizeBody(objects, bytes, versions, versionBytes), S3Json.Default.S3SizeBody);
    }

    public async Task DeleteAsync(S3Request request)
    {
        // Otherwise a stolen key could replace an empty bucket with one that has no undo.
        if (setup.Settings.Restrains(request.Caller, request.Bucket))
            throw UndoGuard.Refuse(request.Bucket, "delete the bucket");
        await catalog.WriteAsync(db => db.DeleteBucketAsync(request.Bucket), request.Aborted);
        request.Response.StatusCode = StatusCodes.Status204NoContent;
    }

    /// <summary>
    /// Reads the new bucket. The canned ACL public-read creates an open bucket. With any other ACL, the bucket's objects are encrypted.
    /// </summary>
    private static Bucket ReadBucket(S3Request request)
    {
        string name = Bucket.RequireValidName(request.BucketName), owner = request.Caller.Key!.User;
        Grant[]? acl = AclDocument.FromHeaders(request, owner, owner);
        bool isPublic = request.Header(AclDocument.CannedHeader) == "public-read";
        Bucket bucket = new(Id: 0, name, owner, isPublic, request.Now);
        if (acl?.IsOnlyFor(owner) == false)
            bucket = bucket with { Settings = bucket.Settings with { Acl = acl } };
        if (request.Header("x-amz-object-ownership") is { Length: > 0 } ownership)
            bucket = bucket with { Settings = BucketSettingEndpoints.WithOwnership(bucket, ownership) };
        if (bool.TryParse(request.Header("x-amz-bucket-object-lock-enabled"), out bool locks) && locks)
            bucket = bucket with { Settings = bucket.Settings with { HasLock = true, Versioning = Versioning.Enabled } };
        return bucket with { Settings = bucket.Settings with { Acl = isPublic ? null : bucket.Settings.Acl, Tags = ReadTags(request) } };
    }

    private static BucketEncoding? ReadEncoding(S3Request request) =>
        request.Header(S3Extensions.EncodingHeader) is { } name ? BucketEncodingNames.Parse(S3Extensions.EncodingHeader, name) : null;

    /// <summary>Only the root key may choose the period, because a stolen key could otherwise evade the server's default.</summary>
    private static TimeSpan? ReadUndo(S3Request request) => request.Header(UndoPeriod.Header) switch
    {
        null => null,
        _ when !request.Caller.Key!.IsRoot => throw S3Exception.AccessDenied("Only the root key may set a bucket's undo."),
        string text => UndoRules.ParsePeriod(UndoPeriod.Header, text),
    };

    private static Tag[]? ReadTags(S3Request request)
    {
        XmlShape shape = One(
            "CreateBucketConfiguration",
            "LocationConstraint", One("Tags", TagDocument.Tags), Unsupported("Location"), Unsupported("Bucket"));
        XElement? settings = request.Document.Length > 0 ? Parse(request.Document, shape) : null;
        if (settings?.Elements().FirstOrDefault(static child => child is { HasElements: true, Name.LocalName: not "Tags" }) is { } other)
            throw S3Exception.NotImplemented($"the bucket setting {other.Name.LocalName}");
        return TagDocument.ReadSet(settings.Child("Tags"), TagDocument.MaxOnBucket);
    }

    /// <summary>Inserts the bucket, or returns the existing bucket with that name.</summary>
    private static async Task<Bucket?> TryInsertAsync(SqlSession db, Bucket bucket)
    {
        if (await db.FindBucketAsync(bucket.Name) is { } existing)
            return existing;
        await BucketSettingEndpoints.RequireUsersAsync(db, bucket.Settings.Acl, bucket.Owner);
        await db.InsertBucketAsync(bucket);
        return null;
    }

    /// <summary>
    /// Throws if the request specifies settings that the existing bucket does not have, because creating it again changes nothing.
    /// </summary>
    private static void RequireSameBucket(S3Request request, Bucket existing, Bucket wanted)
    {
        if (!request.Caller.Reaches(existing))
            throw S3Exception.OfBucket(409, "BucketAlreadyExists", existing.Name, $"Another user has a bucket named '{existing.Name}'.");

        (BucketSettings has, BucketSettings asks) = (existing.Settings, wanted.Settings);
        bool opens = asks.IsOpen && !has.IsOpen;
        bool reconfigures = (asks.HasLock && !has.HasLock) || (asks.Ownership ?? has.Ownership) != has.Ownership
            || asks.Acl?.SequenceEqual(has.Acl ?? []) == false || asks.Tags?.SequenceEqual(has.Tags ?? []) == false
            || (ReadEncoding(request) ?? existing.Encoding) != existing.Encoding
            || (ReadUndo(request) ?? has.GetUndoPeriod()) != has.GetUndoPeriod();
        if ((opens || reconfigures) && request.Found.Bucket is not null && !request.Permit.Allows(S3Action.PutBucketAcl))
            throw S3Exception.AccessDenied($"The key {request.Caller.Key!.AccessKey} may not reconfigure the bucket '{existing.Name}'.");

        // Reject a request for a private bucket if the existing one is public. A request without an ACL counts as private, unless its key
        // is limited to certain buckets. Such a key cannot create buckets, so it is only checking that the bucket exists.
        bool asksForPrivate = !asks.IsOpen && (request.Caller.Key!.Bucket is null || request.Header(AclDocument.CannedHeader) is not null);
        if (opens || reconfigures || (asksForPrivate && has.IsOpen))
        {
            string state = reconfigures ? "as it is" : has.IsOpen ? "public" : "private";
            throw S3Exception.OfBucket(
                409, "BucketAlreadyOwnedByYou", existing.Name, $"The bucket '{existing.Name}' exists and stays {state}.");
        }
    }
}
