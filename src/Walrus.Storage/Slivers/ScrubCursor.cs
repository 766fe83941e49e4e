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

    /// <summary>The newest segment when the pass began, or 0 before the first step. Later segments are left to the next pass.</summary>
    public uint LastSegment { get; init; }

    /// <summary>The segments that had less data than the index expects. Their entries must be read individually.</summary>
    public ImmutableArray<uint> Suspects { get; init; } = [];

    /// <summary>The last blob that was checked, while the pass iterates over blobs.</summary>
    public BlobId? After { get; init; }

    /// <summary>The reason why a segment was skipped, or null if none was.</summary>
    public string? Skipped { get; init; }

    public bool IsComplete { get; init; }
}

/// <summary>The scrub state that is persisted across restarts.</summary>
internal sealed record ScrubCursor
{
    private const byte Version = 3;

    // The format version that release 1.3 wrote. Its fields are the same as in the current format. Release 1.3 did not detect failed syncs,
    // so its stores may have lost writes and must be scrubbed again.
    private const byte UnsyncedVersion = 2;

    /// <summary>When the last complete pass ended; null before the first.</summary>
    public DateTimeOffset? Ended { get; init; }

    /// <summary>The totals of the last complete pass.</summary>
    public ScrubReport Last { get; init; } = new(0, 0, 0);

    /// <summary>The reason why the last complete pass skipped a segment, or null if it skipped none.</summary>
    public string? Skipped { get; init; }

    /// <summary>The pass in progress, if any.</summary>
    public ScrubPass? Pass { get; init; }

    /// <summary>
    /// Parses a saved cursor. A cursor from another store or an unknown version is treated as empty. A cursor from release 1.3 starts a new
    /// pass.
    /// </summary>
    public static ScrubCursor Parse(ReadOnlySpan<byte> bytes, Guid storeId)
    {
        BcsReader reader = new(bytes);
        byte version = reader.U8();
        if (version is not (Version or UnsyncedVersion) || new Guid(reader.Fixed(16)) != storeId)
            return new ScrubCursor();
        return new ScrubCursor
        {
            Ended = reader.Option(static (ref BcsReader r) => DateTimeOffset.FromUnixTimeMilliseconds((long)r.U64())),
            Last = ReadTotals(ref reader),
            Skipped = ReadText(ref reader),
            Pass = version == UnsyncedVersion ? new ScrubPass() : reader.Bool() ? ReadPass(ref reader) : null,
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
