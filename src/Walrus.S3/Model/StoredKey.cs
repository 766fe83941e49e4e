namespace Walrus.S3.Model;

/// <summary>An access key in the catalog. If <c>Bucket</c> is set, the key is limited to that bucket.</summary>
/// <param name="Sealed">The encrypted secret.</param>
internal sealed record StoredKey(string Id, string User, string? Bucket, bool ReadOnly, DateTimeOffset Created, byte[] Sealed)
{
    /// <summary>
    /// Whether the access key has a property that release 1.4 introduced. If so, <see cref="Sealed"/> contains the secret and all of the
    /// key's properties, and <see cref="Bucket"/> names only the key's first bucket.
    /// </summary>
    public bool IsExtended { get; init; }
}
