using System.Collections.Immutable;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;

namespace Walrus.Storage.Slivers;

/// <summary>The progress of one pass over a store.</summary>
internal sealed record ScrubPass
{
    public ScrubReport Totals { get; init; } = new(0, 0, 0);

    /// <summary>The last segment that was read.</summary>
    public uint Segment { get; init; }

    /// <summary>The newest segment when the pass began. Later ones are left to the next pass; 0 before the first step.</summary>
    public uint LastSegment { get; init; }

    /// <summary>Segments in which less was found than the index counts. Their entries have to be read one by one.</summary>
    public ImmutableArray<uint> Suspects { get; init; } = [];

    /// <summary>The last blob that was checked, while the pass goes by blobs.</summary>
    public BlobId? After { get; init; }

    /// <summary>Why a segment had to be left out; null if none had to.</summary>
    public string? Skipped { get; init; }

    public bool IsComplete { get; init; }
}

/// <summary>What the scrub of a store remembers across starts.</summary>
internal sealed record ScrubCursor
{
    private const byte Version = 2;

    /// <summary>When the last complete pass ended; null before the first.</summary>
    public DateTimeOffset? Ended { get; init; }

    /// <summary>The totals of that pass.</summary>
    public ScrubReport Last { get; init; } = new(0, 0, 0);

    /// <summary>Why that pass left out a segment; null if it did not.</summary>
    public string? Skipped { get; init; }

    /// <summary>The pass that is under way, if any.</summary>
    public ScrubPass? Pass { get; init; }

    /// <summary>Reads a saved cursor. That of another store or version counts as empty.</summary>
    public static ScrubCursor Parse(ReadOnlySpan<byte> bytes, Guid storeId)
    {
        BcsReader reader = new(bytes);
        if (reader.U8() != Version || new Guid(reader.Fixed(16)) != storeId)
            return new ScrubCursor();
        return new ScrubCursor
        {
            Ended = reader.Option(static (ref BcsReader r) => DateTimeOffset.FromUnixTimeMilliseconds((long)r.U64())),
            Last = ReadTotals(ref reader),
            Skipped = ReadText(ref reader),
            Pass = reader.Bool() ? ReadPass(ref reader) : null,
        };
    }

    public byte[] ToBytes(Guid storeId)
    {
        BcsWriter writer = new();
        writer.U8(Version);
        writer.Fixed(storeId.ToByteArray());
        writer.Option(Ended, static (w, ended) => w.U64((ulong)ended.ToUnixTimeMilliseconds()));
        Write(writer, Last);
        writer.String(Skipped ?? "");
        writer.Bool(Pass is not null);
        if (Pass is not null)
            Write(writer, Pass);
        return writer.ToArray();
    }

    private static ScrubPass ReadPass(ref BcsReader reader) => new()
    {
        Totals = ReadTotals(ref reader),
        Skipped = ReadText(ref reader),
        Segment = reader.U32(),
        LastSegment = reader.U32(),
        Suspects = [.. reader.Vector(static (ref BcsReader r) => r.U32())],
        After = reader.Option(static (ref BcsReader r) => new BlobId(r.Bytes32())),
    };

    private static void Write(BcsWriter writer, ScrubPass pass)
    {
        Write(writer, pass.Totals);
        writer.String(pass.Skipped ?? "");
        writer.U32(pass.Segment);
        writer.U32(pass.LastSegment);
        writer.Vector(pass.Suspects, static (w, segment) => w.U32(segment));
        writer.Option(pass.After, static (w, blob) => w.Bytes32(blob.Bytes));
    }

    private static string? ReadText(ref BcsReader reader) => reader.String() is { Length: > 0 } text ? text : null;

    private static ScrubReport ReadTotals(ref BcsReader reader) => new((long)reader.U64(), (long)reader.U64(), (long)reader.U64());

    private static void Write(BcsWriter writer, ScrubReport totals)
    {
        writer.U64((ulong)totals.Entries);
        writer.U64((ulong)totals.Bytes);
        writer.U64((ulong)totals.Damaged);
    }
}
