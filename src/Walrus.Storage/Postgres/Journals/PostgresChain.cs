using System.Buffers.Binary;
using Walrus.Storage.Journals;

namespace Walrus.Storage.Postgres.Journals;

/// <summary>
/// Verifies rows against their checksums. Each checksum covers all records up to that row, so missing, reordered or foreign rows are
/// detected.
/// </summary>
/// <param name="location">The journal's location, for messages.</param>
/// <param name="from">The first record that is wanted.</param>
/// <param name="before">The checksum that this record continues, or null to take it from the preceding row.</param>
internal sealed class PostgresChain(string location, long from, uint? before)
{
    private long _next = before is null ? from - 1 : from;
    private bool _isKnown = before is not null;

    /// <summary>The checksum over all records so far.</summary>
    public uint Value { get; private set; } = before ?? 0;

    /// <summary>The checksum over all records up to and including this one.</summary>
    public static uint Continue(uint chain, long position, ReadOnlySpan<byte> bytes)
    {
        Span<byte> place = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(place, position);
        return Checksum.Of(bytes, Checksum.Of(place, chain));
    }

    /// <summary>
    /// Verifies the next row. The row before the requested range only supplies the initial checksum, and is not returned.
    /// </summary>
    /// <exception cref="JournalCorruptedException">The row is out of sequence or damaged.</exception>
    public JournalRecord? Accept(long position, uint chain, byte[] bytes)
    {
        if (position < from && before is not null)
            return null;
        if (position != _next)
            throw Damaged(_next, $"record {_next} is missing");
        if (_isKnown && chain != Continue(Value, position, bytes))
            throw Damaged(position, $"record {position} does not match its checksum, or does not follow the record before it");
        (Value, _isKnown, _next) = (chain, true, position + 1);
        return position < from ? null : new JournalRecord(position, bytes);
    }

    /// <summary>Checks that the journal has every row up to the given position.</summary>
    /// <exception cref="JournalCorruptedException">Rows are missing.</exception>
    public void RequireEnd(long head)
    {
        if (_next < head)
            throw Damaged(_next, $"record {_next} is missing");
    }

    private JournalCorruptedException Damaged(long position, string what) => new($"{location}, table record", position, what);
}
