using System.Text.Json.Serialization;
using Walrus.Client.Text;

namespace Walrus.Client.S3;

/// <summary>
/// An access key. The secret is included only in the response that creates the key. If the key is limited to certain buckets, <c>Bucket</c>
/// is the first of them. If the key covers all of its user's buckets, <c>Bucket</c> is null.
/// </summary>
internal sealed record S3KeyBody(
    string AccessKey, string? SecretKey, string User, string? Bucket, bool ReadOnly, bool IsRoot, DateTimeOffset? Created)
{
    public string? Name { get; init; }

    /// <summary>
    /// The allowed buckets, for a key that is limited to two or more buckets. A key with a single bucket uses <c>Bucket</c> instead.
    /// </summary>
    public string[]? Buckets { get; init; }

    /// <summary>The text of the key's own policy.</summary>
    public string? Policy { get; init; }

    public DateTimeOffset? Expires { get; init; }

    /// <summary>When the key last signed a request. This may be up to an hour too early.</summary>
    public DateTimeOffset? LastUsed { get; init; }

    /// <summary>Whether the key is in the server's configuration, and therefore cannot be deleted.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsDeclared { get; init; }

    /// <summary>Warnings that parts of the key have no effect. Only a response that creates or changes the key includes them.</summary>
    public string[]? Warnings { get; init; }

    public bool Includes(string bucket) => Bucket is null || Bucket == bucket || Buckets?.Contains(bucket) == true;

    public bool HasExpired(DateTimeOffset now) => Expires <= now;

    /// <summary>Returns a short description of the key's permissions.</summary>
    public string Rights()
    {
        if (IsRoot)
            return "root";
        if (this is { Policy: not null, Bucket: null, ReadOnly: false })
            return "what its policy allows";

        string buckets = string.Join(", ", Buckets ?? [Bucket ?? "its user's buckets"]);
        return $"{(ReadOnly ? "reads" : "reads and writes")} {buckets}{(Policy is null ? "" : ", within its policy")}";
    }
}

/// <summary>The body of <c>PATCH /_walrus/keys/ID</c>. A property that is not set stays as it is.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
internal sealed record S3KeyChange(
    string? Name = null, string? Policy = null, DateTimeOffset? Expires = null, bool RemovesPolicy = false, bool NeverExpires = false)
{
    public S3KeyOrder ApplyTo(S3KeyOrder key) => key with
    {
        Name = Name ?? key.Name,
        Policy = RemovesPolicy ? null : Policy ?? key.Policy,
        Expires = NeverExpires ? null : Expires ?? key.Expires,
    };
}

/// <summary>
/// The properties of an access key, as given in the body of <c>PUT /_walrus/keys</c> or in the configuration. They are also stored in S3's
/// database. Unknown properties are rejected, because ignoring one could drop a restriction.
/// </summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
internal sealed record S3KeyOrder(
    string? Name = null, string? AccessKey = null, string? SecretKey = null, string? User = null, string[]? Buckets = null,
    bool ReadOnly = false, string? Policy = null, DateTimeOffset? Expires = null)
{
    // The size limit for a file that contains a policy or a secret. The largest policy that the server accepts fits easily, even if the
    // file is encoded in UTF-32.
    private const int MaxFileBytes = 128 << 10;

    /// <summary>Whether the key has more than a user, one bucket and read-only, and so is stored in the extended format.</summary>
    internal bool IsExtended =>
        this is not { Name: null, AccessKey: null, SecretKey: null, Buckets: null or [_], Policy: null, Expires: null };

    /// <summary>Reads a file that contains a policy or a secret.</summary>
    /// <exception cref="IOException">The file cannot be read, is too large, or has an unknown encoding.</exception>
    public static string ReadText(Stream file)
    {
        byte[] bytes = new byte[MaxFileBytes];
        int length = file.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false);
        if (length == MaxFileBytes)
            throw new IOException("The file is too large for a policy or a secret.");
        return TextFile.TryDecode(bytes.AsSpan(0, length))
            ?? throw new IOException("The file is neither UTF-8 nor UTF-16 with a byte order mark. Save it as UTF-8.");
    }

    /// <summary>Omits the secret, so that it never appears in logs.</summary>
    public override string ToString() => Name ?? AccessKey ?? "a new key";
}
