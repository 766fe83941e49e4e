using Walrus.Storage.Devices;

namespace Walrus.Storage.Tests.Devices;

public sealed class DiskThreadsTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(1000)]
    public async Task Blocking_calls_run_concurrently_regardless_of_the_idle_timeout(int idleMilliseconds)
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
    public Task An_exception_is_propagated_to_the_caller() =>
        Assert.ThrowsAsync<IOException>(() => DiskThreads.Shared.RunAsync(static () => throw new IOException()));
}
