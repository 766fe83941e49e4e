using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Runtime.Operations.Jobs;

namespace Walrus.Network.Tests.Runtime.Operations;

public sealed class OnDemandJobTests
{
    private int _runs;

    [Fact]
    public async Task Wake_ups_during_the_work_cause_exactly_one_more_run()
    {
        TaskCompletionSource gate = new();
        OnDemandJob job = Create(_ => gate.Task);
        job.Wake();
        await Until("the work has begun", () => _runs == 1);

        job.Wake();
        job.Wake();
        gate.SetResult();

        await Until("the job is idle", () => job.IsIdle);
        Assert.Equal(2, _runs);
    }

    [Fact]
    public async Task An_exception_is_reported_until_a_later_run_succeeds()
    {
        OnDemandJob job = Create(static run => run == 1 ? throw new InvalidOperationException("a bug") : Task.CompletedTask);

        job.Wake();
        await Until("the first run has ended", () => job.IsIdle);
        Assert.Equal("The job healing failed: a bug", job.Runner.Failure);

        job.Wake();
        await Until("the second run has ended", () => job.IsIdle);
        Assert.Null(job.Runner.Failure);
    }

    [Fact]
    public async Task Progress_ends_a_failure_before_a_long_run_is_over()
    {
        TaskCompletionSource gate = new();
        OnDemandJob job = Create(run => run == 1 ? throw new InvalidOperationException("a bug") : gate.Task);
        job.Wake();
        await Until("the first run has ended", () => job.IsIdle);
        job.Wake();
        await Until("the second run has begun", () => _runs == 2);
        Assert.Equal(JobState.Failing, job.Runner.Status.State);

        job.Runner.RecordProgress();

        Assert.Equal((JobState.Running, null), (job.Runner.Status.State, job.Runner.Failure));
        gate.SetResult();
    }

    private OnDemandJob Create(Func<int, Task> work) =>
        new("healing", "node-0", () => work(Interlocked.Increment(ref _runs)), TimeProvider.System, NullLogger.Instance);
}
