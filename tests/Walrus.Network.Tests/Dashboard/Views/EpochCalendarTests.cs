using Walrus.Dashboard.Views;
using Walrus.Dashboard.Watching;
using Walrus.Network.Support.Dashboard.Views;
using Walrus.Support.Ledgers;

namespace Walrus.Network.Tests.Dashboard.Views;

public sealed class EpochCalendarTests
{
    private const ulong Hour = 3_600_000;

    [Theory]
    [InlineData(24, 7.5, 8)]
    [InlineData(24, 0, 7)]
    [InlineData(24 * 14, 0, 1)]
    [InlineData(24 * 14, 24 * 13, 2)]
    [InlineData(1, 0, 168)]
    public void Default_storage_period_is_seven_days_capped_at_the_network_maximum(int hours, double passed, uint epochs)
    {
        TestLedger ledger = new(nodes: 4, shards: 10, epochMs: (ulong)hours * Hour);
        ledger.Sync();
        NetworkMoment moment = ledger.Take();
        EpochCalendar calendar = new(moment with { Now = moment.Now + TimeSpan.FromHours(passed) });
        epochs = Math.Min(epochs, moment.Ledger.Genesis.MaxEpochsAhead);
        Assert.Equal(epochs, calendar.UsualEpochs);
        Assert.Equal(moment.Now + epochs * TimeSpan.FromHours(hours), calendar.BeginOf(1 + epochs));
    }
}
