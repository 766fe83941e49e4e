using System.Security.Cryptography;

namespace Walrus.Hosting.Recovery.Keys;

/// <summary>One point of each line of a <see cref="SecretSharing"/>.</summary>
internal sealed record SecretShare(byte X, byte[] Y);

/// <summary>
/// Shamir's scheme with a threshold of two, in the field of AES. Each byte of the secret is the value at zero of a line with a random
/// slope. One point fits every secret equally well, and two points determine the line.
/// </summary>
internal static class SecretSharing
{
    public const int MaxShares = byte.MaxValue;

    private const int Polynomial = 0x11b;

    public static SecretShare[] Split(byte[] secret, int count)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(count, MaxShares);
        byte[] slopes = RandomNumberGenerator.GetBytes(secret.Length);
        return [.. Enumerable.Range(1, count).Select(ShareAt)];

        SecretShare ShareAt(int x) => new((byte)x, [.. secret.Zip(slopes, (value, slope) => (byte)(value ^ Multiply(slope, x)))]);
    }

    public static byte[] Combine(SecretShare first, SecretShare second)
    {
        ArgumentOutOfRangeException.ThrowIfEqual(first.X, second.X);
        int inverseDistance = Enumerable.Range(1, MaxShares).First(candidate => Multiply(candidate, first.X ^ second.X) == 1);
        return [.. first.Y.Zip(second.Y, (one, other) => (byte)(one ^ Multiply(Multiply(one ^ other, inverseDistance), first.X)))];
    }

    /// <summary>Multiplies without branches or tables, so that the time does not depend on the secret.</summary>
    private static int Multiply(int left, int right)
    {
        int product = 0;
        for (int bit = 0; bit < 8; bit++)
        {
            product ^= left & -(right >> bit & 1);
            left = (left << 1) ^ (Polynomial & -(left >> 7));
        }

        return product;
    }
}
