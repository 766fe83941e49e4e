using System.Buffers;
using System.Buffers.Binary;
using System.Buffers.Text;
using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Serialization;
using Walrus.Core.Identifiers;

namespace Walrus.Core.Quilts;

/// <summary>
/// The id of one file in a quilt, which is a blob that holds many small files. It identifies the quilt and the file's position in it. Its
/// string form is 50 characters of URL-safe base64.
/// </summary>
/// <param name="Quilt">The blob id of the quilt.</param>
/// <param name="Columns">The part of the quilt that holds the file.</param>
[JsonConverter(typeof(IdJsonConverter<QuiltPatchId>)), TypeConverter(typeof(IdTypeConverter<QuiltPatchId>))]
public readonly record struct QuiltPatchId(BlobId Quilt, QuiltColumns Columns) : IParsable<QuiltPatchId>
{
    /// <summary>The length of the binary form in bytes.</summary>
    public const int Length = Bytes32.Length + 1 + 2 * sizeof(ushort);

    /// <summary>The length of the string form in characters.</summary>
    public const int TextLength = 50;

    private const byte Version1 = 1;

    /// <summary>
    /// Tries to parse the canonical string form. Rejects padding, a wrong length, an unknown version and non-zero trailing bits.
    /// </summary>
    public static bool TryParse([NotNullWhen(true)] string? text, out QuiltPatchId id)
    {
        id = default;
        if (text is null || text.Length != TextLength || text.Contains('='))
            return false;
        Span<byte> bytes = stackalloc byte[Length + 1];
        if (Base64Url.DecodeFromChars(text, bytes, out _, out int written) != OperationStatus.Done || written != Length)
            return false;
        if (bytes[Bytes32.Length] != Version1)
            return false;
        id = FromParts(bytes[..Length]);
        // Decoders may ignore the unused trailing bits, but only the canonical spelling is a valid id.
        return string.Equals(id.ToString(), text, StringComparison.Ordinal);
    }

    /// <summary>Parses the canonical string form.</summary>
    /// <exception cref="FormatException">The string is not a valid version 1 quilt patch id.</exception>
    public static QuiltPatchId Parse(string text) => TryParse(text, out QuiltPatchId id)
        ? id
        : throw new FormatException($"'{text}' is not a quilt patch id: {TextLength} characters of URL-safe base64.");

    static QuiltPatchId IParsable<QuiltPatchId>.Parse(string s, IFormatProvider? provider) => Parse(s);

    static bool IParsable<QuiltPatchId>.TryParse(string? s, IFormatProvider? provider, out QuiltPatchId result) => TryParse(s, out result);

    /// <summary>
    /// Returns the binary form, which consists of the blob id, the version, the first column and the exclusive end column.
    /// </summary>
    public byte[] ToBytes()
    {
        byte[] bytes = new byte[Length];
        Quilt.Bytes.CopyTo(bytes);
        bytes[Bytes32.Length] = Version1;
        BinaryPrimitives.WriteUInt16LittleEndian(bytes.AsSpan(Bytes32.Length + 1), Columns.Start.Value);
        BinaryPrimitives.WriteUInt16LittleEndian(bytes.AsSpan(Bytes32.Length + 3), Columns.End.Value);
        return bytes;
    }

    /// <inheritdoc/>
    public override string ToString() => Base64Url.EncodeToString(ToBytes());

    private static QuiltPatchId FromParts(ReadOnlySpan<byte> bytes) => new(
        new BlobId(bytes[..Bytes32.Length]),
        new QuiltColumns(
            new SliverIndex(BinaryPrimitives.ReadUInt16LittleEndian(bytes[(Bytes32.Length + 1)..])),
            new SliverIndex(BinaryPrimitives.ReadUInt16LittleEndian(bytes[(Bytes32.Length + 3)..]))));
}
