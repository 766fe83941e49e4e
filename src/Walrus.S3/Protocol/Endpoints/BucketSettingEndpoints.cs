using System.Text;
using System.Text.Json.Nodes;
using System.Xml.Linq;
using Microsoft.AspNetCore.Http;
using Walrus.Client.Text;
using Walrus.S3.Access;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Model;
using Walrus.S3.Protocol.Admission;
using Walrus.S3.Protocol.Documents;
using Walrus.S3.Protocol.Requests;
using static Walrus.S3.Protocol.Requests.S3Xml;
using static Walrus.S3.Protocol.Requests.XmlShape;

namespace Walrus.S3.Protocol.Endpoints;

/// <summary>Describes how a bucket subresource is read, replaced and deleted, and which action each of these operations requires.</summary>
internal sealed record BucketSetting(S3Action Get, Func<S3Request, Task> AnswerAsync)
{
    public S3Action? Put { get; init; }

    /// <summary>Reads the request body, and returns the requested change.</summary>
    public Func<S3Request, Func<Bucket, BucketSettings>>? Read { get; init; }

    public Func<BucketSettings, BucketSettings>? Remove { get; init; }

    public S3Action? Delete => Put switch
    {
        S3Action.PutBucketPolicy => S3Action.DeleteBucketPolicy,
        S3Action.PutBucketWebsite => S3Action.DeleteBucketWebsite,
        _ => Put,
    };
}

/// <summary>
/// The endpoints for bucket settings, with one table entry per setting. Each change is applied to the settings as read in its transaction.
/// </summary>
internal sealed class BucketSettingEndpoints(CatalogDatabase catalog, S3Setup setup, ContentStore store)
{
    private const string TransitionHeader = "x-amz-transition-default-minimum-object-size";

    private static readonly string[] TransitionMinimums = ["all_storage_classes_128K", "varies_by_storage_class"];

    // MinIO's clients spell MfaDelete in both ways.
    private static readonly XmlShape VersioningShape =
        One("VersioningConfiguration", "Status", "MfaDelete", "MFADelete", "ExcludeFolders", Unsupported("ExcludedPrefixes"));

    private static readonly XmlShape EncryptionShape = One("ServerSideEncryptionConfiguration", One(
        "Rule", One("ApplyServerSideEncryptionByDefault", "SSEAlgorithm", "KMSMasterKeyID"), "BucketKeyEnabled",
        One("BlockedEncryptionTypes", Many("EncryptionType"))));

    private readonly Dictionary<string, BucketSetting> _settings = new()
    {
        ["location"] = new(S3Action.GetBucketLocation, request => request.AnswerAsync(
            "LocationConstraint", setup.Settings.Region == "us-east-1" ? null : setup.Settings.Region)),
        ["requestPayment"] = new(S3Action.GetBucketRequestPayment, static request => request.AnswerAsync(
            "RequestPaymentConfiguration", Field("Payer", "BucketOwner"))),
        ["website"] = new(S3Action.GetBucketWebsite, Answer(
            "website", "NoSuchWebsiteConfiguration",
            static bucket => bucket.Settings.Website is { } website ? WebsiteDocument.Describe(website) : null))
        {
            Put = S3Action.PutBucketWebsite,
            Read = Replace(WebsiteDocument.Read, static (settings, website) => settings with { Website = website }),
            Remove = static settings => settings with { Website = null },
        },
        ["replication"] = new(
            S3Action.GetReplicationConfiguration, Answer("replication", "ReplicationConfigurationNotFoundError", static _ => null))
        {
            Put = S3Action.PutReplicationConfiguration,
            Remove = static settings => settings,
        },
        ["accelerate"] = new(S3Action.GetAccelerateConfiguration, static request => request.AnswerAsync("AccelerateConfiguration")),
        ["logging"] = AlwaysEmpty(
            One("BucketLoggingStatus", Unsupported("LoggingEnabled")), "logging", S3Action.GetBucketLogging, S3Action.PutBucketLogging),
        ["notification"] = new(S3Action.GetBucketNotification, static request => request.AnswerAsync(
            NotificationDocument.Describe(request.Bucket.Settings.Notifications))),
        ["policyStatus"] = new(S3Action.GetBucketPolicyStatus, static request => request.AnswerAsync(
            "PolicyStatus", Field("IsPublic", AccessRules.IsPublic(request.Bucket)))),
        ["acl"] = new(
            S3Action.GetBucketAcl, static request => AclDocument.AnswerAsync(request, request.Bucket.Settings.Acl, request.Bucket.Owner))
        {
            Put = S3Action.PutBucketAcl,
            Read = ReadAcl,
        },
        ["policy"] = new(S3Action.GetBucketPolicy, AnswerPolicyAsync)
        {
            Put = S3Action.PutBucketPolicy,
            Remove = static settings => settings with { Policy = null, IsOpen = false, WasOpen = false },
        },
        ["ownershipControls"] = new(
            S3Action.GetBucketOwnershipControls, Answer("ownership", "OwnershipControlsNotFoundError", DescribeOwnership))
        {
            Put = S3Action.PutBucketOwnershipControls,
            Read = ReadOwnership,
            Remove = static settings => settings with { Ownership = null },
        },
        ["publicAccessBlock"] = new(
            S3Action.GetBucketPublicAccessBlock,
            Answer(
                "public access block", "NoSuchPublicAccessBlockConfiguration",
                bucket => FindPublicAccess(bucket, setup.Settings) is { } block ? DescribePublicAccess(block) : null))
        {
            Put = S3Action.PutBucketPublicAccessBlock,
            Read = Replace(ReadPublicAccess, static (settings, block) => settings with { PublicAccess = block }),
            Remove = static settings => settings with { PublicAccess = null, IsUnblocked = true },
        },
        ["versioning"] = new(S3Action.GetBucketVersioning, static request => request.AnswerAsync(
            "VersioningConfiguration",
            Field("Status", request.Bucket.Settings.Versioning is not Versioning.Off and var state ? $"{state}" : null)))
        {
            Put = S3Action.PutBucketVersioning,
            Read = request => ReadVersioning(request, setup.Settings),
        },
        ["object-lock"] = new(
            S3Action.GetBucketObjectLockConfiguration, Answer("object-lock", "ObjectLockConfigurationNotFoundError", DescribeLock))
        {
            Put = S3Action.PutBucketObjectLockConfiguration,
            Read = Replace(LockDocument.ReadDefault, EnableLock),
        },
        ["cors"] = new(S3Action.GetBucketCORS, Answer(
            "CORS", "NoSuchCORSConfiguration", static bucket => bucket.Settings.Cors is { } rules ? CorsDocument.Describe(rules) : null))
        {
            Put = S3Action.PutBucketCORS,
            Read = Replace(CorsDocument.Read, static (settings, rules) => settings with { Cors = rules }),
            Remove = static settings => settings with { Cors = null },
        },
        ["lifecycle"] = new(S3Action.GetLifecycleConfiguration, AnswerLifecycleAsync)
        {
            Put = S3Action.PutLifecycleConfiguration,
            Read = ReadLifecycle,
            Remove = static settings => settings with { Lifecycle = null },
        },
        ["tagging"] = new(S3Action.GetBucketTagging, Answer(
            "tagging", "NoSuchTagSet", static bucket => bucket.Settings.Tags is { } tags ? TagDocument.Describe(tags) : null))
        {
            Put = S3Action.PutBucketTagging,
            Read = Replace(
                static body => TagDocument.Read(body, TagDocument.MaxOnBucket), static (settings, tags) => settings with { Tags = tags }),
            Remove = static settings => settings with { Tags = null },
        },
        ["encryption"] = new(
            S3Action.GetEncryptionConfiguration, Answer("encryption", "ServerSideEncryptionConfigurationNotFoundError", DescribeEncryption))
        {
            Put = S3Action.PutEncryptionConfiguration,
            Read = Replace(ReadEncryption, static (settings, encrypts) => settings with { EncryptsAll = encrypts }),
            Remove = static settings => settings with { EncryptsAll = false },
        },
    };

    public BucketSetting? Find(string subresource) => _settings.GetValueOrDefault(subresource);

    public async Task PutAsync(S3Request request, BucketSetting setting)
    {
        await ChangeAsync(request, setting.Read!(request));

        // As on Amazon S3, PutBucketTagging responds with 204 No Content.
        if (setting.Put is S3Action.PutBucketTagging)
            request.Response.StatusCode = StatusCodes.Status204NoContent;
    }

    public async Task PutPolicyAsync(S3Request request)
    {
        HashSet<string> users = [request.Bucket.Owner, .. await catalog.QueryAsync(AccessKeyTable.ListUsersAsync)];
        await ChangeAsync(request, ReadPolicy(request, users));
        request.Response.StatusCode = StatusCodes.Status204NoContent;
    }

    public async Task DeleteAsync(S3Request request, BucketSetting setting)
    {
        await ChangeAsync(request, bucket => setting.Remove!(bucket.Settings));
        request.Response.StatusCode = StatusCodes.Status204NoContent;
    }

    public async Task ChangeAsync(S3Request request, Func<Bucket, BucketSettings> change)
    {
        long growth = change(request.Bucket).Encode().Length - request.Bucket.Settings.Encode().Length;
        await store.AdmitSettingAsync(request, growth);
        await catalog.WriteAsync(SaveAsync, request.Aborted);

        async Task SaveAsync(SqlSession db)
        {
            Bucket now = await db.RequireBucketAsync(request.Bucket);
            BucketSettings changed = change(now);
            if (changed.Acl != now.Settings.Acl)
                await RequireUsersAsync(db, changed.Acl, now.Owner);
            await db.SaveSettingsAsync(now, changed);
        }
    }

    /// <summary>
    /// Rejects grants to unknown users, because a grant to a misspelled name would go to whoever is later given that name.
    /// </summary>
    public static async Task RequireUsersAsync(SqlSession db, Grant[]? acl, params string?[] known)
    {
        if (acl is null)
            return;
        foreach (string? user in acl.Select(static grant => grant.User).Except([null, S3Setup.RootUser, .. known]))
        {
            if (!await db.HasUserAsync(user!))
                throw S3Exception.InvalidArgument($"The ACL names the unknown user '{user}'.");
        }
    }

    public static BucketSettings WithOwnership(Bucket bucket, string? name)
    {
        if (!Enum.GetNames<Ownership>().Contains(name))
            throw S3Exception.InvalidValue("ObjectOwnership", name, string.Join(", ", Enum.GetNames<Ownership>()));
        Ownership ownership = Enum.Parse<Ownership>(name!);
        bool isShared = bucket.Settings.IsOpen || bucket.Settings.Acl?.IsOnlyFor(bucket.Owner) == false;
        return ownership == Ownership.BucketOwnerEnforced && isShared
            ? throw new S3Exception(400, "InvalidBucketAclWithObjectOwnership", "BucketOwnerEnforced needs a bucket whose ACL is private.")
            : bucket.Settings with { Ownership = ownership };
    }

    private static Func<S3Request, Task> Answer(string name, string missingCode, Func<Bucket, XElement?> describe) => request =>
        request.AnswerAsync(describe(request.Bucket) ?? throw Missing(request, name, missingCode));

    private static S3Exception Missing(S3Request request, string name, string code) =>
        S3Exception.OfBucket(404, code, request.BucketName, $"The bucket has no {name} configuration.");

    /// <summary>Creates the setting of an unsupported feature. Provisioning tools still read it and write an empty value.</summary>
    private static BucketSetting AlwaysEmpty(XmlShape root, string feature, S3Action get, S3Action put) =>
        new(get, request => request.AnswerAsync(root.Name))
        {
            Put = put,
            Read = request => Parse(request.Document, root).HasElements
                ? throw S3Exception.NotImplemented(feature)
                : static bucket => bucket.Settings,
        };

    private static Func<S3Request, Func<Bucket, BucketSettings>> Replace<T>(
        Func<byte[], T> read, Func<BucketSettings, T, BucketSettings> apply) =>
        request =>
        {
            T value = read(request.Document);
            return bucket => apply(bucket.Settings, value);
        };

    private static Func<Bucket, BucketSettings> ReadAcl(S3Request request)
    {
        Grant[] acl = AclDocument.Read(request, request.Bucket.Owner, request.Bucket.Owner);
        return bucket =>
        {
            AclDocument.RequireAllowed(acl, bucket);
            if (bucket.Settings.Acl is null && AclDocument.RepeatsDefault(request, acl, bucket, bucket.Owner))
                return bucket.Settings;
            return bucket.Settings with { Acl = acl, IsOpen = bucket.Settings.IsOpen && acl.Any(static grant => grant.LetsAllRead) };
        };
    }

    private static Task AnswerPolicyAsync(S3Request request)
    {
        string policy = BucketPolicy.TextOf(request.Bucket) ?? throw Missing(request, "policy", "NoSuchBucketPolicy");
        (request.Response.ContentType, request.Response.ContentLength) = ("application/json", Encoding.UTF8.GetByteCount(policy));
        return request.Response.WriteAsync(policy);
    }

    /// <summary>
    /// Reads a new policy. A bucket that was created public reports an equivalent policy, so setting a different one replaces its public
    /// access.
    /// </summary>
    private static Func<Bucket, BucketSettings> ReadPolicy(S3Request request, IReadOnlySet<string> users)
    {
        string text = DecodePolicy(request.Document);
        BucketPolicy policy = new(text, request.BucketName);
        PolicyDocument.RequireUnicode(text);
        string? shown = BucketPolicy.TextOf(request.Bucket);
        bool isUnchanged = shown is not null && JsonNode.DeepEquals(JsonNode.Parse(shown), JsonNode.Parse(text));

        // Reject a Deny statement that can never match, because it would give no protection. Such an Allow opens nothing,
        // and programs send them.
        if (!isUnchanged && policy.FindDeadParts(users).FirstOrDefault(static part => part.Effect == Effect.Deny).Reason is { } dead)
            throw PolicyDocument.Malformed(dead);

        return bucket => bucket.Settings switch
        {
            { PublicAccess.BlockPublicPolicy: true } when policy.IsPublic =>
                throw S3Exception.AccessDenied("The bucket blocks public policies."),
            { IsOpen: true, Policy: null } when isUnchanged && request.Bucket.Settings.IsOpen => bucket.Settings,
            var settings => settings with { Policy = text, IsOpen = false, WasOpen = settings.IsOpen || settings.WasOpen },
        };
    }

    /// <summary>Decodes a policy. Windows editors add a byte order mark, and PowerShell writes UTF-16.</summary>
    private static string DecodePolicy(byte[] document) =>
        TextFile.TryDecode(document) ?? throw PolicyDocument.Malformed("A policy must be UTF-8, or UTF-16 with a byte order mark.");

    private static Func<Bucket, BucketSettings> ReadOwnership(S3Request request)
    {
        XmlShape shape = One("OwnershipControls", One("Rule", "ObjectOwnership"));
        string? name = Parse(request.Document, shape).Child("Rule").Text("ObjectOwnership");
        return bucket => WithOwnership(bucket, name);
    }

    private static XElement? DescribeOwnership(Bucket bucket) => bucket.Settings.Ownership is { } ownership
        ? Element("OwnershipControls", Element("Rule", Field("ObjectOwnership", $"{ownership}")))
        : null;

    private static PublicAccessBlock ReadPublicAccess(byte[] document)
    {
        string[] names = ["BlockPublicAcls", "IgnorePublicAcls", "BlockPublicPolicy", "RestrictPublicBuckets"];
        XElement xml = Parse(document, One("PublicAccessBlockConfiguration", [.. names]));
        bool[] flags = Array.ConvertAll(names, name => xml.Flag(name) ?? false);
        return new PublicAccessBlock(flags[0], flags[1], flags[2], flags[3]);
    }

    private static PublicAccessBlock? FindPublicAccess(Bucket bucket, S3Settings server) =>
        bucket.HasDefaultBlock && server.IgnoresPublicAcls != false ? PublicAccessBlock.Default : bucket.Settings.PublicAccess;

    private static XElement DescribePublicAccess(PublicAccessBlock block) => Element(
        "PublicAccessBlockConfiguration",
        Field("BlockPublicAcls", block.BlockPublicAcls), Field("IgnorePublicAcls", block.IgnorePublicAcls),
        Field("BlockPublicPolicy", block.BlockPublicPolicy), Field("RestrictPublicBuckets", block.RestrictPublicBuckets));

    private static Func<Bucket, BucketSettings> ReadVersioning(S3Request request, S3Settings server)
    {
        XElement xml = Parse(request.Document, VersioningShape);
        if (xml.Text("MfaDelete") == "Enabled" || xml.Text("MFADelete") == "Enabled")
            throw S3Exception.NotImplemented("MFA delete; use an object lock");
        if (xml.Text("ExcludeFolders") == "true" || xml.Elements().Any(static element => element.Name.LocalName == "ExcludedPrefixes"))
        {
            throw S3Exception.NotImplemented(
                "exclusions from versioning. Use 'walrus s3 bucket set NAME --versioning on', and a lifecycle rule for old versions");
        }

        Versioning state = xml.Text("Status") switch
        {
            "Enabled" => Versioning.Enabled,
            "Suspended" => Versioning.Suspended,
            null => throw new S3Exception(400, "IllegalVersioningConfigurationException", "The document has no Status."),
            _ => throw S3Exception.MalformedXml("The Status must be Enabled or Suspended."),
        };
        return bucket => bucket.Settings switch
        {
            var settings when state == Versioning.Enabled => settings with { Versioning = state },
            { HasLock: true } =>
                throw new S3Exception(409, "InvalidBucketState", "A bucket with an object lock cannot suspend versioning."),
            _ when server.Restrains(request.Caller, bucket) => throw UndoGuard.Refuse(bucket, "suspend versioning"),

            // Overwritten objects are no longer kept, so the bucket can no longer promise undo.
            var settings => settings with { Versioning = state, Undo = null },
        };
    }

    private static BucketSettings EnableLock(BucketSettings settings, DefaultRetention? retention) =>
        settings.Versioning == Versioning.Enabled
            ? settings with { HasLock = true, DefaultRetention = retention }
            : throw new S3Exception(409, "InvalidBucketState", "An object lock needs a bucket whose versioning is enabled.");

    private static XElement? DescribeLock(Bucket bucket) =>
        bucket.Settings.HasLock ? LockDocument.DescribeDefault(bucket.Settings.DefaultRetention) : null;

    private static Task AnswerLifecycleAsync(S3Request request)
    {
        BucketSettings settings = request.Bucket.Settings;
        request.Response.Headers[TransitionHeader] = settings.TransitionMinimum ?? TransitionMinimums[0];
        return request.AnswerAsync(
            LifecycleDocument.Describe(settings.Lifecycle ?? throw Missing(request, "lifecycle", "NoSuchLifecycleConfiguration")));
    }

    private static Func<Bucket, BucketSettings> ReadLifecycle(S3Request request)
    {
        LifecycleRule[] rules = LifecycleDocument.Read(request.Document);
        string minimum = request.Header(TransitionHeader) ?? TransitionMinimums[0];
        request.Response.Headers[TransitionHeader] = TransitionMinimums.Contains(minimum)
            ? minimum
            : throw S3Exception.InvalidRequest($"{TransitionHeader} must be {string.Join(" or ", TransitionMinimums)}.");
        return bucket => bucket.Settings with { Lifecycle = rules, TransitionMinimum = minimum };
    }

    private static bool ReadEncryption(byte[] document)
    {
        XElement? rule = Parse(document, EncryptionShape).Child("Rule");
        if (rule.Child("BlockedEncryptionTypes").Children("EncryptionType").Any(static type => type.Value != "NONE"))
            throw S3Exception.NotImplemented("BlockedEncryptionTypes; deny them in a policy");
        return rule.Child("ApplyServerSideEncryptionByDefault").Text("SSEAlgorithm") switch
        {
            EncryptionHeaders.Aes256 => true,
            "aws:kms" or "aws:kms:dsse" => throw S3Exception.NotImplemented($"KMS; use {EncryptionHeaders.Aes256}"),
            _ => throw S3Exception.MalformedXml($"The SSEAlgorithm must be {EncryptionHeaders.Aes256}."),
        };
    }

    private static XElement? DescribeEncryption(Bucket bucket) => bucket.IsOpen && !bucket.Settings.EncryptsAll ? null : Element(
        "ServerSideEncryptionConfiguration",
        Element(
            "Rule", Element("ApplyServerSideEncryptionByDefault", Field("SSEAlgorithm", EncryptionHeaders.Aes256)),
            Field("BucketKeyEnabled", false)));
}
