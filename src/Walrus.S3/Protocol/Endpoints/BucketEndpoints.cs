using System.Xml.Linq;
using Microsoft.AspNetCore.Http;
using Walrus.Grains.Time;
using Walrus.S3.Access;
using Walrus.S3.Catalog;
using Walrus.S3.Model;
using Walrus.S3.Protocol.Requests;
using static Walrus.S3.Protocol.Requests.S3Xml;

namespace Walrus.S3.Protocol.Endpoints;

/// <summary>Lists, creates and deletes buckets, and answers for the settings that clients probe.</summary>
internal sealed class BucketEndpoints(CatalogDatabase catalog, S3Options options, NetworkClock clock)
{
    private const string AllUsers = "http://acs.amazonaws.com/groups/global/AllUsers";

    private static readonly XNamespace Xsi = "http://www.w3.org/2001/XMLSchema-instance";

    private string Region => options.Settings.Region;

    public async Task ListAsync(S3Request request)
    {
        (string? prefix, string? after) = (request.Parameter("prefix"), request.Parameter("continuation-token"));
        int limit = (int)(request.Number("max-buckets", 1, 10_000) ?? int.MaxValue);
        Bucket[] buckets = [.. (await catalog.QueryAsync(BucketTable.ListBucketsAsync)).Where(request.Caller.Reaches).Where(IsOnPage)];
        await request.AnswerAsync(
            "ListAllMyBucketsResult",
            User("Owner", request.Caller.Key!.User),
            Element("Buckets", buckets.Take(limit).Select(Describe)),
            Field("Prefix", prefix),
            Field("ContinuationToken", buckets.Length > limit ? buckets[limit - 1].Name : null));

        bool IsOnPage(Bucket bucket) =>
            bucket.Name.StartsWith(prefix ?? "", StringComparison.Ordinal) && string.CompareOrdinal(bucket.Name, after) > 0;

        XElement Describe(Bucket bucket) =>
            Element("Bucket", Field("Name", bucket.Name), Field("CreationDate", bucket.Created), Field("BucketRegion", Region));
    }

    /// <summary>Creating a bucket again succeeds for its owner, as in Amazon's first region, so that a retry is harmless.</summary>
    public async Task CreateAsync(S3Request request)
    {
        bool? isPublic = ObjectHeaders.ReadAcl(request);
        string name = Bucket.RequireValidName(request.BucketName);
        ObjectHeaders.RefuseMissingFeatures(request);
        IEnumerable<XElement> settings = request.Document.Length > 0 ? Parse(request.Document, "CreateBucketConfiguration").Elements() : [];
        if (settings.FirstOrDefault(static setting => setting.HasElements) is { } unknown)
            throw S3Exception.NotImplemented($"the bucket setting {unknown.Name.LocalName}");

        Bucket bucket = new(Id: 0, name, request.Caller.Key!.User, isPublic ?? false, clock.Underlying.GetUtcNow());
        await catalog.WriteAsync(
            async db =>
            {
                // The bucket may have been deleted since the request was authorized.
                Bucket? existing = await db.FindBucketAsync(name);
                AccessRules.Authorize(request.Caller, S3Action.CreateBucket, existing);
                if (existing is null)
                    await db.InsertBucketAsync(bucket);
                else
                    RequireSameBucket(request.Caller, existing, isPublic);
            },
            request.Aborted);
        request.Response.Headers.Location = $"/{name}";
    }

    public Task HeadAsync(S3Request request)
    {
        request.Response.Headers["x-amz-bucket-region"] = Region;
        return Task.CompletedTask;
    }

    public async Task DeleteAsync(S3Request request)
    {
        await catalog.WriteAsync(db => db.DeleteBucketAsync(request.Bucket), request.Aborted);
        request.Response.StatusCode = StatusCodes.Status204NoContent;
    }

    /// <summary>No setting can be changed, so every bucket answers like a new one.</summary>
    public Task GetSettingAsync(S3Request request, string setting) => setting switch
    {
        "location" => request.AnswerAsync("LocationConstraint", Region == "us-east-1" ? null : Region),
        "versioning" => request.AnswerAsync("VersioningConfiguration"),
        "requestPayment" => request.AnswerAsync("RequestPaymentConfiguration", Field("Payer", "BucketOwner")),
        "acl" => AnswerAclAsync(request),
        _ => throw new S3Exception(404, setting switch
        {
            "object-lock" => "ObjectLockConfigurationNotFoundError",
            "policy" => "NoSuchBucketPolicy",
            "cors" => "NoSuchCORSConfiguration",
            "lifecycle" => "NoSuchLifecycleConfiguration",
            "tagging" => "NoSuchTagSet",
            "website" => "NoSuchWebsiteConfiguration",
            "encryption" => "ServerSideEncryptionConfigurationNotFoundError",
            _ => throw S3Exception.NotImplemented($"GET ?{setting}"),
        }, $"The bucket has no {setting} configuration."),
    };

    /// <summary>The access control list of a bucket, and of every object in it.</summary>
    public static Task AnswerAclAsync(S3Request request) => request.AnswerAsync(
        "AccessControlPolicy",
        User("Owner", request.Bucket.Owner),
        Element(
            "AccessControlList",
            Grant("CanonicalUser", User("Grantee", request.Bucket.Owner), "FULL_CONTROL"),
            request.Bucket.IsPublic ? Grant("Group", Element("Grantee", Field("URI", AllUsers)), "READ") : null));

    private static void RequireSameBucket(Caller caller, Bucket existing, bool? isPublic)
    {
        if (!caller.Reaches(existing))
            throw new S3Exception(409, "BucketAlreadyExists", $"Another user has a bucket named '{existing.Name}'.");
        if (isPublic == true && !existing.IsPublic)
            AccessRules.Authorize(caller, S3Action.ConfigureBucket, existing);

        // A key for one bucket creates nothing, so it does not ask for the default.
        bool wantsPublic = isPublic ?? (caller.Key!.Bucket is not null && existing.IsPublic);
        if (wantsPublic != existing.IsPublic)
        {
            string access = existing.IsPublic ? "public" : "private";
            throw new S3Exception(409, "BucketAlreadyOwnedByYou", $"The bucket '{existing.Name}' exists and stays {access}.");
        }
    }

    private static XElement Grant(string type, XElement grantee, string permission)
    {
        grantee.Add(new XAttribute(XNamespace.Xmlns + "xsi", Xsi), new XAttribute(Xsi + "type", type));
        return Element("Grant", grantee, Field("Permission", permission));
    }
}
