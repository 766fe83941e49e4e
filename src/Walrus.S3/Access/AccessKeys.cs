using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Walrus.Client.S3;
using Walrus.S3.Model;

namespace Walrus.S3.Access;

/// <summary>
/// Creates access keys and decrypts their secrets. The root key and the keys declared in the configuration are not stored in the catalog,
/// so restoring the catalog does not affect them. Other keys are read from the catalog for each request, so a deleted key stops working
/// immediately.
/// </summary>
internal sealed class AccessKeys(S3Setup setup)
{
    private readonly Dictionary<string, (S3KeyBody Key, string Secret)> _declared = setup.Settings.Keys.ToDictionary(
        static order => order.AccessKey!, static order => (Describe(order, created: null) with { IsDeclared = true }, order.SecretKey!));

    // Caches extended keys (see StoredKey.IsExtended), to avoid decrypting them and parsing their policies for each request. An entry is
    // valid only while the key's encrypted value in the catalog is unchanged.
    private readonly ConcurrentDictionary<string, (byte[] Sealed, S3KeyBody Key, string Secret)> _opened = new();

    private volatile string? _rootRefusal;

    public S3KeyBody Root { get; } =
        new(setup.RootKey.AccessKey, SecretKey: null, S3Setup.RootUser, Bucket: null, ReadOnly: false, IsRoot: true, Created: null);

    public IEnumerable<S3KeyBody> Declared => _declared.Values.Select(static declared => declared.Key);

    public bool IsDeclared(string id) => _declared.ContainsKey(id);

    /// <summary>Refuses this process's root key from now on.</summary>
    public void RefuseRoot(string reason) => _rootRefusal = reason;

    /// <summary>Returns an access key and its decrypted secret. <paramref name="stored"/> is the catalog's row for this id.</summary>
    public (S3KeyBody Key, string Secret) Open(string id, StoredKey? stored) => Find(id, stored) ?? throw new S3Exception(
        403, "InvalidAccessKeyId",
        KeySession.IsId(id)
            ? "The access key is that of a session, but the request lacks its session token."
            : "This server does not know the access key. 'walrus s3 env' prints one.");

    /// <summary>Works like <see cref="Open"/>, but returns null for an unknown key.</summary>
    public (S3KeyBody Key, string Secret)? Find(string id, StoredKey? stored)
    {
        if (id == Root.AccessKey)
            return _rootRefusal is { } reason ? throw new S3Exception(403, "InvalidAccessKeyId", reason) : (Root, setup.RootKey.SecretKey);
        if (_declared.TryGetValue(id, out (S3KeyBody, string) declared))
            return declared;
        if (stored?.Id != id)
            return null;
        if (stored.IsExtended)
            return OpenExtended(stored);
        return (Describe(stored), ReadPlainSecret(stored));
    }

    /// <summary>
    /// Builds the catalog row for a new key from its validated properties. Generates the id and the secret if they are not specified.
    /// </summary>
    public (StoredKey Key, string Secret) Create(S3KeyOrder order, string user, DateTimeOffset now)
    {
        var generated = S3Credentials.FromRandom(RandomNumberGenerator.GetBytes(32));
        (string id, string secret) = (order.AccessKey ?? generated.AccessKey, order.SecretKey ?? generated.SecretKey);
        S3KeyOrder complete = order with { AccessKey = id, SecretKey = secret, User = user };
        bool isExtended = order.IsExtended;
        string value = isExtended ? JsonSerializer.Serialize(complete, S3Json.Default.S3KeyOrder) : secret;
        byte[] box = setup.Key.Seal(PurposeOf(id, isExtended), Encoding.UTF8.GetBytes(value));
        return (new StoredKey(id, user, order.Buckets?[0], order.ReadOnly, now, box) { IsExtended = isExtended }, secret);
    }

    /// <summary>Returns the properties from which <see cref="Create"/> builds the same key again, with the same id and secret.</summary>
    public S3KeyOrder ReadOrder(StoredKey key) => key.IsExtended
        ? Decrypt(key)
        : new(Name: null, key.Id, ReadPlainSecret(key), key.User, key.Bucket is null ? null : [key.Bucket], key.ReadOnly);

    public S3KeyBody Describe(StoredKey key) => key.IsExtended
        ? Describe(Decrypt(key), key.Created)
        : new(key.Id, SecretKey: null, key.User, key.Bucket, key.ReadOnly, IsRoot: false, key.Created);

    /// <summary>Removes a deleted key from the cache.</summary>
    public void Forget(string id) => _opened.TryRemove(id, out _);

    private static S3KeyBody Describe(S3KeyOrder order, DateTimeOffset? created) =>
        new(order.AccessKey!, SecretKey: null, order.User ?? S3Setup.RootUser, order.Buckets?[0], order.ReadOnly, IsRoot: false, created)
        {
            Name = order.Name,
            Buckets = order.Buckets is { Length: > 1 } several ? several : null,
            Policy = order.Policy,
            Expires = order.Expires,
        };

    // Extended keys are encrypted with their own purpose string, so that releases before 1.4 cannot decrypt them. An extended key has
    // properties that those releases would ignore, such as a policy or an expiry time.
    private static string PurposeOf(string id, bool isExtended) => isExtended ? $"extended access key {id}" : $"access key {id}";

    private (S3KeyBody Key, string Secret) OpenExtended(StoredKey stored)
    {
        if (_opened.TryGetValue(stored.Id, out var known) && known.Sealed.AsSpan().SequenceEqual(stored.Sealed))
            return (known.Key, known.Secret);

        S3KeyOrder order = Decrypt(stored);
        (S3KeyBody key, string secret) = (Describe(order, stored.Created), order.SecretKey!);
        _opened[stored.Id] = (stored.Sealed, key, secret);
        return (key, secret);
    }

    private string ReadPlainSecret(StoredKey key) =>
        Encoding.UTF8.GetString(setup.Key.Open(PurposeOf(key.Id, isExtended: false), key.Sealed));

    private S3KeyOrder Decrypt(StoredKey key) =>
        JsonSerializer.Deserialize(setup.Key.Open(PurposeOf(key.Id, isExtended: true), key.Sealed), S3Json.Default.S3KeyOrder)!;
}
