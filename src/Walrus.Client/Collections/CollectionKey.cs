using System.Security.Cryptography;
using System.Text;
using Walrus.Client.Encryption;
using Walrus.Core.Identifiers;

namespace Walrus.Client.Collections;

/// <summary>
/// The cryptography of a private collection (collections 7). Each AES key is derived from the one message that it encrypts, so equal
/// messages encrypt equally, and the nonce can be fixed.
/// </summary>
internal sealed class CollectionKey(byte[] key)
{
    public const int TagBytes = EncryptedFormat.TagBytes, SaltBytes = Bytes32.Length;

    private static readonly byte[] Nonce = new byte[12];

    private readonly byte[] _chunk = Derive(key, "chunk"), _salt = Derive(key, "salt"), _root = Derive(key, "root");
    private readonly byte[] _page = Derive(key, "page"), _pack = Derive(key, "pack");

    /// <summary>The table of the rolling hash that cuts files.</summary>
    public uint[] Gear { get; } = Cut.CreateGear(key);

    public static byte[] Derive(byte[] key, string purpose, int length = EncryptionKeyFile.KeyBytes) =>
        HKDF.DeriveKey(HashAlgorithmName.SHA256, key, length, salt: [], Encoding.UTF8.GetBytes($"walrus-cloud/collection/2/{purpose}"));

    public bool IsDerivedFrom(byte[] other) => CryptographicOperations.FixedTimeEquals(_root, Derive(other, "root"));

    /// <summary>Returns the hash of a path that decides whether a page ends after it.</summary>
    public Bytes32 HashPath(ReadOnlySpan<byte> path) => new(HMACSHA256.HashData(_page, path));

    /// <summary>Returns the digest of a pack, which the gateway sees.</summary>
    public Bytes32 HashPack(ReadOnlySpan<byte> chunkHashes) => new(HMACSHA256.HashData(_pack, chunkHashes));

    /// <summary>Encrypts a chunk or a page in place, and writes its tag to the last bytes.</summary>
    /// <param name="hash">The SHA-256 of exactly these plain bytes. With any other, a key and its nonce would be used twice.</param>
    /// <param name="stored">The plain bytes, followed by room for the tag.</param>
    public void Encrypt(Bytes32 hash, Span<byte> stored)
    {
        using AesGcm cipher = CreateCipher(_chunk, hash.ToArray());
        cipher.Encrypt(Nonce, stored[..^TagBytes], stored[..^TagBytes], stored[^TagBytes..]);
    }

    /// <summary>Decrypts a chunk or a page, or returns null if its tag is wrong.</summary>
    public byte[]? Decrypt(Bytes32 hash, ReadOnlySpan<byte> stored)
    {
        using AesGcm cipher = CreateCipher(_chunk, hash.ToArray());
        return Decrypt(cipher, stored, associated: []);
    }

    /// <summary>Returns a whole root: its plain head, a salt, and its body encrypted and bound to the head.</summary>
    public byte[] EncryptRoot(ReadOnlySpan<byte> head, ReadOnlySpan<byte> body)
    {
        byte[] salt = SaltOf(head, body), encrypted = new byte[body.Length + TagBytes];
        using AesGcm cipher = CreateCipher(_root, salt);
        cipher.Encrypt(Nonce, body, encrypted.AsSpan(..^TagBytes), encrypted.AsSpan(^TagBytes..), head);
        return [.. head, .. salt, .. encrypted];
    }

    /// <summary>Returns the body of a root from the bytes after its head, or null if it was not encrypted with this key.</summary>
    public byte[]? DecryptRoot(ReadOnlySpan<byte> head, ReadOnlySpan<byte> rest)
    {
        ReadOnlySpan<byte> salt = rest[..SaltBytes];
        using AesGcm cipher = CreateCipher(_root, salt);
        byte[]? body = Decrypt(cipher, rest[SaltBytes..], head);
        return body is not null && CryptographicOperations.FixedTimeEquals(salt, SaltOf(head, body)) ? body : null;
    }

    private static AesGcm CreateCipher(byte[] secret, ReadOnlySpan<byte> message) => new(HMACSHA256.HashData(secret, message), TagBytes);

    private static byte[]? Decrypt(AesGcm cipher, ReadOnlySpan<byte> stored, ReadOnlySpan<byte> associated)
    {
        byte[] plain = GC.AllocateUninitializedArray<byte>(stored.Length - TagBytes);
        try
        {
            cipher.Decrypt(Nonce, stored[..^TagBytes], stored[^TagBytes..], plain, associated);
            return plain;
        }
        catch (AuthenticationTagMismatchException)
        {
            return null;
        }
    }

    private byte[] SaltOf(ReadOnlySpan<byte> head, ReadOnlySpan<byte> body)
    {
        using var salt = IncrementalHash.CreateHMAC(HashAlgorithmName.SHA256, _salt);
        salt.AppendData(head);
        salt.AppendData(body);
        return salt.GetHashAndReset();
    }
}

/// <summary>Thrown when something needs the key of a private collection.</summary>
internal sealed class PrivateCollectionException(string message) : Exception(message);
