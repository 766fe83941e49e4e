using System.Security.Cryptography;
using System.Text;
using Walrus.Client.S3;
using Walrus.S3.Model;

namespace Walrus.S3.Access;

/// <summary>
/// Creates access keys and decrypts their secrets. The root key is not stored in the catalog, so it can be used to restore the catalog.
/// Nothing is cached, so a deleted key stops working immediately.
/// </summary>
internal sealed class AccessKeys(S3Setup setup)
{
    public S3KeyBody Root { get; } =
        new(setup.RootKey.AccessKey, SecretKey: null, S3Setup.RootUser, Bucket: null, ReadOnly: false, IsRoot: true, Created: null);

    /// <summary>Returns an access key and its decrypted secret. <paramref name="stored"/> is the catalog's row for this id.</summary>
    public (S3KeyBody Key, string Secret) Open(string id, StoredKey? stored)
    {
        if (id == Root.AccessKey)
            return (Root, setup.RootKey.SecretKey);
        if (stored is null)
            throw new S3Exception(403, "InvalidAccessKeyId", "This server does not know the access key. 'walrus s3 env' prints one.");
        return (Describe(stored), Encoding.UTF8.GetString(setup.Key.Open(PurposeOf(id), stored.SealedSecret)));
    }

    public (StoredKey Key, string Secret) Generate(string user, string? bucket, bool readOnly, DateTimeOffset now)
    {
        (string id, string secret) = S3Credentials.FromRandom(RandomNumberGenerator.GetBytes(32));
        return (new StoredKey(id, user, bucket, readOnly, now, setup.Key.Seal(PurposeOf(id), Encoding.UTF8.GetBytes(secret))), secret);
    }

    public static S3KeyBody Describe(StoredKey key) =>
        new(key.Id, SecretKey: null, key.User, key.Bucket, key.ReadOnly, IsRoot: false, key.Created);

    private static string PurposeOf(string id) => $"access key {id}";
}
