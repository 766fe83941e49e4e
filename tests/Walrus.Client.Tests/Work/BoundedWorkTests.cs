using Walrus.Client.Work;

namespace Walrus.Client.Tests.Work;

public sealed class BoundedWorkTests
{
    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Concurrency_does_not_exceed_the_slot_count()
    {
        using BoundedWork work = new(3);
        int running = 0, most = 0;
        await Task.WhenAll(Enumerable.Range(0, 50).Select(_ => work.RunAsync(
            () =>
            {
                int now = Interlocked.Increment(ref running);
                InterlockedMax(ref most, now);
                Interlocked.Decrement(ref running);
            },
            Test)));
        Assert.InRange(most, 1, 3);
        Assert.Equal(0, work.Running);
    }

    [Fact]
    public async Task KeepingThreads_runs_queued_work_on_the_same_thread()
    {
        using BoundedWork work = BoundedWork.KeepingThreads(1);
        using ManualResetEventSlim go = new();
        Task first = work.RunAsync(() => go.Wait(Test), Test);
        var waiting = Task.WhenAll(
            Enumerable.Range(0, 200).Select(_ => work.RunAsync(() => (Environment.CurrentManagedThreadId, work.Running), Test)));

        go.Set();

        await first;
        Assert.Equal(1, Assert.Single((await waiting).Distinct()).Running);
    }

    [Fact]
    public async Task Parallel_failure_is_unwrapped_to_its_first_exception()
    {
        using BoundedWork work = new(1);
        await Assert.ThrowsAsync<IOException>(() => work.RunAsync(
            () => Parallel.For(0, 4, _ => throw new IOException()), Test));
        Assert.Equal(7, await work.RunAsync(() => 7, Test));
    }

    [Fact]
    public async Task Queued_work_can_be_cancelled()
    {
        using BoundedWork work = new(1);
        using ManualResetEventSlim go = new();
        Task first = work.RunAsync(() => go.Wait(Test), Test);
        using CancellationTokenSource cancel = new();
        Task second = work.RunAsync(() => { }, cancel.Token);
        await cancel.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => second);
        go.Set();
        await first;
    }

    private static void InterlockedMax(ref int target, int value)
    {
        int seen;
        while ((seen = target) < value && Interlocked.CompareExchange(ref target, value, seen) != seen)
        {
        }
    }
}
