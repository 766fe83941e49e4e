using System.Globalization;
using Walrus.Client.Json;
using Walrus.Dashboard.Views;

namespace Walrus.Network.Tests.Dashboard.Views;

/// <summary>Checks that colors and sentences say what is true of the network's health.</summary>
public sealed class MeaningTests
{
    [Theory]
    [InlineData(0, 0, null, "One more failed disk makes your files unreadable.")]
    [InlineData(0, 0, 1, "One more failed disk makes your compact files unreadable. Full blobs survive 1 more disk failure.")]
    [InlineData(0, 1, null, "One more failed disk stops writes. Reads survive 1 more disk failure.")]
    [InlineData(1, 2, null, "Writes survive 1 more disk failure, and reads 2.")]
    public void The_margin_is_told_in_plain_sentences(int writes, int reads, int? fullReads, string text) =>
        Assert.Equal(text, new ToleranceBody(writes, reads, fullReads).Describe("disk"));

    [Fact]
    public void Redundancy_without_a_margin_is_not_called_good()
    {
        OutlookBody entry = new(OutlookBody.Redundancy, "shards", "Redundancy", OutlookBody.Ok, "", Margin: 0);

        Assert.Equal((Level.Notice, "no margin"), (OutlookView.LevelOf(entry), entry.DescribeTimeLeft()));
    }

    [Fact]
    public void No_node_is_red_amber_or_green() =>
        Assert.All(Enumerable.Range(0, 100).Select(Hue.Of), static color =>
            Assert.InRange(int.Parse(color.Split(' ')[^1].TrimEnd(')'), CultureInfo.InvariantCulture), 220, 325));
}
