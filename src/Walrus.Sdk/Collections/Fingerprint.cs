using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace Walrus.Sdk;

/// <summary>
/// Tells whether bytes that are read twice have changed, several times faster than SHA-256. It is GMAC under a random key. No fingerprint
/// may leave the process, because two of them would reveal how to forge one.
/// </summary>
internal static class Fingerprint
{
    // For fewer bytes, setting up the cipher costs more than it saves.
    private const int MinBytes = 64 << 10;

    private static readonly byte[] Key = RandomNumberGenerator.GetBytes(32), Nonce = new byte[12];

    public static bool IsFasterFor(int length) => length >= MinBytes && AesGcm.IsSupported;

    public static UInt128 Of(ReadOnlySpan<byte> bytes)
    {
        Span<byte> tag = stackalloc byte[16];
        using AesGcm cipher = new(Key, tag.Length);
        cipher.Encrypt(Nonce, ReadOnlySpan<byte>.Empty, Span<byte>.Empty, tag, bytes);
        return MemoryMarshal.Read<UInt128>(tag);
    }
}
