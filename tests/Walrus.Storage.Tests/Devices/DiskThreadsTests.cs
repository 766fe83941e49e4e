using Walrus.Storage.Devices;

namespace Walrus.Storage.Tests.Devices;

public sealed class DiskThreadsTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(1000)]
    public async Task No_call_waits_for_another_whether_threads_end_or_stay(int idleMilliseconds)
    {
        DiskThreads threads = new(TimeSpan.FromMilliseconds(idleMilliseconds));
        for (int round = 0; round < 40; round++)
        {
            using Barrier all = new(1 + round % 5);
            await Task.WhenAll(Enumerable.Range(0, all.ParticipantCount)
                .Select(_ => threads.RunAsync(() => Assert.True(all.SignalAndWait(TimeSpan.FromMinutes(1))))));
        }
    }

    [Fact]
    public Task A_failure_reaches_the_caller() =>
        Assert.ThrowsAsync<IOException>(() => DiskThreads.Shared.RunAsync(static () => throw new IOException()));
}
