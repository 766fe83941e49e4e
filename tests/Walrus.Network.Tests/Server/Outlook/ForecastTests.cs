using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Runtime.Operations.Outlook;

namespace Walrus.Network.Tests.Server.Outlook;

public sealed class ForecastTests
{
    private static readonly DateTimeOffset Start = new(2027, 1, 1, 0, 0, 0, TimeSpan.Zero);

    [Fact]
    public void Steady_use_produces_a_forecast_after_six_hours()
    {
        Assert.Null(DailyUse(hours: 5, static hour => hour));
        Assert.Equal(24, DailyUse(hours: 6, static hour => hour));
        Assert.Equal(Start.AddDays(10), Forecast.RunsOut(left: 240, perDay: 24, Start));
        Assert.Null(Forecast.RunsOut(left: 240, perDay: 0, Start));
        Assert.Null(Forecast.RunsOut(left: ulong.MaxValue, perDay: 1, Start));
    }

    [Theory, InlineData(6), InlineData(30), InlineData(700)]
    public void A_two_hour_burst_is_ignored_at_any_point_in_the_history(int hours) =>
        Assert.All(Enumerable.Range(0, hours), start => Assert.Equal(0, DailyUse(hours, hour => 1000 * Math.Clamp(hour - start, 0, 2))));

    [Theory, InlineData(1), InlineData(7)]
    public void Regular_backups_are_included_in_the_daily_use(int everyDays) =>
        Assert.InRange(DailyUse(hours: 35 * 24, hour => hour / (24 * everyDays) * 100 * everyDays)!.Value, 85, 101);

    [Fact]
    public void A_new_load_is_detected_within_a_day_and_a_refill_does_not_hide_it()
    {
        Assert.Equal(24, DailyUse(hours: 816, static hour => Math.Max(0, hour - 800)));
        Assert.Equal(24, DailyUse(hours: 100, static hour => hour < 90 ? hour : hour - 5000));
    }

    [Fact]
    public void A_refill_does_not_offset_a_monthly_payment()
    {
        Reading[] month = [.. Enumerable.Range(0, 31).Select(static day => new Reading(Start.AddDays(day), BalanceOn(day)))];
        Assert.Equal(30, Forecast.DailySpending(month));

        static double BalanceOn(int day) => day < 10 ? 100 : day < 20 ? 1100 : 200;
    }

    [Fact]
    public void Usage_history_is_bounded_and_tolerates_restarts_corruption_and_clock_changes()
    {
        using TemporaryFolder data = new();
        string file = Path.Combine(Directory.CreateDirectory(data.Path).FullName, OutlookHistory.FileName);
        OutlookHistory history = new(file, NullLogger<OutlookHistory>.Instance);
        for (int step = 0; step <= 2000; step++)
            history.Add("a b", new Reading(Start.AddHours(step / 2.0), step));
        history.Save();
        File.AppendAllLines(file, ["\0\0", "1 NaN a b", "999999999999999 1 a b"]);

        history = new(file, NullLogger<OutlookHistory>.Instance);
        IReadOnlyList<Reading> readings = history.Add("a b", new Reading(Start.AddHours(1000), 0));
        Assert.Equal((35 * 24 + 1, 2000.0), (readings.Count, readings[^1].Left));
        Assert.Single(history.Add("a b", new Reading(Start, 0)));
    }

    private static double? DailyUse(int hours, Func<int, double> usedUntil)
    {
        Reading[] history = [.. Enumerable.Range(0, hours + 1).Select(hour => new Reading(Start.AddHours(hour), 1e6 - usedUntil(hour)))];
        return Forecast.DailyUse(history) is { } rate ? Math.Round(rate, 6) : null;
    }
}
