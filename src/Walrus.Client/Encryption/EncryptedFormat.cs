using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace Walrus.Client.Encryption;

/// <summary>The sizes, keys and nonces of docs/spec/encryption.md, which encrypted blobs and backups share.</summary>
internal static class EncryptedFormat
{
    public const int MagicBytes = 4, SaltBytes = 32, HeaderBytes = MagicBytes + SaltBytes, ChunkBytes = 64 << 10, TagBytes = 16;

    /// <summary>The prefix with which all encrypted content starts.</summary>
    public static ReadOnlySpan<byte> Magic => "WCE1"u8;

    public static long EncryptedLength(long length) => HeaderBytes + length + CountChunks(length) * TagBytes;

    /// <summary>Returns the length of the plaintext, or null if no encrypted content has this length.</summary>
    public static long? FindPlainLength(long encryptedLength)
    {
        long body = encryptedLength - HeaderBytes;
        long length = body - (body + ChunkBytes + TagBytes - 1) / (ChunkBytes + TagBytes) * TagBytes;
        return length >= 0 && EncryptedLength(length) == encryptedLength ? length : null;
    }

    public static long CountChunks(long length) => Math.Max(1, (length + ChunkBytes - 1) / ChunkBytes);

    public static int ChunkLength(long index, long length) => (int)Math.Min(ChunkBytes, length - index * ChunkBytes);

    public static byte[] Nonce(long index, long length)
    {
        byte[] nonce = new byte[12];
        BinaryPrimitives.WriteInt64BigEndian(nonce.AsSpan(3), index);
        nonce[^1] = Convert.ToByte(index == CountChunks(length) - 1);
        return nonce;
    }

    public static AesGcm CreateCipher(byte[] key, byte[] salt) => new(Derive(key, salt, "content"), TagBytes);

    public static byte[] Derive(byte[] key, byte[] salt, string purpose) => HKDF.DeriveKey(
        HashAlgorithmName.SHA256, key, EncryptionKeyFile.KeyBytes, salt, Encoding.UTF8.GetBytes($"walrus-cloud/encryption/1/{purpose}"));
}
