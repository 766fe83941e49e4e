namespace Walrus.S3.Model;

/// <summary>An access key in the catalog. If <c>Bucket</c> is set, the key is limited to that bucket.</summary>
/// <param name="Sealed">The encrypted secret.</param>
internal sealed record StoredKey(string Id, string User, string? Bucket, bool ReadOnly, DateTimeOffset Created, byte[] Sealed)
{
    /// <summary>
    /// Whether the access key uses any of the settings that were added in release 1.4. If so, <see cref="Sealed"/> contains all of the
    /// key's settings as well as its secret, and <see cref="Bucket"/> is only the first of the key's buckets.
    /// Those settings are a name, a chosen id or secret, several buckets, a policy and an expiry time. Both forms are stored data, so both
    /// must stay readable.
    /// </summary>
    public bool IsExtended { get; init; }
}
