using System.Text;
using Walrus.Core.Bcs;
using Walrus.Storage.Slivers;
using Walrus.Storage.Slivers.Log;

namespace Walrus.Storage.Azure.Slivers.Bundles;

/// <summary>A sliver or metadata to be written to a bundle.</summary>
internal readonly record struct NewPart(uint Slot, ReadOnlyMemory<byte> Bytes);

/// <summary>The layout of a bundle, which is a table followed by the parts. See <c>docs/spec/storage-format.md</c>.</summary>
internal static class BundleFormat
{
    /// <summary>The maximum number of parts. A Base64 copy of the table must fit in the 8 KiB that Azure allows for metadata.</summary>
    public const int MaxParts = 448;

    public const int MaxTableLength = FrameLength + MaxParts * RowLength;

    private const int FrameLength = 12, RowLength = 12;

    // Only a bundle with a single part may exceed this size.
    private const int MaxPayloadBytes = 16 << 20;

    private static ReadOnlySpan<byte> Magic => "WSB1"u8;

    /// <summary>Splits parts into bundles, preserving their order.</summary>
    public static List<List<NewPart>> Split(IEnumerable<NewPart> parts)
    {
        List<List<NewPart>> bundles = [];
        long bytes = 0;
        foreach (NewPart part in parts)
        {
            if (bundles is [] || bundles[^1].Count == MaxParts || bytes + part.Bytes.Length > MaxPayloadBytes)
            {
                bundles.Add([]);
                bytes = 0;
            }

            bundles[^1].Add(part);
            bytes += part.Bytes.Length;
        }

        return bundles;
    }

    public static byte[] WriteTable(BundleName name, List<NewPart> parts)
    {
        BcsWriter table = new(FrameLength + parts.Count * RowLength);
        table.Fixed(Magic);
        table.U32((uint)parts.Count);
        foreach (NewPart part in parts)
        {
            table.U32(part.Slot);
            table.U32((uint)part.Bytes.Length);
            table.U32(Checksum.Of(part.Bytes.Span));
        }

        table.U32(ChecksumOf(name, table.Written.Span));
        return table.ToArray();
    }

    /// <summary>Parses the table at the start of the bytes. Returns null if it is damaged or belongs to a different bundle.</summary>
    public static Bundle? TryReadTable(BundleName name, ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length < FrameLength || !bytes.StartsWith(Magic))
            return null;
        BcsReader table = new(bytes);
        table.Fixed(Magic.Length);
        uint count = table.U32();
        if (count is 0 or > MaxParts || bytes.Length < FrameLength + count * RowLength)
            return null;

        var parts = new BundlePart[count];
        long offset = FrameLength + count * RowLength;
        for (int i = 0; i < parts.Length; i++)
        {
            (uint slot, uint length, uint checksum) = (table.U32(), table.U32(), table.U32());
            if (offset + length > MaxTableLength + SliverStoreLimits.PayloadBytesMax)
                return null;
            parts[i] = new BundlePart(slot, (int)offset, (int)length, checksum);
            offset += length;
        }

        return ChecksumOf(name, table.Since(0)) == table.U32() ? new Bundle(name, (int)offset, parts) : null;
    }

    /// <summary>Returns the number of header bytes before a part that <see cref="IsIntact"/> needs.</summary>
    public static int HeaderLength(BundleName name) => name.IsLegacy ? LogRecordHeader.Length : 0;

    public static bool IsIntact(BundleName name, BundlePart part, PooledPayload bytes)
    {
        uint checksum = Checksum.Of(bytes.Memory.Span);
        if (!name.IsLegacy)
            return checksum == part.Checksum;
        LogRecordHeader expected = new(LogRecordKind.Put, new EntryKey(name.Blob, part.Slot), part.Length, checksum, default, default);
        return LogRecordHeader.TryRead(bytes.Whole.Span, LogFormat.SeedOf(name.Store), default, out LogRecordHeader header)
            && header == expected;
    }

    private static uint ChecksumOf(BundleName name, ReadOnlySpan<byte> table) =>
        Checksum.Of([.. Encoding.ASCII.GetBytes(name.Path), .. table]);
}
