using System.Xml.Linq;
using Walrus.Client.S3;
using Walrus.S3.Model;
using Walrus.S3.Protocol.Requests;
using static Walrus.S3.Protocol.Requests.S3Xml;
using static Walrus.S3.Protocol.Requests.XmlShape;

namespace Walrus.S3.Protocol.Documents;

/// <summary>Reads and writes access control lists as canned ACLs, grant headers and XML.</summary>
internal static class AclDocument
{
    public const string CannedHeader = "x-amz-acl", OwnerFullControl = "bucket-owner-full-control";

    private const int MaxGrants = 100;

    private static readonly XNamespace Xsi = "http://www.w3.org/2001/XMLSchema-instance";

    // MinIO adds a Type to each grantee, which a client sends back when it copies an ACL.
    private static readonly XmlShape Shape = One(
        "AccessControlPolicy",
        One("AccessControlList", Many("Grant", One("Grantee", "ID", "URI", "EmailAddress", "DisplayName", "Type"), "Permission")),
        One("Owner", "ID", "DisplayName"));

    private static readonly Dictionary<Grantee, string> Groups = new()
    {
        [Grantee.AllUsers] = "http://acs.amazonaws.com/groups/global/AllUsers",
        [Grantee.AuthenticatedUsers] = "http://acs.amazonaws.com/groups/global/AuthenticatedUsers",
        [Grantee.LogDelivery] = "http://acs.amazonaws.com/groups/s3/LogDelivery",
    };

    private static readonly (Permission Permission, string Name, string Header)[] Permissions =
    [
        (Permission.Read, "READ", "x-amz-grant-read"), (Permission.Write, "WRITE", "x-amz-grant-write"),
        (Permission.ReadAcp, "READ_ACP", "x-amz-grant-read-acp"), (Permission.WriteAcp, "WRITE_ACP", "x-amz-grant-write-acp"),
        (Permission.FullControl, "FULL_CONTROL", "x-amz-grant-full-control"),
    ];

    /// <summary>
    /// Reads the ACL from the headers, for a resource that belongs to <paramref name="owner"/>. Returns null if they specify none.
    /// </summary>
    public static Grant[]? FromHeaders(S3Request request, string owner, string bucketOwner)
    {
        Grant[] grants =
        [
            .. from known in Permissions
               from grantee in request.Header(known.Header)?.Split(',', StringSplitOptions.TrimEntries) ?? []
               select ParseGrantee(grantee, known.Permission, known.Header),
        ];
        return request.Header(CannedHeader) switch
        {
            null or "" => grants.Length > 0 ? RequireFew(grants) : null,
            _ when grants.Length > 0 => throw S3Exception.InvalidRequest("A request cannot have both a canned ACL and grant headers."),
            string canned => [.. Expand(canned, owner, bucketOwner)],
        };
    }

    /// <summary>Reads the ACL from a PutBucketAcl or PutObjectAcl request.</summary>
    public static Grant[] Read(S3Request request, string owner, string bucketOwner) =>
        (FromHeaders(request, owner, bucketOwner), request.Document) switch
        {
            ({ } grants, []) => grants,
            (null, []) =>
                throw new S3Exception(400, "MissingSecurityHeader", "Send an ACL in x-amz-acl, in grant headers, or as the body."),
            (null, byte[] body) => RequireFew([.. Parse(body, Shape).Child("AccessControlList").Children("Grant").Select(ReadGrant)]),
            _ => throw new S3Exception(400, "UnexpectedContent", "The request has an ACL in its headers, so it cannot have a body."),
        };

    /// <summary>Rejects an ACL that the bucket's settings do not allow.</summary>
    public static void RequireAllowed(Grant[] acl, Bucket bucket)
    {
        if (!bucket.HasAcls)
            throw new S3Exception(
                400, "AccessControlListNotSupported", "The bucket's ownership is BucketOwnerEnforced, so it takes no ACLs.");
        if (bucket.Settings.PublicAccess is { BlockPublicAcls: true } && acl.Any(static grant => grant.IsPublic))
            throw S3Exception.AccessDenied("The bucket blocks public ACLs.");
    }

    public static bool IsOnlyFor(this Grant[] acl, string owner) => acl.All(grant => grant.User == owner);

    public static Task AnswerAsync(S3Request request, Grant[]? acl, string owner)
    {
        Bucket bucket = request.Bucket;
        (acl, owner) = bucket.HasAcls ? (acl, owner) : (null, bucket.Owner);
        request.Response.Headers[S3Extensions.DefaultAclHeader] = acl is null ? "true" : null;
        IEnumerable<Grant> groupsFirst = (acl ?? DefaultOf(bucket, owner)).OrderBy(static grant => grant.User is not null);
        return request.AnswerAsync("AccessControlPolicy", User("Owner", owner), Element("AccessControlList", groupsFirst.Select(Describe)));
    }

    /// <summary>
    /// Whether the request only writes back the default ACL. Stored explicitly, that ACL would grant more access, and would remain after
    /// the bucket becomes private.
    /// </summary>
    public static bool RepeatsDefault(S3Request request, Grant[] sent, Bucket bucket, string owner) =>
        request.Document.Length > 0 && sent.ToHashSet().SetEquals(DefaultOf(bucket, owner));

    /// <summary>Returns the default grants. In an open bucket, everyone can read a resource that has no ACL of its own.</summary>
    private static IEnumerable<Grant> DefaultOf(Bucket bucket, string owner) =>
        Expand(bucket.Settings.IsOpen ? "public-read" : "private", owner, bucket.Owner);

    private static IEnumerable<Grant> Expand(string canned, string owner, string bucketOwner)
    {
        Grant own = new(Grantee.User, Permission.FullControl, owner);
        return canned switch
        {
            "private" or "aws-exec-read" => [own],
            "bucket-owner-read" or OwnerFullControl when owner == bucketOwner => [own],
            "bucket-owner-read" => [own, new(Grantee.User, Permission.Read, bucketOwner)],
            OwnerFullControl => [own, own with { User = bucketOwner }],
            "public-read" => [new(Grantee.AllUsers, Permission.Read), own],
            "public-read-write" => [new(Grantee.AllUsers, Permission.Read), new(Grantee.AllUsers, Permission.Write), own],
            "authenticated-read" => [new(Grantee.AuthenticatedUsers, Permission.Read), own],
            "log-delivery-write" => [new(Grantee.LogDelivery, Permission.Write), new(Grantee.LogDelivery, Permission.ReadAcp), own],
            _ => throw S3Exception.InvalidValue(CannedHeader, canned, "a canned ACL, such as private or public-read"),
        };
    }

    private static Grant ParseGrantee(string text, Permission permission, string header) =>
        text.Split('=', 2, StringSplitOptions.TrimEntries) switch
        {
            ["id", string user] => new Grant(Grantee.User, permission, user.Trim('"')),
            ["uri", string group] => ToGroup(group.Trim('"'), permission),
            ["emailAddress", _] => throw NoEmail(),
            _ => throw S3Exception.InvalidValue(header, text, "id=USER or uri=GROUP"),
        };

    private static Grant ReadGrant(XElement grant)
    {
        (Permission permission, string? name, _) = Array.Find(Permissions, known => known.Name == grant.Text("Permission"));
        XElement? grantee = grant.Child("Grantee");
        return (name, grantee.Text("ID"), grantee.Text("URI"), grantee.Text("EmailAddress")) switch
        {
            (not null, { } user, _, _) => new Grant(Grantee.User, permission, user),
            (not null, _, { } group, _) => ToGroup(group, permission),
            (not null, _, _, not null) => throw NoEmail(),
            _ =>
                throw new S3Exception(400, "MalformedACLError", "Every Grant needs a Grantee with an ID or a URI, and a valid Permission."),
        };
    }

    private static Grant ToGroup(string uri, Permission permission) => Groups.ContainsValue(uri)
        ? new Grant(Groups.First(group => group.Value == uri).Key, permission)
        : throw S3Exception.InvalidValue("the URI of a grantee", uri, string.Join(" or ", Groups.Values));

    private static Grant[] RequireFew(Grant[] grants) =>
        grants.Length <= MaxGrants
            ? grants
            : throw new S3Exception(400, "MalformedACLError", $"An ACL may have {MaxGrants} grants at most.");

    private static S3Exception NoEmail() =>
        new(400, "UnresolvableGrantByEmailAddress", "Users have no e-mail addresses here. Name the user.");

    private static XElement Describe(Grant grant)
    {
        XElement grantee = grant.User is { } user ? User("Grantee", user) : Element("Grantee", Field("URI", Groups[grant.Grantee]));
        grantee.Add(
            new XAttribute(XNamespace.Xmlns + "xsi", Xsi), new XAttribute(Xsi + "type", grant.User is null ? "Group" : "CanonicalUser"));
        return Element("Grant", grantee, Field("Permission", Permissions.First(known => known.Permission == grant.Permission).Name));
    }
}
