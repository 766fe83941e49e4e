using System.Buffers.Binary;
using Walrus.Storage.Commits;
using Walrus.Storage.Journals;

namespace Walrus.Hosting.Recovery.Copies;

/// <summary>A record for the commit log, and the part of the names that it has.</summary>
internal sealed record PreparedChange(CommitRecord Record, NameRange? Names);

/// <summary>
/// The difference between two consecutive recovery points, which is the payload of one record in the commit log. The format is described in
/// <c>docs/spec/storage-format.md</c>.
/// </summary>
/// <param name="Mark">The later point. Its record of the disks is null if that has not changed.</param>
/// <param name="Records">The journal records that end at the mark.</param>
/// <param name="Names">The encrypted bytes of the catalog's log that end at the mark.</param>
internal sealed record CopyChange(CopyMark Mark, List<ReadOnlyMemory<byte>> Records, ReadOnlyMemory<byte> Names)
{
    // Larger changes are left to the next mark, which does not hold them in memory.
    private const int MaxBytes = 8 << 20;

    /// <summary>Builds the record that leads from one point to the next. Returns null if it would be too large.</summary>
    public static async Task<PreparedChange?> PrepareAsync(
        RecoveryPoint from, RecoveryPoint to, ILedgerJournal journal, CancellationToken cancellationToken)
    {
        NameRange? names = to.Names?.Copied.End is { } end ? NameRange.Between(from.Names?.Copied.End, end) : null;
        long bytes = names?.Length ?? 0, records = to.Place.Position - from.Place.Position;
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
        if (names is not null)
            payload.AddRange(names.Read(to.Names!.Value.Log, MaxBytes).SelectMany(static batch => batch.Pieces));
        return new PreparedChange(new CommitRecord(to.Stamp, payload), names);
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
}
