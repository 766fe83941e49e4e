using System.Text.Json;

namespace Walrus.S3.Model;

internal sealed record Tag(string Key, string Value);

internal enum Grantee { User, AllUsers, AuthenticatedUsers, LogDelivery }

internal enum Permission { Read, Write, ReadAcp, WriteAcp, FullControl }

/// <summary>One entry of an access control list. Only a grant to a single user has <c>User</c>.</summary>
internal sealed record Grant(Grantee Grantee, Permission Permission, string? User = null)
{
    /// <summary>Amazon counts "everyone with a key" as public too.</summary>
    public bool IsPublic => Grantee is Grantee.AllUsers or Grantee.AuthenticatedUsers;

    public bool LetsAllRead => Grantee == Grantee.AllUsers && Gives(Permission.Read);

    public bool Gives(Permission wanted) => Permission == wanted || Permission == Permission.FullControl;
}

internal enum LockMode { Governance, Compliance }

internal sealed record Retention(LockMode Mode, DateTimeOffset Until);

/// <summary>The settings of one version of an object. They are stored as JSON, so a property keeps its name for good.</summary>
internal sealed record ObjectAttributes
{
    public static readonly ObjectAttributes None = new();

    /// <summary>The user who stored it, unless that is the bucket's owner.</summary>
    public string? Owner { get; init; }

    /// <summary>Null gives the owner full control, and in an open bucket lets everyone read.</summary>
    public Grant[]? Acl { get; init; }

    public Tag[]? Tags { get; init; }

    /// <summary>Null is STANDARD.</summary>
    public string? StorageClass { get; init; }

    /// <summary>The bytes are encrypted although the bucket was created public. In any other bucket they always are.</summary>
    public bool IsSealed { get; init; }

    /// <summary>A value that opens only with the customer's key, if the object needs one.</summary>
    public string? CustomerKeyCheck { get; init; }

    public Retention? Retention { get; init; }

    public bool? LegalHold { get; init; }

    /// <summary>The date of a retention in compliance mode, even if it has passed.</summary>
    public DateTimeOffset? CompliantUntil => Retention is { Mode: LockMode.Compliance } ? Retention.Until : null;

    public static ObjectAttributes Decode(string? document) =>
        document is null ? None : JsonSerializer.Deserialize(document, StoredJson.Default.ObjectAttributes)!;

    public string? Encode() => this == None ? null : JsonSerializer.Serialize(this, StoredJson.Default.ObjectAttributes);

    /// <summary>The reason why this version cannot be deleted now; null if it can.</summary>
    public string? FindLock(DateTimeOffset now, bool bypassesGovernance) =>
        LegalHold == true ? "The version is under a legal hold." : FindRetention(now, bypassesGovernance);

    /// <summary>A retention may always grow. Any other change of one that is in force is as good as a deletion.</summary>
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
