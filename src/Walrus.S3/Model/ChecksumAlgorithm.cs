using System.Buffers;
using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using System.IO.Hashing;
using System.Security.Cryptography;

namespace Walrus.S3.Model;

/// <summary>One of S3's ten checksum algorithms. Values are big-endian, and are sent as Base64.</summary>
internal sealed class ChecksumAlgorithm
{
    public static readonly ChecksumAlgorithm Md5 = new("MD5", 16);

    /// <summary>The algorithm that is used if the client does not specify one.</summary>
    public static readonly ChecksumAlgorithm Default =
        new("CRC64NVME", 8, static () => new Crc64(Crc64ParameterSet.Nvme), 0x9A6C9329AC4BC9B5);

    public static readonly IReadOnlyList<ChecksumAlgorithm> All =
    [
        new("CRC32", 4, static () => new Crc32(), 0xEDB88320),
        new("CRC32C", 4, static () => new Crc32(Crc32ParameterSet.Crc32C), 0x82F63B78),
        Default,
        new("XXHASH64", 8, static () => new XxHash64()),
        new("XXHASH3", 8, static () => new XxHash3()),
        new("XXHASH128", 16, static () => new XxHash128()),
        new("SHA1", 20), new("SHA256", 32), new("SHA512", 64), Md5,
    ];

    private static readonly Dictionary<string, ChecksumAlgorithm> ByName =
        All.ToDictionary(static known => known.Name, StringComparer.OrdinalIgnoreCase);

    private readonly int _bytes;
    private readonly Func<NonCryptographicHashAlgorithm>? _create;

    // The reflected CRC polynomial, in which the highest bit is the coefficient of x^0.
    private readonly ulong _polynomial;

    private ChecksumAlgorithm(string name, int bytes, Func<NonCryptographicHashAlgorithm>? create = null, ulong polynomial = 0) =>
        (Name, Header, _bytes, _create, _polynomial) = (name, $"x-amz-checksum-{name.ToLowerInvariant()}", bytes, create, polynomial);

    public string Name { get; }

    public string Header { get; }

    public string Element => $"Checksum{Name}";

    public bool IsCrc => _polynomial != 0;

    private static string Names => string.Join(", ", All.Select(static known => known.Name));

    private ulong One => 1UL << (8 * _bytes - 1);

    [return: NotNullIfNotNull(nameof(name))]
    public static ChecksumAlgorithm? Parse(string? name) => name is null ? null
        : ByName.GetValueOrDefault(name)
            ?? throw S3Exception.InvalidRequest($"Unknown checksum algorithm '{name}'. Choose one of {Names}.");

    public byte[] Decode(string text, string header, string errorCode)
    {
        byte[] value = new byte[_bytes];
        return Convert.TryFromBase64String(text, value, out int written) && written == _bytes
            ? value
            : throw new S3Exception(400, errorCode, $"Invalid value '{text}' for {header}: expected {_bytes} bytes in base64.");
    }

    public void Require(byte[] sent, byte[] computed)
    {
        if (sent.SequenceEqual(computed))
            return;
        (string actual, string expected) = (Convert.ToBase64String(computed), Convert.ToBase64String(sent));
        throw new S3Exception(400, "BadDigest", $"The {Name} of the bytes is {actual}, not {expected}.");
    }

    /// <summary>Computes the checksum of the concatenated values.</summary>
    public byte[] Hash(IEnumerable<byte[]> values)
    {
        using Hasher hasher = new(this);
        foreach (byte[] value in values)
            hasher.Append(value);
        return hasher.GetValue();
    }

    /// <summary>Combines the CRCs of consecutive parts. Appending n bytes multiplies a CRC by x^(8n) modulo the polynomial.</summary>
    public byte[] Combine(IEnumerable<(byte[] Crc, long Length)> parts)
    {
        ulong whole = 0;
        foreach ((byte[] crc, long length) in parts)
        {
            ulong power = One >> 8;
            for (long rest = length; rest > 0; rest >>= 1, power = Multiply(power, power))
                whole = rest % 2 == 1 ? Multiply(whole, power) : whole;
            whole ^= crc.Aggregate(0UL, static (value, next) => value << 8 | next);
        }

        return ToBytes(whole);
    }

    private ulong Multiply(ulong left, ulong right)
    {
        ulong product = 0;
        for (ulong term = One; term != 0; term >>= 1)
        {
            product ^= (left & term) != 0 ? right : 0;
            right = right >> 1 ^ (right & 1) * _polynomial;
        }

        return product;
    }

    private byte[] ToBytes(ulong crc)
    {
        byte[] bytes = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64BigEndian(bytes, crc);
        return bytes[^_bytes..];
    }

    /// <summary>Computes a checksum incrementally.</summary>
    internal sealed class Hasher(ChecksumAlgorithm algorithm) : IDisposable
    {
        private readonly NonCryptographicHashAlgorithm? _fast = algorithm._create?.Invoke();
        private readonly IncrementalHash? _cryptographic =
            algorithm._create is null ? IncrementalHash.CreateHash(new HashAlgorithmName(algorithm.Name)) : null;

        public void Append(ReadOnlySpan<byte> bytes)
        {
            _fast?.Append(bytes);
            _cryptographic?.AppendData(bytes);
        }

        // The library returns the bytes of a CRC in little-endian order.
        public byte[] GetValue() => _fast switch
        {
            Crc32 crc => algorithm.ToBytes(crc.GetCurrentHashAsUInt32()),
            Crc64 crc => algorithm.ToBytes(crc.GetCurrentHashAsUInt64()),
            _ => _fast?.GetCurrentHash() ?? _cryptographic!.GetCurrentHash(),
        };

        public void Dispose() => _cryptographic?.Dispose();
    }
}

/// <summary>Computes the length, the MD5 and other checksums of a stream of bytes.</summary>
internal sealed class Digests(params ChecksumAlgorithm?[] algorithms) : IDisposable
{
    private const int MinParallelBytes = 128 << 10;

    private readonly Dictionary<ChecksumAlgorithm, ChecksumAlgorithm.Hasher> _hashers = algorithms.OfType<ChecksumAlgorithm>()
        .Union([ChecksumAlgorithm.Md5])
        .ToDictionary(static algorithm => algorithm, static algorithm => new ChecksumAlgorithm.Hasher(algorithm));

    public long Length { get; private set; }

    public void Append(ReadOnlySpan<byte> bytes)
    {
        Length += bytes.Length;
        foreach (ChecksumAlgorithm.Hasher hasher in _hashers.Values)
            hasher.Append(bytes);
    }

    /// <summary>
    /// Appends bytes. The MD5 of large inputs gets another thread to itself, because it takes longer than all other work on a request body.
    /// </summary>
    public Task AppendAsync(ReadOnlySequence<byte> bytes)
    {
        Length += bytes.Length;
        ChecksumAlgorithm.Hasher? parallel = bytes.Length >= MinParallelBytes ? _hashers[ChecksumAlgorithm.Md5] : null;
        Task hashing = parallel is null ? Task.CompletedTask : Task.Run(() => AppendTo(parallel));
        foreach (ChecksumAlgorithm.Hasher hasher in _hashers.Values)
        {
            if (hasher != parallel)
                AppendTo(hasher);
        }

        return hashing;

        void AppendTo(ChecksumAlgorithm.Hasher hasher)
        {
            foreach (ReadOnlyMemory<byte> segment in bytes)
                hasher.Append(segment.Span);
        }
    }

    public byte[] Get(ChecksumAlgorithm algorithm) => _hashers[algorithm].GetValue();

    public Dictionary<ChecksumAlgorithm, byte[]> GetAll() => _hashers.Keys.ToDictionary(static algorithm => algorithm, Get);

    public void Dispose()
    {
        foreach (ChecksumAlgorithm.Hasher hasher in _hashers.Values)
            hasher.Dispose();
    }
}
