using Walrus.Node.Healing;

namespace Walrus.Node.Tests.Healing;

public sealed class RepairCursorTests
{
    [Fact]
    public void Postponed_blobs_stay_covered_by_a_few_ranges_that_leave_out_large_gaps()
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
    public void Only_lost_blobs_are_not_owed_when_ranges_are_joined_and_saved(int lost, ulong owedUntil)
    {
        RepairCursor cursor = new() { OwedUntil = 100 };
        for (int position = 39; position >= 0; position--)
            cursor = cursor.Postpone(RepairRange.Of((ulong)position) with { IsLost = position < lost });

        Assert.Equal(owedUntil, RepairCursor.FromBytes(cursor.ToBytes())!.Settle().OwedUntil);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_blob_that_fails_counts_against_its_shards_unless_it_is_lost(bool isLost)
    {
        RepairCursor cursor = new() { Current = new RepairRange(0, 100, Blobs: 100) };
        BlobOutcome failed = new(Position: 0) { Lacking = [new(7)], Failure = new IOException(), IsLost = isLost };

        Assert.Equal(isLost, cursor.Advance(failed).Settle().Lacking.IsEmpty);
    }
}
