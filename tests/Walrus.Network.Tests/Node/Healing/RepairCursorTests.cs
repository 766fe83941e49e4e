using Walrus.Core.Identifiers;
using Walrus.Node.Healing;

namespace Walrus.Network.Tests.Node.Healing;

public sealed class RepairCursorTests
{
    [Fact]
    public void Postponed_blobs_are_merged_into_a_few_ranges_that_skip_large_gaps()
    {
        ulong[] positions = [.. Enumerable.Range(0, 5000).Select(static i => (ulong)(i % 3 * 1_000_000 + i))];

        RepairCursor cursor = positions.Aggregate(new RepairCursor(), static (all, next) => all.Postpone(RepairRange.Of(next)));

        Assert.Equal((RepairCursor.MaxLaterRanges, 5000L), (cursor.Later.Count, cursor.Left));
        Assert.All(positions, position => Assert.Contains(cursor.Later, range => range.From <= position && position < range.Until));
        Assert.InRange(cursor.Later.Sum(static range => (long)(range.Until - range.From)), 5000, 15_000);
        Assert.Equal(cursor.Later, RepairCursor.FromBytes(cursor.ToBytes())!.Later);
    }

    [Theory]
    [InlineData(40, 0)]
    [InlineData(39, 100)]
    public void Postponed_blobs_block_attestation_after_a_save_unless_all_of_them_are_lost(int lost, ulong owedUntil)
    {
        RepairCursor cursor = new() { OwedUntil = 100 };
        for (int position = 39; position >= 0; position--)
            cursor = cursor.Postpone(RepairRange.Of((ulong)position) with { IsLost = position < lost });

        Assert.Equal(owedUntil, RepairCursor.FromBytes(cursor.ToBytes())!.Settle().OwedUntil);
    }

    [Fact]
    public void Compact_blobs_no_longer_count_as_lost_once_one_of_them_is_rebuilt()
    {
        RepairRange lost = new(From: 0, Until: 10, Blobs: 10) { IsLost = true, Scope = RepairScope.Compact };
        RepairCursor cursor = new() { Current = lost, Later = [lost with { From = 20, Until = 30 }] };
        Assert.False(cursor.Advance(new BlobOutcome(0) { WasComplete = true }).CanProgress);

        RepairCursor resumed = cursor.Advance(new BlobOutcome(0) { Lacking = [new ShardIndex(1)] });

        Assert.False(resumed.Current!.IsLost);
        Assert.False(Assert.Single(resumed.Later).IsLost);
    }

    [Fact]
    public void Unrecoverable_compact_blobs_are_never_merged_with_blobs_that_can_be_repaired()
    {
        RepairCursor cursor = new();
        for (ulong position = 0; position < 100; position += 2)
        {
            cursor = cursor.Postpone(RepairRange.Of(position));
            cursor = cursor.Postpone(RepairRange.Of(position + 1) with { IsLost = true, Scope = RepairScope.Compact });
        }

        RepairCursor saved = RepairCursor.FromBytes(cursor.ToBytes())!;
        Assert.Equal((RepairCursor.MaxLaterRanges, 100), (saved.Later.Count, saved.Left));
        Assert.Equal(50, saved.Later.Where(range => range is { IsLost: true, Scope: RepairScope.Compact }).Sum(range => range.Blobs));
    }
}
