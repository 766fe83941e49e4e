using System.Data.Common;
using System.Security.Cryptography;
using System.Text;
using Walrus.Client.S3;
using Walrus.Grains.Time;
using Walrus.S3.Buckets;
using Walrus.S3.Names;

namespace Walrus.S3.Signing;

/// <summary>The right that an operation needs. <see cref="Read"/> and <see cref="Write"/> concern the request's bucket.</summary>
internal enum Access { None, Signed, Read, Write, Root }

/// <summary>The rights of a request. A key reaches the buckets of its user, or one of them; the root key reaches all.</summary>
internal sealed record Caller(S3KeyBody? Key)
{
    public static readonly Caller Anonymous = new(Key: null);

    public bool Reaches(Bucket bucket) => Key is { } key && (key.IsRoot || (key.User == bucket.Owner && (key.Bucket ?? bucket.Name) == bucket.Name));

    public void Require(Access access, Bucket bucket)
    {
        string? refusal = access switch
        {
            Access.Read when bucket.IsPublic => null,
            _ when Key is null => "The request is not signed. 'walrus s3 env' prints a key.",
            Access.Root when !Key.IsRoot => "Only the root key may do this.",
            Access.Read or Access.Write when !Reaches(bucket) => $"The key {Key.AccessKey} has no access to the bucket '{bucket.Name}'.",
            Access.Write when Key.ReadOnly => $"The key {Key.AccessKey} may only read.",
            _ => null,
        };
        if (refusal is not null)
            throw S3Exception.AccessDenied(refusal);
    }
}

/// <summary>The access keys. The root key is not in the database, so that it can restore one. Nothing is cached: a deleted key stops working at once.</summary>
internal sealed class AccessKeys(S3Options options, NameDatabase names, NetworkClock clock)
{
    public const string RootUser = "admin";

    private const string Select = "SELECT name, owner, bucket, read_only, created, secret FROM access_key";

    private S3KeyBody Root => new(options.RootKey.AccessKey, SecretKey: null, RootUser, Bucket: null, ReadOnly: false, IsRoot: true, Created: null);

    /// <summary>Turns 32 random bytes into a key with Amazon's lengths, and without characters that a shell or a URL would need escaped.</summary>
    public static S3Credentials Format(byte[] random) => new($"WK{Convert.ToHexString(random, 0, 9)}", Convert.ToHexStringLower(random, 12, 20));

    public async Task<(S3KeyBody Key, string Secret)> GetAsync(string id)
    {
        if (id == options.RootKey.AccessKey)
            return (Root, options.RootKey.SecretKey);

        return await names.ReadAsync(db => db.QueryAsync($"{Select} WHERE name = $1", static row => (Read(row), (byte[])row[5]), id)) is [var (key, secret)]
            ? (key, Encoding.UTF8.GetString(options.Key.Open(PurposeOf(id), secret)))
            : throw new S3Exception(403, "InvalidAccessKeyId", "This server does not know the access key. 'walrus s3 env' prints one.");
    }

    public async Task<S3KeyBody[]> ListAsync() => [Root, .. await names.ReadAsync(static db => db.QueryAsync($"{Select} ORDER BY id", Read))];

    public async Task<S3KeyBody> CreateAsync(string user, string? bucket, bool readOnly)
    {
        (string id, string secret) = Format(RandomNumberGenerator.GetBytes(32));
        DateTimeOffset now = clock.Underlying.GetUtcNow();
        await names.WriteAsync(db => db.ExecuteAsync(
            "INSERT INTO access_key (id, name, secret, owner, bucket, read_only, created) VALUES ($1, $2, $3, $4, $5, $6, $7)",
            db.NewId(), id, options.Key.Seal(PurposeOf(id), Encoding.UTF8.GetBytes(secret)), user, bucket, readOnly, now));
        return new S3KeyBody(id, secret, user, bucket, readOnly, IsRoot: false, now);
    }

    public async Task DeleteAsync(string id)
    {
        if (id == options.RootKey.AccessKey)
            throw S3Exception.InvalidRequest("The root key cannot be deleted. Replace it with Walrus__S3AccessKey and Walrus__S3SecretKey.");
        if (await names.WriteAsync(db => db.ExecuteAsync("DELETE FROM access_key WHERE name = $1", id)) == 0)
            throw new S3Exception(404, "NoSuchEntity", $"The access key '{id}' does not exist.");
    }

    private static string PurposeOf(string id) => $"access key {id}";

    private static S3KeyBody Read(DbDataReader row) =>
        new(row.GetString(0), SecretKey: null, row.GetString(1), row[2] as string, row.GetFlag(3), IsRoot: false, row.GetTime(4));
}
