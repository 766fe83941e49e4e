using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using Microsoft.Extensions.Caching.Memory;
using Walrus.Client.S3;
using Walrus.S3.Model;

namespace Walrus.S3.Access;

/// <summary>What the holder of a session gets.</summary>
internal sealed record SessionCredentials(KeySession Session, string SecretKey, string Token)
{
    /// <summary>Omits the secret, so that it never appears in logs.</summary>
    public override string ToString() => Session.AccessKey;
}

/// <summary>
/// Issues sessions and recognizes them, without storing anything. The token is the sealed <see cref="KeySession"/>, so every gateway can
/// read it. Links and forms show the token, so it proves nothing: only the session's secret does. That secret derives from the master key,
/// the whole session and the parent's secret, so the parent alone cannot compute it.
/// </summary>
internal sealed class SessionTokens(S3Setup setup, AccessKeys keys) : IDisposable
{
    private const string TokenPurpose = "session token";
    private const string Damaged = "The session token is damaged, or comes from another server.";
    private const int MaxCachedCharacters = 2 << 20, SecretBytes = 20, FingerprintBytes = 12;

    // KeyPolicy parses each instance of a text once, so a session's requests must share the instance.
    private readonly MemoryCache _opened = new(new MemoryCacheOptions { SizeLimit = MaxCachedCharacters });

    /// <summary>Issues a session that ends at <paramref name="end"/>, or with its parent if that is earlier.</summary>
    /// <param name="stored">The catalog's row for the parent, if it has one.</param>
    public SessionCredentials Issue(string parentId, StoredKey? stored, DateTimeOffset end, string? name, string? policy)
    {
        (S3KeyBody parent, string parentSecret) = keys.Open(parentId, stored);
        var expires = DateTimeOffset.FromUnixTimeSeconds((parent.Expires < end ? parent.Expires.Value : end).ToUnixTimeSeconds());
        KeySession session = new(KeySession.CreateId(), parentId, FingerprintOf(parent, parentSecret), expires, name, policy);
        string token = Base64Url.EncodeToString(setup.Key.Seal(TokenPurpose, session.Encode()));
        return new SessionCredentials(session, SecretOf(session, parentSecret), token);
    }

    /// <summary>
    /// Returns the session that a request claims, or null if it names an ordinary key. Such a key ignores a token, which SDKs send whenever
    /// their environment has one.
    /// </summary>
    /// <exception cref="S3Exception">The token is damaged, or is that of another session or server.</exception>
    public KeySession? Read(string accessKey, string? token)
    {
        if (token is null || !KeySession.IsId(accessKey))
            return null;
        KeySession session = _opened.Get<KeySession>(token) ?? _opened.Set(token, Unseal(token), new MemoryCacheEntryOptions
        {
            Size = token.Length,
        });
        return session.AccessKey == accessKey ? session : throw InvalidToken("The session token belongs to another access key.");
    }

    /// <summary>Returns the caller, with its parent as it is now, and the session's secret.</summary>
    /// <param name="stored">The catalog's row for the parent, if it has one.</param>
    /// <exception cref="S3Exception">The parent is gone.</exception>
    public (Caller Caller, string Secret) Open(KeySession session, StoredKey? stored)
    {
        if (keys.Find(session.Parent, stored) is not var (parent, secret) || FingerprintOf(parent, secret) != session.Fingerprint)
            throw new S3Exception(403, "InvalidAccessKeyId", "The key that issued this session has been deleted or replaced.");
        return (Caller.Of(session, parent), SecretOf(session, secret));
    }

    public void Dispose() => _opened.Dispose();

    private static S3Exception InvalidToken(string message) => new(400, "InvalidToken", message);

    private KeySession Unseal(string token)
    {
        try
        {
            // The decoder skips spaces and padding, so anybody could fill the cache with other spellings of a public token.
            byte[] box = Base64Url.DecodeFromChars(token);
            return Base64Url.EncodeToString(box) == token
                ? KeySession.Decode(setup.Key.Open(TokenPurpose, box))
                : throw InvalidToken(Damaged);
        }
        catch (Exception exception) when (exception is FormatException or CryptographicException)
        {
            throw InvalidToken(Damaged);
        }
    }

    private string FingerprintOf(S3KeyBody parent, string secret)
    {
        byte[] identity = Encoding.UTF8.GetBytes(FormattableString.Invariant($"{parent.Created?.ToUnixTimeMilliseconds()} {secret}"));
        return Convert.ToBase64String(setup.Key.Derive("session parent", identity), 0, FingerprintBytes);
    }

    private string SecretOf(KeySession session, string parentSecret) => Convert.ToHexStringLower(
        setup.Key.Derive("session secret", [.. session.Encode(), .. Encoding.UTF8.GetBytes(parentSecret)]), 0, SecretBytes);
}
