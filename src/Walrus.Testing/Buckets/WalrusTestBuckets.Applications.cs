using System.Collections.Concurrent;
using Walrus.S3.Model;

namespace Walrus.Testing;

// The keys that an application under test gets in place of those of its deployment.
public sealed partial class WalrusTestBuckets
{
    private readonly ConcurrentDictionary<string, WalrusTestKey> _applicationKeys = [];
    private readonly ConcurrentDictionary<string, bool> _bucketsWithRootKey = [];

    /// <summary>
    /// Gives the applications that reference a bucket the root key, as <c>WithRootKey</c> does in an AppHost. Call this before
    /// <c>UseWalrusNetwork</c> or <c>UseWalrusS3</c>.
    /// </summary>
    public void GrantRootKey(string bucket)
    {
        ArgumentException.ThrowIfNullOrEmpty(bucket);
        _bucketsWithRootKey[bucket.ToLowerInvariant()] = true;
    }

    /// <summary>
    /// Returns the key of an application that references these buckets. It can access only their objects, unless
    /// <see cref="GrantRootKey"/> has named one of them. An application that references no bucket gets the root key.
    /// </summary>
    /// <param name="buckets">The names of buckets, which need not exist yet. Names that no bucket can have are ignored.</param>
    public WalrusTestKey GetApplicationKey(params string[] buckets)
    {
        ArgumentNullException.ThrowIfNull(buckets);
        string[] names = [.. buckets.Select(static name => name.ToLowerInvariant()).Where(Bucket.IsValidName).Distinct().Order()];
        if (names is [] || names.Any(_bucketsWithRootKey.ContainsKey))
            return new WalrusTestKey(AccessKey, SecretKey);

        // An application's services are configured synchronously.
        return _applicationKeys.GetOrAdd(string.Join(',', names), _ => Task.Run(() => CreateKeyAsync(names)).GetAwaiter().GetResult());
    }
}
