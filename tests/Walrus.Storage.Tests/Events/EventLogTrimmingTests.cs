using Walrus.Storage.Devices;
using Walrus.Storage.Events;

namespace Walrus.Storage.Tests.Events;

public sealed class EventLogTrimmingTests
{
    [Fact]
    public async Task A_log_that_is_trimmed_with_another_keeps_exactly_the_blocks_that_the_other_has()
    {
        CancellationToken cancel = TestContext.Current.CancellationToken;
        await using LocalEventLog events = new(new MemoryDevice(), ledger: default, segmentBytes: 1000) { MaxBytes = 5000 };
        await using LocalEventLog receipts = new(new MemoryDevice(), ledger: default, segmentBytes: 100) { TrimmedWith = events };
        await events.GoOnFromAsync(default, cancel);
        await receipts.GoOnFromAsync(default, cancel);
        for (ulong height = 0; height < 50; height++)
        {
            await events.AppendAsync([new EventRun(3 * height, Count: 3, height, new byte[400])]);
            await receipts.AppendAsync([new EventRun(height, Count: 1, height, new byte[100])]);
            Assert.Equal(events.Start.Height, receipts.Start.Height);
        }

        Assert.NotEqual(0UL, receipts.Start.Height);
    }
}
