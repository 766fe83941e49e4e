using System.Buffers.Binary;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;

namespace Walrus.Hosting.Backups.Targets;

/// <summary>An entry in a backup's list of blobs. <c>Size</c> is the unencoded size that the ledger states.</summary>
internal readonly record struct ListedBlob(BlobId Id, EncodingType Encoding, long Size)
{
    private const int Bytes = Bytes32.Length + 1 + sizeof(long);

    public static IEnumerable<ListedBlob> ReadAll(Stream list)
    {
        byte[] page = new byte[1000 * Bytes];
        while (list.ReadAtLeast(page, page.Length, throwOnEndOfStream: false) is > 0 and int length)
        {
            for (int offset = 0; offset < length; offset += Bytes)
                yield return Parse(page.AsSpan(offset, Bytes));
        }
    }

    public void WriteTo(Stream list)
    {
        Span<byte> entry = [.. Id.Bytes.ToArray(), (byte)Encoding, 0, 0, 0, 0, 0, 0, 0, 0];
        BinaryPrimitives.WriteInt64LittleEndian(entry[^sizeof(long)..], Size);
        list.Write(entry);
    }

    /// <summary>Returns whether the content has this blob's id. That costs as much as encoding it.</summary>
    public bool Matches(IBlobSource content, RedStuffParameters parameters, CancellationToken cancellationToken)
    {
        EncodingOptions options = new() { CancellationToken = cancellationToken };
        return content.Length <= parameters.MaxBlobSize
            && new BlobEncoder(parameters) { EncodingType = Encoding }.ComputeMetadata(content, options).BlobId == Id;
    }

    private static ListedBlob Parse(ReadOnlySpan<byte> entry) => new(
        new BlobId(entry[..Bytes32.Length]), (EncodingType)entry[Bytes32.Length],
        BinaryPrimitives.ReadInt64LittleEndian(entry[^sizeof(long)..]));
}
