using System.Collections.Immutable;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;

namespace Walrus.Node.Healing;

/// <summary>
/// Tracks the completeness of a node's shards, in a size that does not depend on the number of blobs. Blobs are identified by the position
/// of the event that certified them. Every blob before <see cref="Followed"/> is complete, unless it is in one of the ranges.
/// </summary>
internal sealed record RepairCursor
{
    public const int MaxLaterRanges = 16;

    private const byte Version = 2;

    /// <summary>The last epoch that the node entered.</summary>
    public Epoch Epoch { get; init; }

    /// <summary>The shards that the cursor covers.</summary>
    public ImmutableSortedSet<ShardIndex> Shards { get; init; } = [];

    /// <summary>The newly assigned shards that are still being filled.</summary>
    public ImmutableSortedSet<ShardIndex> Incoming { get; init; } = [];

    /// <summary>The shards that had to be rebuilt from other shards during this repair.</summary>
    public ImmutableSortedSet<ShardIndex> Lacking { get; init; } = [];

    /// <summary>The first position that the node has not seen.</summary>
    public ulong Followed { get; init; }

    /// <summary>The remaining range of the running pass.</summary>
    public RepairRange? Current { get; init; }

    /// <summary>The ranges for later passes. They contain blobs that failed, were missed, or did not fit in the healer's queue.</summary>
    public ImmutableList<RepairRange> Later { get; init; } = [];

    /// <summary>The node must hold all blobs before this position before it attests. The value is zero once it holds them.</summary>
    public ulong OwedUntil { get; init; }

    /// <summary>The number of blobs that this repair has processed.</summary>
    public long Done { get; init; }

    /// <summary>The estimated number of remaining blobs. It is zero only if none remain.</summary>
    public long Left => (Current?.Blobs ?? 0) + Later.Sum(static range => range.Blobs);

    /// <summary>Whether any remaining blob may be available from another node.</summary>
    public bool CanProgress => Obtainable.Any();

    private IEnumerable<RepairRange> Obtainable => (Current is null ? Later : Later.Add(Current)).Where(static range => !range.IsLost);

    /// <summary>Adds a range for a later pass. If there are too many ranges, the two closest of the same kind are merged.</summary>
    public RepairCursor Postpone(RepairRange range)
    {
        ImmutableList<RepairRange> later = Later.Contains(range) ? Later : Later.Add(range);
        if (later.Count <= MaxLaterRanges)
            return this with { Later = later };
        (RepairRange first, RepairRange second) = later.OrderBy(static other => other.From)
            .GroupBy(static other => (other.Scope, other.IsLost))
            .SelectMany(static kind => kind.Zip(kind.Skip(1)))
            .MinBy(static pair => (long)pair.Second.From - (long)pair.First.Until);
        return this with { Later = later.Remove(second).Replace(first, first.Join(second)) };
    }

    public RepairCursor BeginPass() => Current is null ? this with { Current = Later[0], Later = Later.RemoveAt(0) } : this;

    /// <summary>Moves the rest of the running pass behind the other ranges.</summary>
    public RepairCursor Suspend() => this with { Current = null, Later = Later.Add(Current!) };

    /// <summary>Returns whether the running pass owes nothing more once it has moved past this position.</summary>
    public bool IsLastOwed(ulong position) => Current?.From < OwedUntil && position + 1 >= OwedUntil;

    /// <summary>Moves past a blob of the running pass.</summary>
    public RepairCursor Advance(BlobOutcome blob)
    {
        RepairRange range = Current!;
        int counted = blob.IsOutOfScope || (range.IsSparse && blob.WasComplete) ? 0 : 1;
        RepairCursor next = this with
        {
            Current = range with { From = blob.Position + 1, Blobs = Math.Max(1, range.Blobs - counted) },
            Lacking = Lacking.Union(blob.Lacking),
        };
        if (range is { IsLost: true, HasColumns: true } && blob is { Failure: null, Lacking.Count: > 0 })
            next = next.ForgetLosses(range.Scope);
        return blob.Failure is null
            ? next with { Done = Done + counted }
            : next.Postpone(RepairRange.Of(blob.Position) with { IsLost = blob.IsLost, Scope = blob.RetryScope });
    }

    /// <summary>Clears the state that no longer applies to the remaining ranges.</summary>
    public RepairCursor Settle()
    {
        bool owes = Obtainable.Any(range => range.From < OwedUntil);
        RepairCursor next = owes ? this : this with { OwedUntil = 0, Incoming = [] };
        return Left > 0 ? next : next with { Lacking = [], Done = 0 };
    }

    public byte[] ToBytes()
    {
        BcsWriter writer = new();
        writer.U8(Version);
        writer.U32(Epoch.Value);
        foreach (ImmutableSortedSet<ShardIndex> shards in new[] { Shards, Incoming, Lacking })
            writer.Vector(shards, static (target, shard) => target.U16(shard.Value));
        writer.U64(Followed);
        writer.Vector<RepairRange>(Current is null ? [] : [Current], RepairRange.Write);
        writer.Vector(Later, RepairRange.Write);
        writer.U64(OwedUntil);
        writer.U64((ulong)Done);
        return writer.ToArray();
    }

    /// <summary>Parses a saved cursor. Returns null if it has a different format version.</summary>
    public static RepairCursor? FromBytes(ReadOnlySpan<byte> bytes)
    {
        if (bytes is not [Version, ..])
            return null;
        BcsReader reader = new(bytes[1..]);
        return new RepairCursor
        {
            Epoch = new Epoch(reader.U32()),
            Shards = ReadShards(ref reader),
            Incoming = ReadShards(ref reader),
            Lacking = ReadShards(ref reader),
            Followed = reader.U64(),
            Current = reader.Vector(RepairRange.Read).SingleOrDefault(),
            Later = [.. reader.Vector(RepairRange.Read)],
            OwedUntil = reader.U64(),
            Done = (long)reader.U64(),
        };
    }

    /// <summary>
    /// Treats all blobs of an encoding as recoverable again. When one of them is rebuilt, nodes have returned, and the rest is an ordinary
    /// repair that must be declared and reported as such.
    /// </summary>
    private RepairCursor ForgetLosses(RepairScope scope) => this with
    {
        Current = Current! with { IsLost = false },
        Later = Later.ConvertAll(range => range.Scope == scope ? range with { IsLost = false } : range),
    };

    private static ImmutableSortedSet<ShardIndex> ReadShards(ref BcsReader reader) =>
        [.. reader.Vector(static (ref BcsReader source) => new ShardIndex(source.U16()))];
}

/// <summary>The encodings that a range covers. The values are stored in two bits of its flags.</summary>
internal enum RepairScope
{
    All = 0,
    Compact = 4,
    Full = 8,
    Balanced = 12,
}

/// <summary>The blobs that were certified between two event positions.</summary>
/// <param name="From">The first position.</param>
/// <param name="Until">The position after the last.</param>
/// <param name="Blobs">An estimate of their number, at least one.</param>
/// <param name="IsSparse">Whether the estimate excludes the blobs that are already complete.</param>
internal sealed record RepairRange(ulong From, ulong Until, long Blobs, bool IsSparse = false)
{
    private const byte SparseFlag = 1, LostFlag = 2, ScopeFlags = 12;

    public RepairScope Scope { get; init; }

    /// <summary>The only encoding that the range covers, or null if it covers all.</summary>
    public EncodingType? Encoding => Scope switch
    {
        RepairScope.Compact => EncodingType.Compact,
        RepairScope.Balanced => EncodingType.Balanced,
        RepairScope.Full => EncodingType.RS2,
        _ => null,
    };

    public bool HasColumns => Encoding?.HasColumns() == true;

    /// <summary>Whether the range is missing only unrecoverable blobs. They are retried, but do not delay an attestation.</summary>
    public bool IsLost { get; init; }

    public static RepairScope ScopeOf(EncodingType type) => type switch
    {
        EncodingType.Compact => RepairScope.Compact,
        EncodingType.Balanced => RepairScope.Balanced,
        _ => RepairScope.Full,
    };

    public static RepairRange Of(ulong position) => new(position, position + 1, Blobs: 1);

    /// <summary>Returns the smallest range that contains two ranges of the same kind.</summary>
    public RepairRange Join(RepairRange other) =>
        this with { From = Math.Min(From, other.From), Until = Math.Max(Until, other.Until), Blobs = Blobs + other.Blobs, IsSparse = true };

    public static void Write(BcsWriter writer, RepairRange range)
    {
        writer.U64(range.From);
        writer.U64(range.Until);
        writer.U64((ulong)range.Blobs);
        writer.U8((byte)((range.IsSparse ? SparseFlag : 0) | (range.IsLost ? LostFlag : 0) | (int)range.Scope));
    }

    public static RepairRange Read(ref BcsReader reader)
    {
        RepairRange range = new(reader.U64(), reader.U64(), (long)reader.U64());
        byte flags = reader.U8();
        return range with
        {
            IsSparse = (flags & SparseFlag) != 0,
            IsLost = (flags & LostFlag) != 0,
            Scope = (RepairScope)(flags & ScopeFlags),
        };
    }
}

/// <summary>The result of a repair pass for one blob.</summary>
internal sealed record BlobOutcome(ulong Position)
{
    /// <summary>Whether there was nothing to do.</summary>
    public bool WasComplete { get; init; }

    /// <summary>Whether the blob was skipped because another range covers its encoding.</summary>
    public bool IsOutOfScope { get; init; }

    /// <summary>The scope of the range in which a failed blob is retried.</summary>
    public RepairScope RetryScope { get; init; }

    /// <summary>The shards with missing slivers that could not be copied from a former owner.</summary>
    public IReadOnlyList<ShardIndex> Lacking { get; init; } = [];

    /// <summary>The reason that the blob is still incomplete, or null if it is complete.</summary>
    public Exception? Failure { get; init; }

    /// <summary>Whether the failure shows that the network cannot recover the blob.</summary>
    public bool IsLost { get; init; }
}
