namespace Walrus.S3.Model;

/// <summary>A bucket. <c>IsPublic</c> means that it was created public. Only such a bucket can contain unencrypted objects.</summary>
internal sealed record Bucket(long Id, string Name, string Owner, bool IsPublic, DateTimeOffset Created)
{
    private const string NamingRules = "Use 3 to 63 lower-case letters, digits, hyphens and dots, with a letter or digit at both ends "
        + "and around each dot. It must not look like an IP address.";

    public BucketSettings Settings { get; init; } = BucketSettings.Initial(IsPublic);

    /// <summary>The number of bytes that count against the bucket's quota, if it has one.</summary>
    public long Used { get; init; }

    /// <summary>Whether the bucket was created public and everyone may still read it.</summary>
    public bool IsOpen => Settings is { IsOpen: true, PublicAccess: null or { IgnorePublicAcls: false, RestrictPublicBuckets: false } };

    public BucketEncoding Encoding => Settings.Encoding ?? BucketEncoding.Full;

    public bool HasAcls => Settings.Ownership != Ownership.BucketOwnerEnforced;

    /// <summary>Whether the owner has neither set nor deleted the public access block, and has not given the bucket a public ACL.</summary>
    public bool HasDefaultBlock =>
        Settings is { PublicAccess: null, IsUnblocked: false, IsOpen: false } && !(Settings.Acl ?? []).Any(static grant => grant.IsPublic);

    /// <summary>Whether the public grants in the ACLs of objects have no effect.</summary>
    /// <param name="ofServer">The operator's choice for all private buckets, or null if each owner decides.</param>
    public bool IgnoresPublicAcls(bool? ofServer) =>
        Settings.PublicAccess is { IgnorePublicAcls: true } || (!IsOpen && (ofServer ?? HasDefaultBlock));

    /// <summary>Sets the encoding of a new bucket. A full bucket needs no setting.</summary>
    public Bucket CreatedAs(BucketEncoding encoding) =>
        encoding == BucketEncoding.Full ? this : this with { Settings = Settings with { Encoding = encoding } };

    public bool Encrypts(ObjectAttributes stored) => !IsPublic || stored.IsSealed;

    /// <summary>Whether an object with these attributes is publicly readable, so that its bytes need no encryption.</summary>
    public bool Publishes(ObjectAttributes stored) => IsOpen && (stored.Acl?.Any(static grant => grant.LetsAllRead) ?? true);

    /// <summary>Whether this object is excluded from a policy's public statements. See <see cref="BucketSettings.WasOpen"/>.</summary>
    public bool KeepsPrivate(ObjectAttributes? stored) =>
        Settings.WasOpen && stored?.Acl?.Any(static grant => grant.LetsAllRead) == false;

    /// <summary>Whether a version is stored unencrypted although it is no longer public or no longer current.</summary>
    public bool Exposes(ObjectSummary version) => !version.IsMarker && !Encrypts(version.Attributes)
        && (!Publishes(version.Attributes) || version.Superseded is not null);

    /// <summary>Applies the bucket's default retention to the attributes of a new version.</summary>
    public ObjectAttributes WithDefaults(ObjectAttributes sent, DateTimeOffset now) =>
        sent.Retention is null && Settings.DefaultRetention is { } retention ? sent with { Retention = retention.From(now) } : sent;

    public void RequireRoomFor(long bytes)
    {
        if (bytes > 0 && Settings.Quota is { } quota && bytes > quota - Used)
        {
            string cause = $"The bucket '{Name}' holds {Used} bytes, and its quota of {quota} leaves no room for {bytes} more.";
            throw S3Exception.QuotaExceeded($"{cause} {this.AdviseOnUndo()}".TrimEnd());
        }
    }

    public static string RequireValidName(string name) => IsValidName(name)
        ? name
        : throw S3Exception.OfBucket(400, "InvalidBucketName", name, $"Invalid bucket name '{name}'. {NamingRules}");

    public static bool IsValidName(string name)
    {
        string[] labels = name.Split('.');
        bool isAddress = labels.Length == 4 && labels.All(static label => label.All(char.IsAsciiDigit));
        return name.Length is >= 3 and <= 63 && !isAddress && labels.All(IsLabel);
    }

    private static bool IsLabel(string label) =>
        label is [not '-', ..] and [.., not '-'] && label.All(static letter => letter is (>= 'a' and <= 'z') or (>= '0' and <= '9') or '-');
}
