using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Blocks;
using Walrus.Node.Expiry;
using Walrus.Storage.Slivers;

namespace Walrus.Node.Lifecycle;

/// <summary>Identifies the ledger and the stores for which a node's cursors are valid. It is saved with the repair cursor.</summary>
/// <param name="Head">The ledger's newest block.</param>
/// <param name="Stores">A marker for each disk that identifies the state of its store.</param>
/// <param name="Maintenance">The progress of expiry and auditing.</param>
internal sealed record CursorRecord(BlockHeader Head, StoreMark[] Stores, MaintenanceCursor Maintenance)
{
    private const byte Version = 2;

    /// <summary>Parses a saved record. Returns null if nothing was saved or the format version differs.</summary>
    public static CursorRecord? FromBytes(byte[]? bytes)
    {
        if (bytes is not [Version, ..])
            return null;
        BcsReader reader = new(bytes.AsSpan(1));
        BlockHeader head = reader.Value<BlockHeader>();
        StoreMark[] stores = reader.Vector(ReadMark);
        return new CursorRecord(head, stores, new MaintenanceCursor(reader.U64(), ReadAudit(ref reader), ReadAudit(ref reader)));
    }

    public byte[] ToBytes()
    {
        BcsWriter writer = new();
        writer.U8(Version);
        writer.Value(Head);
        writer.Vector(Stores, WriteMark);
        writer.U64(Maintenance.NextEvent);
        WriteAudit(writer, Maintenance.Held);
        WriteAudit(writer, Maintenance.Owed);
        return writer.ToArray();
    }

    private static StoreMark ReadMark(ref BcsReader reader) =>
        new(new Guid(reader.Fixed(16)), new Guid(reader.Fixed(16)), new Guid(reader.Fixed(16)), reader.U64(), reader.U64());

    private static void WriteMark(BcsWriter writer, StoreMark mark)
    {
        writer.Fixed(mark.Store.ToByteArray());
        writer.Fixed(mark.Index.ToByteArray());
        writer.Fixed(mark.Opening.ToByteArray());
        writer.U64(mark.Durable);
        writer.U64(mark.LastLoss);
    }

    private static AuditCursor ReadAudit(ref BcsReader reader) =>
        new(new Epoch(reader.U32()), reader.Option(static (ref BcsReader r) => new BlobId(r.Bytes32())));

    private static void WriteAudit(BcsWriter writer, AuditCursor cursor)
    {
        writer.U32(cursor.Due.Value);
        writer.Option(cursor.After, static (w, blob) => w.Bytes32(blob.Bytes));
    }
}
