using Microsoft.Extensions.Time.Testing;
using Walrus.Client.Buffers;

namespace Walrus.Client.Tests.Buffers;

public sealed class MemoryBudgetTests
{
    private readonly FakeTimeProvider _time = new();
    private static CancellationToken Test => TestContext.Current.CancellationToken;

    private static readonly TimeSpan Wait = TimeSpan.FromSeconds(5);

    [Fact]
    public async Task Large_requests_wait_while_the_working_memory_limit_is_reached()
    {
        const long large = 100 << 20;
        MemoryBudget budget = new(10 * large, _time) { WorkingBytes = large };
        MemoryLease first = await budget.TakeAsync(2 * large, Wait, Test);
        Task<MemoryLease?> second = budget.TryTakeAsync(large, Wait, Test).AsTask();
        Task<MemoryLease> third = budget.TakeAsync(large, Wait, Test).AsTask();
        (await budget.TakeAsync(1000, Wait, Test)).Dispose();
        Assert.Equal(8 * large, budget.FreeBytes);
        first.Dispose();
        (await second)!.EndWorkAfter(TimeSpan.FromSeconds(3));
        Assert.False(third.IsCompleted);
        _time.Advance(TimeSpan.FromSeconds(3));
        await third;
        Task<MemoryLease> fourth = budget.TakeAsync(large, TimeSpan.FromMinutes(1), Test).AsTask();
        _time.Advance(TimeSpan.FromSeconds(15));
        await fourth;
        // A request that cannot wait still succeeds if the total budget has enough free memory.
        await budget.TakeAsync(large, TimeSpan.Zero, Test);
        Assert.Equal(6 * large, budget.FreeBytes);
    }

    [Fact]
    public async Task Oversized_requests_run_one_at_a_time_beside_small_ones()
    {
        MemoryBudget budget = new(100, _time) { MaxOversizedBytes = 300 };
        MemoryLease first = await budget.TakeAsync(300, Wait, Test);
        using MemoryLease? small = budget.TryTake(25);
        Task<MemoryLease> second = budget.TakeAsync(101, Wait, Test).AsTask();

        Assert.NotNull(small);
        Assert.False(second.IsCompleted);
        first.Dispose();
        (await second).Dispose();
        Assert.Equal(75, budget.FreeBytes);
        Assert.False((await Assert.ThrowsAsync<MemoryBudgetException>(() => budget.TakeAsync(301, Wait, Test).AsTask())).IsTransient);
    }

    [Fact]
    public async Task Requests_are_granted_in_order_and_within_the_budget()
    {
        MemoryBudget budget = new(100, _time);
        MemoryLease first = await budget.TakeAsync(60, Wait, Test);
        Task<MemoryLease> large = budget.TakeAsync(80, Wait, Test).AsTask();
        Task<MemoryLease> small = budget.TakeAsync(20, Wait, Test).AsTask();
        Assert.False(large.IsCompleted);
        Assert.False(small.IsCompleted); // It would fit, but the large request is ahead of it.
        first.Dispose();
        (await large).Dispose();
        (await small).Dispose();
        Assert.Equal(100, budget.FreeBytes);
    }

    [Fact]
    public async Task TryTake_fails_if_memory_is_short_or_a_request_is_waiting()
    {
        MemoryBudget budget = new(100, _time);
        MemoryLease? first = budget.TryTake(60);
        Assert.NotNull(first);
        Assert.Null(budget.TryTake(41));
        Task<MemoryLease> large = budget.TakeAsync(80, Wait, Test).AsTask();
        Assert.Null(budget.TryTake(20));
        first.Dispose();
        using (await large)
            Assert.Equal(20, budget.FreeBytes);
    }

    [Fact]
    public async Task Timed_out_request_fails_and_unblocks_the_next_request()
    {
        MemoryBudget budget = new(100, _time);
        using MemoryLease held = await budget.TakeAsync(60, Wait, Test);
        Task<MemoryLease> large = budget.TakeAsync(80, Wait, Test).AsTask();
        Task<MemoryLease> small = budget.TakeAsync(20, 2 * Wait, Test).AsTask();
        _time.Advance(Wait);
        MemoryBudgetException refused = await Assert.ThrowsAsync<MemoryBudgetException>(() => large);
        Assert.True(refused.IsTransient);
        (await small).Dispose();
        Assert.Equal(40, budget.FreeBytes);
    }

    [Fact]
    public async Task Request_larger_than_the_budget_fails_immediately()
    {
        MemoryBudget budget = new(100, _time);
        MemoryBudgetException refused =
            await Assert.ThrowsAsync<MemoryBudgetException>(async () => await budget.TakeAsync(101, Wait, Test));
        Assert.False(refused.IsTransient);
    }

    [Fact]
    public async Task Cancellation_and_double_disposal_do_not_leak_memory()
    {
        MemoryBudget budget = new(100, _time);
        MemoryLease held = await budget.TakeAsync(100, Wait, Test);
        using CancellationTokenSource cancel = new();
        Task<MemoryLease> waiting = budget.TakeAsync(1, Wait, cancel.Token).AsTask();
        await cancel.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting);
        held.Dispose();
        held.Dispose();
        Assert.Equal(100, budget.FreeBytes);
    }
}
