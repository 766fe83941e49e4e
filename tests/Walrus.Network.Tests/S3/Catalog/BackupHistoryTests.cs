using Walrus.S3.Catalog;

namespace Walrus.Network.Tests.S3.Catalog;

public sealed class BackupHistoryTests
{
    [Theory]
    [InlineData(new double[] { 0, 24 }, null)]
    [InlineData(new double[] { 0, 0.1, 0.2, 0.3, 1, 2 }, null)]
    [InlineData(new double[] { 0, 24, 48 }, 36.0)]
    [InlineData(new double[] { 0, 2, 24, 26, 48, 50 }, 36.0)]
    [InlineData(new double[] { 0, 6, 12, 18, 24, 30 }, 26.0)]
    [InlineData(new double[] { 0, 72, 96, 120, 144, 168 }, 108.0)]
    [InlineData(new double[] { 0, 720, 744, 768, 792, 816, 840, 864, 888 }, 36.0)]
    [InlineData(new double[] { 0, 24, 90_000, 48 }, 36.0)]
    public void The_patience_follows_the_longest_recent_gap(double[] hours, double? expected)
    {
        BackupHistory history =
            hours.Aggregate(new BackupHistory([]), static (earlier, hour) => earlier.Add(DateTimeOffset.UnixEpoch.AddHours(hour)));

        Assert.Equal(expected, history.FindPatience()?.TotalHours);
        Assert.Equal(DateTimeOffset.UnixEpoch.AddHours(hours[^1]), history.Dates[^1]);
    }
}
