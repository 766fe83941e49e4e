namespace Walrus.Core.Hashing;

/// <summary>The constants of BLAKE2b (RFC 7693, 2.6 and 2.7).</summary>
internal static class Blake2bConstants
{
    /// <summary>The size of a message block in bytes.</summary>
    public const int BlockSize = 128;

    /// <summary>The first word of the parameter block, which specifies a 32-byte digest, no key, fanout 1 and depth 1.</summary>
    public const ulong ParameterWord = 0x01010020;

    public const ulong Iv0 = 0x6a09e667f3bcc908;
    public const ulong Iv1 = 0xbb67ae8584caa73b;
    public const ulong Iv2 = 0x3c6ef372fe94f82b;
    public const ulong Iv3 = 0xa54ff53a5f1d36f1;
    public const ulong Iv4 = 0x510e527fade682d1;
    public const ulong Iv5 = 0x9b05688c2b3e6c1f;
    public const ulong Iv6 = 0x1f83d9abfb41bd6b;
    public const ulong Iv7 = 0x5be0cd19137e2179;

    /// <summary>
    /// The order of the message words in the twelve rounds, as byte offsets into a block. This is SIGMA multiplied by eight.
    /// </summary>
    public static ReadOnlySpan<byte> Schedule =>
    [
        0, 8, 16, 24, 32, 40, 48, 56, 64, 72, 80, 88, 96, 104, 112, 120,
        112, 80, 32, 64, 72, 120, 104, 48, 8, 96, 0, 16, 88, 56, 40, 24,
        88, 64, 96, 0, 40, 16, 120, 104, 80, 112, 24, 48, 56, 8, 72, 32,
        56, 72, 24, 8, 104, 96, 88, 112, 16, 48, 40, 80, 32, 0, 120, 64,
        72, 0, 40, 56, 16, 32, 80, 120, 112, 8, 88, 96, 48, 64, 24, 104,
        16, 96, 48, 80, 0, 88, 64, 24, 32, 104, 56, 40, 120, 112, 8, 72,
        96, 40, 8, 120, 112, 104, 32, 80, 0, 56, 48, 24, 72, 16, 64, 88,
        104, 88, 56, 112, 96, 8, 24, 72, 40, 0, 120, 32, 64, 48, 16, 80,
        48, 120, 112, 72, 88, 24, 0, 64, 96, 16, 104, 56, 8, 32, 80, 40,
        80, 16, 64, 32, 56, 48, 8, 40, 120, 88, 72, 112, 24, 96, 104, 0,
        0, 8, 16, 24, 32, 40, 48, 56, 64, 72, 80, 88, 96, 104, 112, 120,
        112, 80, 32, 64, 72, 120, 104, 48, 8, 96, 0, 16, 88, 56, 40, 24,
    ];

    /// <summary>
    /// For each round, the pair of adjacent mixing functions that reads message word 0. The values 0 and 2 denote pairs of columns, and 1
    /// and 3 denote pairs of diagonals.
    /// </summary>
    public static ReadOnlySpan<byte> FirstWordTakers => [0, 1, 0, 1, 0, 2, 3, 3, 2, 3, 0, 1];
}
