using System.Text.Json;

namespace Walrus.S3.Model;

internal sealed record Tag(string Key, string Value);

internal enum Grantee { User, AllUsers, AuthenticatedUsers, LogDelivery }

internal enum Permission { Read, Write, ReadAcp, WriteAcp, FullControl }

/// <summary>One entry of an access control list. Only a grant to a single user has <c>User</c>.</summary>
internal sealed record Grant(Grantee Grantee, Permission Permission, string? User = null)
{
    /// <summary>Whether the grant is public. As on Amazon S3, that includes grants to all authenticated users.</summary>
    public bool IsPublic => Grantee is Grantee.AllUsers or Grantee.AuthenticatedUsers;

    public bool LetsAllRead => Grantee == Grantee.AllUsers && Gives(Permission.Read);

    public bool Gives(Permission wanted) => Permission == wanted || Permission == Permission.FullControl;
}

internal enum LockMode { Governance, Compliance }

internal sealed record Retention(LockMode Mode, DateTimeOffset Until);

/// <summary>The settings of one version of an object. They are stored as JSON, so properties must never be renamed.</summary>
internal sealed record ObjectAttributes
{
    public static readonly ObjectAttributes None = new();

    /// <summary>The user who stored the version, or null if that is the bucket's owner.</summary>
    public string? Owner { get; init; }

    /// <summary>The version's ACL. If null, the owner has full control, and in an open bucket everyone can read the version.</summary>
    public Grant[]? Acl { get; init; }

    public Tag[]? Tags { get; init; }

    /// <summary>The storage class, or null for STANDARD.</summary>
    public string? StorageClass { get; init; }

    /// <summary>Whether the bytes are encrypted although the bucket was created public. Other buckets always encrypt.</summary>
    public bool IsSealed { get; init; }

    /// <summary>A check value that only the customer's key can decrypt, or null if the object has no such key.</summary>
    public string? CustomerKeyCheck { get; init; }

    public Retention? Retention { get; init; }

    public bool? LegalHold { get; init; }

    /// <summary>The earliest time at which the version may have been written, if the clock was in doubt then.</summary>
    public DateTimeOffset? EarliestDate { get; init; }

    /// <summary>The retain-until date of a compliance-mode lock, even if that date has passed.</summary>
    public DateTimeOffset? CompliantUntil => Retention is { Mode: LockMode.Compliance } ? Retention.Until : null;

    public static ObjectAttributes Decode(string? document) =>
        document is null ? None : JsonSerializer.Deserialize(document, StoredJson.Default.ObjectAttributes)!;

    public string? Encode() => this == None ? null : JsonSerializer.Serialize(this, StoredJson.Default.ObjectAttributes);

    /// <summary>Returns the reason why this version cannot be deleted now, or null if it can be deleted.</summary>
    public string? FindLock(DateTimeOffset now, bool bypassesGovernance) =>
        LegalHold == true ? "The version is under a legal hold." : FindRetention(now, bypassesGovernance);

    /// <summary>
    /// Changes the retention. It can always be extended, but any other change to an active retention is checked like a deletion.
    /// </summary>
    public ObjectAttributes WithRetention(Retention? next, DateTimeOffset now, bool bypassesGovernance)
    {
        bool onlyExtends = next is not null && next.Mode == Retention?.Mode && next.Until >= Retention.Until;
        return !onlyExtends && FindRetention(now, bypassesGovernance) is { } reason
            ? throw S3Exception.AccessDenied(reason)
            : this with { Retention = next };
    }

    private string? FindRetention(DateTimeOffset now, bool bypassesGovernance) => Retention switch
    {
        null => null,
        _ when Retention.Until <= now => null,
        { Mode: LockMode.Compliance } => $"The version is locked in compliance mode until {Retention.Until:u}.",
        _ when bypassesGovernance => null,
        _ =>
            $"The version is locked in governance mode until {Retention.Until:u}. Send x-amz-bypass-governance-retention to override that.",
    };
}
