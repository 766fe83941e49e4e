using Walrus.S3.Maintenance.Snapshots;

namespace Walrus.Network.Tests.S3.Maintenance;

public sealed class SnapshotRetentionTests
{
    private static readonly DateTimeOffset Now = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData(14, 0)]
    [InlineData(14, 0, 30, 13)]
    [InlineData(14, 2, 30, 20, 14, 1)]
    [InlineData(14, 0, 30, 2, 3000)]
    [InlineData(14, 0, 30, 3000, 1)]
    [InlineData(14, 2, 30, -3000, 20, 1)]
    [InlineData(0, 2, 1, -9, -9)]
    public void Only_a_plausible_date_ends_the_retention_of_earlier_snapshots(int retentionDays, int expired, params int[] agesInDays)
    {
        DateTimeOffset[] taken = Array.ConvertAll(agesInDays, static age => Now.AddDays(-age));
        Assert.Equal(expired, SnapshotRetention.CountExpired(taken, Now, TimeSpan.FromDays(retentionDays)));
    }
}
