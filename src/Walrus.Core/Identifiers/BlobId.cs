using System.Buffers;
using System.Buffers.Text;
using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Numerics;
using System.Text.Json.Serialization;
using Walrus.Core.Bcs;

namespace Walrus.Core.Identifiers;

/// <summary>
/// The id that is used to read a blob. It is a hash of the content, so the same bytes always have the same id within a network. Its string
/// form is 43 characters of URL-safe base64.
/// </summary>
[JsonConverter(typeof(IdJsonConverter<BlobId>)), TypeConverter(typeof(IdTypeConverter<BlobId>))]
public readonly record struct BlobId(Bytes32 Bytes) : IComparable<BlobId>, IBcs<BlobId>, IParsable<BlobId>
{
    /// <summary>The length of the string form in characters.</summary>
    public const int TextLength = 43;

    // The number of decimal digits in 2^256 - 1.
    private const int MaxLedgerDigits = 78;

    /// <summary>Creates an id from exactly 32 bytes.</summary>
    public BlobId(ReadOnlySpan<byte> bytes) : this(new Bytes32(bytes)) { }

    /// <summary>Tries to parse the canonical string form. Rejects padding, a wrong length and non-zero trailing bits.</summary>
    public static bool TryParse([NotNullWhen(true)] string? text, out BlobId id)
    {
        id = default;
        if (text is null || text.Length != TextLength || text.Contains('='))
            return false;
        Span<byte> bytes = stackalloc byte[33];
        // TryDecodeFromChars is not used, because it throws on characters outside the alphabet.
        if (Base64Url.DecodeFromChars(text, bytes, out _, out int written) != OperationStatus.Done || written != Bytes32.Length)
            return false;
        id = new BlobId(bytes[..written]);
        // Decoders may ignore the two unused trailing bits, but only the canonical spelling is a valid id.
        return string.Equals(id.ToString(), text, StringComparison.Ordinal);
    }

    /// <summary>Parses the canonical string form.</summary>
    /// <exception cref="FormatException">The string is not a valid blob id.</exception>
    public static BlobId Parse(string text) =>
        TryParse(text, out BlobId id) ? id : throw new FormatException($"'{text}' is not a blob id: 43 characters of URL-safe base64.");

    /// <summary>
    /// Returns the shard that holds the blob's first sliver pair. This is the id, read as a big-endian number, modulo the shard count.
    /// </summary>
    public int RotationOffset(int shards) => Bytes.ModuloBigEndian(shards);

    /// <summary>Converts the id to the number that the ledger displays, by reading its bytes in little-endian order.</summary>
    public BigInteger ToLedgerNumber() => new(Bytes.ToArray(), isUnsigned: true, isBigEndian: false);

    /// <summary>
    /// Tries to parse the decimal number that the ledger displays for a blob id, which is the id's bytes in little-endian order.
    /// </summary>
    public static bool TryParseLedgerNumber(string text, out BlobId id)
    {
        id = default;
        if (text.Length > MaxLedgerDigits
            || !BigInteger.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out BigInteger number))
            return false;
        Span<byte> bytes = stackalloc byte[Bytes32.Length];
        if (!number.TryWriteBytes(bytes, out _, isUnsigned: true, isBigEndian: false))
            return false;
        id = new BlobId(bytes);
        return true;
    }

    static BlobId IParsable<BlobId>.Parse(string s, IFormatProvider? provider) => Parse(s);

    static bool IParsable<BlobId>.TryParse(string? s, IFormatProvider? provider, out BlobId result) => TryParse(s, out result);

    /// <inheritdoc/>
    public int CompareTo(BlobId other) => Bytes.CompareTo(other.Bytes);

    /// <inheritdoc/>
    public override string ToString() => Base64Url.EncodeToString(Bytes.ToArray());

    /// <inheritdoc/>
    public void Write(BcsWriter writer) => writer.Bytes32(Bytes);

    /// <inheritdoc/>
    public static BlobId Read(ref BcsReader reader) => new(reader.Bytes32());

    /// <summary>Returns whether <paramref name="left"/> is less than <paramref name="right"/> in bytewise order.</summary>
    public static bool operator <(BlobId left, BlobId right) => left.CompareTo(right) < 0;

    /// <summary>Returns whether <paramref name="left"/> is greater than <paramref name="right"/> in bytewise order.</summary>
    public static bool operator >(BlobId left, BlobId right) => left.CompareTo(right) > 0;

    /// <summary>Returns whether <paramref name="left"/> is less than or equal to <paramref name="right"/> in bytewise order.</summary>
    public static bool operator <=(BlobId left, BlobId right) => left.CompareTo(right) <= 0;

    /// <summary>Returns whether <paramref name="left"/> is greater than or equal to <paramref name="right"/> in bytewise order.</summary>
    public static bool operator >=(BlobId left, BlobId right) => left.CompareTo(right) >= 0;
}
