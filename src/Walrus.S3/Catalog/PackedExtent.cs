using System.Data.Common;
using System.Text;
using Walrus.Client.S3;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Quilts;
using Walrus.S3.Model;

namespace Walrus.S3.Catalog;

/// <summary>A file that may be moved out of its blob, with its location at the time of a backup. Lists of these are streamed.</summary>
internal sealed record PackedExtent(long Id, long Length, long Created, bool IsEncrypted, Placement Placement)
{
    private const int Marker = 1, MarkerWithEncoding = 2, IdBytes = 32;

    /// <summary>The id of the blob object.</summary>
    public byte[] Blob => BcsFormat.ToBytes(Placement.Location.Object);

    /// <summary>The location of an unencrypted file, which stays readable for a while after its extent is replaced.</summary>
    public S3BlobPlace? PlainPlace => IsEncrypted
        ? null
        : new(Placement.Location.Blob, Length, Columns?.Start.Value, Columns?.End.Value, Placement.Location.Offset);

    public QuiltColumns? Columns => Placement.Location.Columns;

    /// <summary>Writes the files that may move, grouped by blob, and returns their number.</summary>
    /// <param name="db">A read session.</param>
    /// <param name="condition">A SQL condition on the blob, whose alias is <c>l</c>.</param>
    /// <param name="destination">The stream that receives the list.</param>
    public static async Task<long> ListAsync(SqlSession db, string condition, Stream destination)
    {
        long version = await db.ReadVersionAsync();
        bool hasEncodings = version >= CatalogSchema.VersionOfEncodings;
        string encoding = hasEncodings ? "CASE WHEN e.first_column IS NULL THEN 0 ELSE 1 END, l.compact, l.mergeable, l.merges," : "";
        await using DbDataReader row = await db.OpenAsync(
            $"""
            SELECT e.id, e.length, e.created, e.first_column, e.end_column, l.end_epoch, l.units, l.size, {encoding}
                e.sealed_key, l.blob_id, l.object_id
            FROM extent e JOIN blob l ON l.id = e.blob
            WHERE e.blob IS NOT NULL AND ({MovableBlobs.MayMove(version)} OR e.sealed_key IS NULL) AND {condition}
            ORDER BY e.blob
            """);
        await using BinaryWriter writer = new(destination, Encoding.UTF8, leaveOpen: true);
        int numbers = row.GetOrdinal("sealed_key");
        long count = 0;
        for (; await row.ReadAsync(); count++)
        {
            writer.Write((byte)(hasEncodings ? MarkerWithEncoding : Marker));
            for (int column = 0; column < numbers; column++)
                writer.Write7BitEncodedInt64(row.GetNumber(column));
            writer.Write(row["sealed_key"] is byte[]);
            writer.Write((byte[])row["blob_id"]);
            writer.Write((byte[])row["object_id"]);
        }

        return count;
    }

    public static IEnumerable<PackedExtent> ReadAll(Stream source)
    {
        using BinaryReader reader = new(source, Encoding.UTF8, leaveOpen: true);
        while (source.ReadByte() is (Marker or MarkerWithEncoding) and var marker)
            yield return Read(reader, hasEncoding: marker == MarkerWithEncoding);
    }

    private static PackedExtent Read(BinaryReader reader, bool hasEncoding)
    {
        (long id, long length, long created) = (Number(), Number(), Number());
        (long start, long end) = (Number(), Number());
        (long endEpoch, long units, long size) = (Number(), Number(), Number());
        bool sharesBlob = hasEncoding ? Number() != 0 : start < end;
        (long encoding, long mergeable, long merges) = hasEncoding ? (Number(), Number(), Number()) : default;
        bool isEncrypted = reader.ReadBoolean();
        BlobId blob = BcsFormat.FromBytes<BlobId>(reader.ReadBytes(IdBytes));
        ObjectId blobObject = BcsFormat.FromBytes<ObjectId>(reader.ReadBytes(IdBytes));

        BlobLocation whole = new(blob, blobObject, Columns: null, endEpoch);
        Placement placement = new(sharesBlob ? whole.At(start, end > 0 ? end : null) : whole, units, size)
        {
            Encoding = (BucketEncoding)encoding,
            IsMergeable = mergeable != 0,
            Merges = (int)merges,
        };
        return new PackedExtent(id, length, created, isEncrypted, placement);

        long Number() => reader.Read7BitEncodedInt64();
    }
}
