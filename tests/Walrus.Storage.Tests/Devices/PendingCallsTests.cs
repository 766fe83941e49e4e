using System.Diagnostics;
using Walrus.Storage.Devices;

namespace Walrus.Storage.Tests.Devices;

public sealed class PendingCallsTests
{
    [Fact]
    public void A_queue_that_moves_is_no_hang_but_later_calls_do_not_hide_one()
    {
        TimeSpan age = TimeSpan.FromMilliseconds(20);
        PendingCalls calls = new();
        PendingCalls.PendingCall first = calls.Begin();
        using PendingCalls.PendingCall queued = calls.Begin();
        SpinWait.SpinUntil(() => calls.LongestWait >= age);

        calls.Begin().Dispose();
        Assert.True(calls.LongestWait >= age);

        long answeredAt = Stopwatch.GetTimestamp();
        first.Dispose();
        Assert.True(calls.LongestWait <= Stopwatch.GetElapsedTime(answeredAt));
    }
}
