using Walrus.Core.Bcs;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Networks;

namespace Walrus.Ledger.Journals;

/// <summary>
/// One record in the ledger's journal. The first record is the genesis. It is followed by blocks and by changes to a development network's
/// clock, in the order in which they took effect.
/// </summary>
internal abstract record JournalEntry : IBcs<JournalEntry>
{
    private JournalEntry() { }

    /// <summary>The genesis of the network that the journal belongs to. It appears only at position 0.</summary>
    public sealed record Founding(Genesis Genesis) : JournalEntry;

    /// <summary>A block, which followers execute again.</summary>
    public sealed record Appended(Block Block) : JournalEntry
    {
        /// <summary>
        /// The proof that the committee decided the block (consensus 8). It is empty if a single operator ordered the block.
        /// </summary>
        internal ReadOnlyMemory<byte> Seal { get; init; }
    }

    /// <summary>Sets how far the network's clock is ahead of real time, starting with this entry.</summary>
    public sealed record ClockMoved(TimeSpan Offset) : JournalEntry;

    /// <inheritdoc/>
    public void Write(BcsWriter writer)
    {
        switch (this)
        {
            case Founding founding:
                writer.Uleb(0);
                founding.Genesis.Write(writer);
                break;
            case Appended { Seal.IsEmpty: true } appended:
                writer.Uleb(1);
                appended.Block.Write(writer);
                break;
            case Appended decided:
                writer.Uleb(3);
                decided.Block.Write(writer);
                writer.Bytes(decided.Seal.Span);
                break;
            case ClockMoved moved:
                writer.Uleb(2);
                writer.U64((ulong)(moved.Offset.Ticks / TimeSpan.TicksPerMillisecond));
                break;
        }
    }

    /// <inheritdoc/>
    public static JournalEntry Read(ref BcsReader reader) => reader.Uleb() switch
    {
        0 => new Founding(Genesis.Read(ref reader)),
        1 => new Appended(Block.Read(ref reader)),
        2 => new ClockMoved(ReadOffset(ref reader)),
        3 => new Appended(Block.Read(ref reader)) { Seal = reader.Bytes().ToArray() },
        int other => throw new BcsException($"Journal entry kind {other} is unknown to this version."),
    };

    private static TimeSpan ReadOffset(ref BcsReader reader)
    {
        ulong milliseconds = reader.U64();
        if (milliseconds > (ulong)TimeSpan.MaxValue.Ticks / TimeSpan.TicksPerMillisecond)
            throw new BcsException($"A clock cannot be {milliseconds} ms ahead.");
        return new TimeSpan((long)milliseconds * TimeSpan.TicksPerMillisecond);
    }
}
