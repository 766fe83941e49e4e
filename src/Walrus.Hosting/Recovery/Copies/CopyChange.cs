using System.Buffers.Binary;
using Walrus.S3.Recovery;
using Walrus.Storage.Commits;
using Walrus.Storage.Journals;

namespace Walrus.Hosting.Recovery.Copies;

/// <summary>
/// The difference between two consecutive recovery points, which is the payload of one record in the commit log. The format is described in
/// <c>docs/reference/storage-format.md</c>.
/// </summary>
/// <param name="Mark">The later point. Its record of the disks is null if that has not changed.</param>
/// <param name="Records">The journal records that end at the mark.</param>
/// <param name="Names">The encrypted bytes of the catalog's log that end at the mark.</param>
internal sealed record CopyChange(CopyMark Mark, List<ReadOnlyMemory<byte>> Records, ReadOnlyMemory<byte> Names)
{
    // Larger changes are left to a checkpoint, which does not hold them in memory.
    private const int MaxBytes = 8 << 20;

    // Pieces of this size stay off the large object heap.
    private const int PieceBytes = 64 << 10;

    /// <summary>Builds the record that leads from one point to the next. Returns null if it would be too large.</summary>
    public static async Task<CommitRecord?> RecordAsync(
        RecoveryPoint from, RecoveryPoint to, ILedgerJournal journal, CancellationToken cancellationToken)
    {
        NameLogEnd? before = from.Names?.Copied.End, after = to.Names?.Copied.End;
        long namesStart = before?.Log == after?.Log ? before?.Length ?? 0 : 0, namesEnd = after?.Length ?? 0;
        long bytes = namesEnd - namesStart, records = to.Place.Position - from.Place.Position;
        byte[] mark = (to.ToMark(founding: null) with { Disks = to.Disks == from.Disks ? null : to.Disks }).ToBytes();
        List<ReadOnlyMemory<byte>> payload = [Encode(mark.Length), mark, Encode((int)records)];

        long read = 0;
        await using (IAsyncEnumerator<JournalRecord> reader =
            journal.ReadAsync(from.Place.Position, cancellationToken).GetAsyncEnumerator(cancellationToken))
        {
            for (; read < records && bytes <= MaxBytes && await reader.MoveNextAsync(); read++)
            {
                payload.AddRange(Encode(reader.Current.Bytes.Length), reader.Current.Bytes);
                bytes += sizeof(int) + reader.Current.Bytes.Length;
            }
        }

        if (read < records || bytes > MaxBytes)
            return null;
        for (long offset = namesStart; offset < namesEnd; offset += PieceBytes)
            payload.Add(ReadPiece(to.Names!.Value.Log, offset, (int)Math.Min(PieceBytes, namesEnd - offset)));
        return new CommitRecord(to.Stamp, payload);
    }

    /// <summary>Reads a payload whose checksum is correct.</summary>
    public static CopyChange Parse(ReadOnlyMemory<byte> payload, string folder)
    {
        CopyMark mark = CopyMark.Parse(Take(ReadNumber()), folder);
        List<ReadOnlyMemory<byte>> records = [];
        for (int count = ReadNumber(); count > 0; count--)
            records.Add(Take(ReadNumber()));
        return new CopyChange(mark, records, payload);

        int ReadNumber() => BinaryPrimitives.ReadInt32LittleEndian(Take(sizeof(int)).Span);

        ReadOnlyMemory<byte> Take(int length)
        {
            ReadOnlyMemory<byte> taken = payload[..length];
            payload = payload[length..];
            return taken;
        }
    }

    private static byte[] Encode(int number)
    {
        byte[] bytes = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32LittleEndian(bytes, number);
        return bytes;
    }

    private static byte[] ReadPiece(NameLog log, long offset, int length)
    {
        byte[] piece = GC.AllocateUninitializedArray<byte>(length);
        return log.Read(offset, piece) == length ? piece : throw new IOException("The log of S3's names in the data folder is incomplete.");
    }
}
