namespace Walrus.Storage.Journals;

/// <summary>The parts of a journal's beginning, in the order in which they are stored.</summary>
internal enum BeginningPart : byte
{
    /// <summary>One frame with the committee's certificate of the snapshot, in BCS.</summary>
    Certificate = 1,

    /// <summary>One frame for each committee hand-over, in BCS, from the first epoch to the one that the first block ends.</summary>
    Handovers = 2,

    /// <summary>The transactions of dropped blocks that prove locks.</summary>
    Evidence = 3,

    /// <summary>The frames of the ledger's snapshot after the first block.</summary>
    Snapshot = 4,
}

/// <summary>Writes and reads the frames of a journal's beginning. The first byte of each frame names its part.</summary>
internal static class BeginningFrames
{
    /// <summary>Returns the frame that holds a piece of a part.</summary>
    public static ReadOnlyMemory<byte> Frame(this BeginningPart part, ReadOnlyMemory<byte> piece) => (byte[])[(byte)part, .. piece.Span];

    /// <summary>Reads the pieces of one part from the frames of a beginning, and stops where the next part starts.</summary>
    public static IAsyncEnumerable<ReadOnlyMemory<byte>> Part(this IAsyncEnumerable<ReadOnlyMemory<byte>> frames, BeginningPart part) =>
        frames.SkipWhile(frame => PartOf(frame) < part).TakeWhile(frame => PartOf(frame) == part).Select(static frame => frame[1..]);

    private static BeginningPart PartOf(ReadOnlyMemory<byte> frame) =>
        frame.Span is [byte part, ..] && Enum.IsDefined((BeginningPart)part)
            ? (BeginningPart)part
            : throw new StorageFormatException("The beginning of the ledger's journal has a part that this release does not know.");
}
