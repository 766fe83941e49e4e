using Walrus.Client.StorageNodes;
using Walrus.Node;
using Walrus.Node.Http;

namespace Walrus.Network.Tests.Node.Http;

public sealed class RequestSlotsTests
{
    [Fact]
    public async Task Requests_are_rejected_while_all_slots_are_in_use()
    {
        RequestSlots slots = new(2);
        TaskCompletionSource first = new(), second = new();
        Task running = slots.UseAsync(() => first.Task), failing = slots.UseAsync(() => second.Task);
        for (int i = 0; i < 3; i++)
            await AssertFullAsync(slots);

        first.SetResult();
        await running;
        await slots.UseAsync(static () => Task.CompletedTask);

        second.SetException(new IOException());
        await Assert.ThrowsAsync<IOException>(() => failing);
        TaskCompletionSource third = new();
        Task[] both = [slots.UseAsync(() => third.Task), slots.UseAsync(() => third.Task)];
        await AssertFullAsync(slots);
        third.SetResult();
        await Task.WhenAll(both);
    }

    [Fact]
    public async Task Concurrent_requests_never_exceed_the_slot_count()
    {
        RequestSlots slots = new(3);
        int running = 0, most = 0, done = 0, refused = 0;
        await Parallel.ForAsync(0, 2_000, async (_, _) =>
        {
            try
            {
                await slots.UseAsync(async () =>
                {
                    InterlockedMax(ref most, Interlocked.Increment(ref running));
                    await Task.Yield();
                    Interlocked.Decrement(ref running);
                    Interlocked.Increment(ref done);
                });
            }
            catch (StorageNodeRefusalException)
            {
                Interlocked.Increment(ref refused);
            }
        });
        Assert.InRange(most, 1, 3);
        Assert.Equal((0, 2_000), (running, done + refused));
        await slots.UseAsync(static () => Task.CompletedTask);
    }

    private static async Task AssertFullAsync(RequestSlots slots)
    {
        StorageNodeRefusalException refused = await Assert.ThrowsAsync<StorageNodeRefusalException>(
            () => slots.UseAsync(static () => throw new InvalidOperationException("A request ran that should have been refused.")));
        Assert.Equal(StorageNodeReason.Unavailable, refused.Reason);
    }

    private static void InterlockedMax(ref int most, int value)
    {
        for (int seen = most; value > seen; seen = most)
            Interlocked.CompareExchange(ref most, value, seen);
    }
}
