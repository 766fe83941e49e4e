using System.Text.Json;
using Walrus.Client.S3;
using Walrus.Network.Support.Cli.Support;
using Walrus.Network.Support.S3;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Cli.S3;

public sealed class RewindCommandTests(Networks networks)
{
    // One hour ahead of UTC, and two from the last Sunday in March to the last in October.
    private static readonly TimeZoneInfo Zone = TimeZoneInfo.CreateCustomTimeZone(
        "Central", TimeSpan.FromHours(1), "Central", "Central", "Summer",
        [
            TimeZoneInfo.AdjustmentRule.CreateAdjustmentRule(
                DateTime.MinValue, DateTime.MaxValue.Date, TimeSpan.FromHours(1), LastSunday(month: 3, hour: 2),
                LastSunday(month: 10, hour: 3)),
        ]);

    [Fact]
    public async Task The_command_plans_asks_rewinds_and_prints_the_command_that_undoes_it()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        using TemporaryFolder data = new();
        await network.WriteS3EnvironmentAsync(data.Path);
        await network.RunS3Async("bucket", "create", "photos", "--undo", "7d");
        TestBucket bucket = await TestBucket.CreateAsync(network, "photos");
        await bucket.PutAsync("my trip/deleted", [1, 2, 3]);
        string good = RewindTime.Format(await bucket.CreateClient().MarkAsync(bucket.Name));
        await bucket.DeleteAsync("my trip/deleted");
        await bucket.PutAsync("my trip/new", [1]);
        string[] rewind = ["rewind", "s3://photos/my trip/", "--to", good, "--data", data.Path];

        Assert.Matches(@"bring back +1\s+replace +0\s+hide +1\s", (await S3Run.OfAsync([.. rewind, "--dry-run"])).Out);
        Assert.Contains("--yes", (await S3Run.OfAsync(rewind)).Error, StringComparison.Ordinal);
        Assert.Equal(["my trip/new"], await bucket.ListAsync());
        Assert.Matches(@"undo photos +7 d, back to .*: 3 bytes in 2 old versions", await network.RunS3Async("status"));

        using var result = JsonDocument.Parse((await S3Run.OfAsync([.. rewind, "--yes", "--json"])).Out);
        Assert.Equal(["my trip/deleted"], await bucket.ListAsync());

        string undo = result.RootElement.GetProperty("undo with").GetString()!;
        Assert.StartsWith("walrus s3 rewind 's3://photos/my trip/' --to ", undo, StringComparison.Ordinal);
        Assert.Equal(0, (await S3Run.OfAsync(["rewind", rewind[1], "--to", undo.Split(' ')[6], "--data", data.Path, "--yes"])).ExitCode);
        Assert.Equal(["my trip/new"], await bucket.ListAsync());

        Assert.Matches("undo +off", await network.RunS3Async("bucket", "set", "photos", "--undo", "off"));
        Assert.Contains("has no --undo", (await S3Run.OfAsync([.. rewind, "--dry-run"])).Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("2027-01-04", "2027-01-03T23:00:00.999Z")]
    [InlineData("2027-01-04 09:00", "2027-01-04T08:00:00.999Z")]
    [InlineData("2027-07-04T09:00:30", "2027-07-04T07:00:30.999Z")]
    [InlineData("2027-01-04 09:00 UTC", "2027-01-04T09:00:00.999Z")]
    [InlineData("2027-01-04 09:00:00 -05:00", "2027-01-04T14:00:00.999Z")]
    [InlineData("2027-01-04T09:00:00.123Z", "2027-01-04T09:00:00.123Z")]
    [InlineData("2027-01-04T09:00:00.0Z", "2027-01-04T09:00:00.000Z")]
    public void A_time_is_local_unless_it_has_a_zone_and_means_the_same_when_it_is_printed(string text, string expected)
    {
        (S3RewindOrder order, string reading) = RewindTime.Read(text, Zone);

        Assert.Equal(expected, RewindTime.Format(order.To!.Value));
        Assert.Equal(order, RewindTime.Read(expected, Zone).Order);
        Assert.Equal(order, RewindTime.Read(reading.Split(',')[0], Zone).Order);
    }

    [Theory]
    [InlineData("2027-03-28 02:30", "did not occur")]
    [InlineData("2027-10-31 02:30", "occurred twice")]
    public void A_local_time_during_a_change_of_the_clocks_needs_an_offset(string text, string words) =>
        Assert.Contains(words, RewindTime.FindClockChange(text, Zone)?.Problem, StringComparison.Ordinal);

    [Theory]
    [InlineData("rewind photos --to 01/04/2027", "an age such as 2h")]
    [InlineData("rewind photos --to 09:00", "an age such as 2h")]
    [InlineData("rewind photos --to 2027-02-30", "an age such as 2h")]
    [InlineData("rewind photos --to 0001-01-01", "an age such as 2h")]
    [InlineData("rewind photos --to 2", "an age such as 2h")]
    [InlineData("bucket set photos --undo 7", "such as 7d or 1mo, or off")]
    [InlineData("bucket create photos --undo 0s", "such as 7d or 1mo, or off")]
    [InlineData("bucket set photos --undo 7d --versioning suspended", "needs versioning")]
    public async Task Invalid_arguments_are_explained(string line, string words)
    {
        using TemporaryFolder data = new();

        CliRun run = await S3Run.OfAsync([.. line.Split(' '), "--data", data.Path]);

        Assert.Equal(2, run.ExitCode);
        Assert.Contains(words, run.Error, StringComparison.Ordinal);
    }

    private static TimeZoneInfo.TransitionTime LastSunday(int month, int hour) =>
        TimeZoneInfo.TransitionTime.CreateFloatingDateRule(DateTime.MinValue.AddHours(hour), month, week: 5, DayOfWeek.Sunday);
}
