using Microsoft.Extensions.Time.Testing;
using Walrus.Node.Healing;

namespace Walrus.Network.Tests.Node.Healing;

public sealed class RepairBudgetTests : IDisposable
{
    private readonly FakeTimeProvider _time = new();
    private readonly TaskCompletionSource _end = new();
    private readonly RepairBudget _budget;
    private bool _isPaused;
    private int _started;

    public RepairBudgetTests() => _budget = new RepairBudget(() => _isPaused, _time);

    public void Dispose() => _budget.Dispose();

    [Theory]
    [InlineData(0.0001, false, RepairBudget.MaxBlobs)]
    [InlineData(0.0001, true, RepairBudget.BlobsBesideUsers)]
    [InlineData(0.125, false, 8)]
    [InlineData(0.125, true, 2)]
    [InlineData(2.0, true, 1)]
    public async Task Memory_use_and_user_traffic_limit_repair_concurrency(double shareOfBudget, bool hasUsers, int expected)
    {
        await RunStepsAsync(RepairBudget.MaxBlobs, TimeSpan.Zero);
        if (hasUsers)
            _budget.RecordUser();

        Task all = StartMany((long)(shareOfBudget * RepairBudget.MaxBytes));

        Assert.Equal(expected, _started);
        _end.SetResult();
        await all;
    }

    [Fact]
    public async Task Slow_repairs_reduce_the_concurrency_limit()
    {
        await RunStepsAsync(RepairBudget.MaxBlobs, TimeSpan.Zero);
        await RunStepsAsync(20, TimeSpan.FromSeconds(5));

        _ = StartMany(bytes: 1000);

        Assert.Equal(RepairBudget.MinBlobs, _started);
    }

    [Fact]
    public async Task No_repair_starts_during_a_challenge()
    {
        _isPaused = true;
        _end.SetResult();
        Task all = StartMany(bytes: 1000);
        Assert.Equal(0, _started);

        _isPaused = false;
        _time.Advance(TimeSpan.FromSeconds(1));

        await Until("all have run", () => all.IsCompletedSuccessfully);
    }

    private async Task RunStepsAsync(int count, TimeSpan each)
    {
        for (int i = 0; i < count; i++)
            await _budget.RunAsync(bytes: 0, _ => Task.Run(() => _time.Advance(each)));
    }

    private Task StartMany(long bytes) => Task.WhenAll(Enumerable.Range(0, 150).Select(_ => _budget.RunAsync(bytes, _ =>
    {
        Interlocked.Increment(ref _started);
        return _end.Task;
    })));
}
