using System.Xml.Linq;
using Microsoft.AspNetCore.Http;
using Walrus.Grains.Time;
using Walrus.S3.Addressing;
using Walrus.S3.Names;
using Walrus.S3.Objects;
using Walrus.S3.Signing;
using static Walrus.S3.Bodies.S3Xml;

namespace Walrus.S3.Buckets;

/// <summary>Lists, creates and deletes buckets, and answers for the settings that clients probe.</summary>
internal sealed class BucketEndpoints(NameDatabase names, S3Options options, NetworkClock clock)
{
    private static readonly XNamespace Xsi = "http://www.w3.org/2001/XMLSchema-instance";

    private string Region => options.Settings.Region;

    public async Task ListAsync(S3Request request)
    {
        (string? prefix, string? after) = (request.Parameter("prefix"), request.Parameter("continuation-token"));
        int limit = (int)(request.Number("max-buckets", 1, 10_000) ?? int.MaxValue);
        Bucket[] buckets = [.. (await names.ReadAsync(db => db.ListBucketsAsync(request.Caller)))
            .Where(bucket => bucket.Name.StartsWith(prefix ?? "", StringComparison.Ordinal) && string.CompareOrdinal(bucket.Name, after) > 0)];
        await request.AnswerAsync(
            "ListAllMyBucketsResult",
            User("Owner", request.Caller.Key!.User),
            Element("Buckets", buckets.Take(limit).Select(
                bucket => Element("Bucket", Field("Name", bucket.Name), Field("CreationDate", bucket.Created), Field("BucketRegion", Region)))),
            Field("Prefix", prefix),
            Field("ContinuationToken", buckets.Length > limit ? buckets[limit - 1].Name : null));
    }

    /// <summary>Creating a bucket again succeeds for its owner, as in Amazon's first region, so that a retry is harmless.</summary>
    public async Task CreateAsync(S3Request request)
    {
        bool? isPublic = ObjectHeaders.ReadAcl(request);
        Bucket bucket = new(Id: 0, Bucket.RequireValidName(request.BucketName), request.Caller.Key!.User, isPublic ?? false, clock.Underlying.GetUtcNow());
        request.Caller.Require(Access.Write, bucket);
        ObjectHeaders.RefuseMissingFeatures(request);
        if (request.Document.Length > 0
            && Parse(request.Document, "CreateBucketConfiguration").Elements().FirstOrDefault(static setting => setting.HasElements) is { } unknown)
        {
            throw S3Exception.NotImplemented($"the bucket setting {unknown.Name.LocalName}");
        }

        await names.WriteAsync(request, async db =>
        {
            if (await db.FindBucketAsync(bucket.Name) is not { } existing)
                await db.InsertBucketAsync(bucket);
            else if (!request.Caller.Reaches(existing))
                throw new S3Exception(409, "BucketAlreadyExists", $"Another user has a bucket named '{bucket.Name}'.");
            else if (existing.IsPublic != bucket.IsPublic)
                throw new S3Exception(409, "BucketAlreadyOwnedByYou", $"The bucket '{bucket.Name}' exists and stays {(existing.IsPublic ? "public" : "private")}.");
        });
        request.Response.Headers.Location = $"/{bucket.Name}";
    }

    public Task HeadAsync(S3Request request)
    {
        request.Response.Headers["x-amz-bucket-region"] = Region;
        return Task.CompletedTask;
    }

    public async Task DeleteAsync(S3Request request)
    {
        await names.WriteAsync(request, db => db.DeleteBucketAsync(request.Bucket));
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
            request.Bucket.IsPublic ? Grant("Group", Element("Grantee", Field("URI", "http://acs.amazonaws.com/groups/global/AllUsers")), "READ") : null));

    private static XElement Grant(string type, XElement grantee, string permission)
    {
        grantee.Add(new XAttribute(XNamespace.Xmlns + "xsi", Xsi), new XAttribute(Xsi + "type", type));
        return Element("Grant", grantee, Field("Permission", permission));
    }
}
