using System.Diagnostics.Metrics;
using System.Threading.Channels;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Walrus.Client.Health;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Operations.Time;

namespace Walrus.Network.Tests.Runtime.Operations;

public sealed class JobRunnerTests : IDisposable
{
    private readonly ServiceProvider _services = new ServiceCollection().AddMetrics().BuildServiceProvider();
    private readonly WatchedTime _time = new();
    private readonly Lines _log = [];
    private readonly HealthRegistry _health;
    private readonly JobRegistry _registry;

    public JobRunnerTests()
    {
        _health = new HealthRegistry(_time, _services.GetRequiredService<IMeterFactory>(), NullLogger<HealthRegistry>.Instance);
        _registry = new JobRegistry(_health);
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _services.Dispose();

    [Fact]
    public async Task A_failing_job_is_retried_with_backoff_and_reported_once_until_it_recovers()
    {
        InvalidOperationException bug = new("Out of order.");
        int steps = 0;
        using JobRunner runner = await StartAsync(_ => ++steps <= 4 ? throw bug : Task.FromResult(StepResult.Done));
        foreach (int seconds in (int[])[10, 10, 20, 40])
        {
            Assert.Equal(seconds, await _time.NextPauseAsync());
            Assert.Empty(_health.Check());
            _time.Advance(TimeSpan.FromSeconds(seconds));
        }

        Assert.Equal(40, await _time.NextPauseAsync());
        ActiveProblem problem = Assert.Single(_health.Check());
        Assert.Equal(("job_failing", "The job sweep failed: Out of order."), (problem.Problem.Name, problem.Reason));
        Assert.True(_registry.List() is [{ State: JobState.Failing, FailuresInARow: 4, Progress: "halfway" }]);
        Assert.Equal((LogLevel.Warning, bug), Assert.Single(_log));

        _time.Advance(TimeSpan.FromSeconds(40));
        Assert.Equal(10, await _time.NextPauseAsync());
        Assert.Empty(_health.Check());
        Assert.True(_registry.List() is [{ State: JobState.Idle, Steps: 5, Failure: null }]);
    }

    [Fact]
    public async Task Periodic_jobs_that_began_at_different_times_share_one_timer()
    {
        Task first = Ticks.Of(_time).WaitAsync(TimeSpan.FromSeconds(2), period: TimeSpan.FromSeconds(2), Cancel);
        _time.Advance(TimeSpan.FromSeconds(1.3));
        Task second = Ticks.Of(_time).WaitAsync(TimeSpan.FromSeconds(1), period: TimeSpan.FromSeconds(1), Cancel);

        Assert.Equal(2, await _time.NextPauseAsync());
        Assert.False(_time.HasPause);
        _time.Advance(TimeSpan.FromSeconds(0.7));
        await Task.WhenAll(first, second);
    }

    [Fact]
    public async Task Job_outage_is_logged_as_information_and_reported_under_the_jobs_own_problem_name()
    {
        using JobRunner runner = await StartAsync(static _ => throw new IOException("No route."), Problems.RenewalsFailing);
        await runner.SettleAsync(Cancel);
        Assert.Equal(LogLevel.Information, Assert.Single(_log).Level);
        _health.Check();
        _time.Advance(TimeSpan.FromHours(1));
        Assert.Equal("renewals_failing", Assert.Single(_health.Check()).Problem.Name);
    }

    [Fact]
    public async Task Steps_run_one_at_a_time_until_the_job_is_finished()
    {
        TaskCompletionSource<StepResult> first = new();
        Queue<Task<StepResult>> results = new([first.Task, Task.FromResult(StepResult.More), Task.FromResult(StepResult.Finished)]);
        using JobRunner runner = await StartAsync(_ => results.Dequeue());
        Task both = Task.WhenAll(runner.SettleAsync(Cancel), runner.SettleAsync(Cancel));
        Assert.Equal((JobState.Running, 2), (runner.Status.State, results.Count));

        first.SetResult(StepResult.More);
        await both;
        Assert.Equal((JobState.Finished, 3L), (runner.Status.State, runner.Status.Steps));
    }

    [Fact]
    public async Task Canceled_step_does_not_count_as_a_failure()
    {
        using CancellationTokenSource stop = new();
        using JobRunner runner = await StartAsync(async _ =>
        {
            await stop.CancelAsync();
            throw new ObjectDisposedException("connection");
        });
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => runner.SettleAsync(stop.Token));
        Assert.Equal(JobState.Idle, runner.Status.State);
        Assert.Empty(_log);
    }

    [Fact]
    public async Task Wake_ups_during_a_step_cause_one_more_step_and_start_no_timer()
    {
        Follower job = new();
        using JobRunner runner = await StartAsync(job);
        TaskCompletionSource<StepResult> first = await job.NextStepAsync();
        job.Blocks.Raise();
        job.Blocks.Raise();
        first.SetResult(StepResult.Done);
        await job.EndStepAsync(StepResult.Done);
        await Until("the second step has ended", () => runner.Status.Steps == 2);

        await runner.StopAsync(Cancel);
        Assert.False(job.HasStep);
        Assert.False(_time.HasPause);
    }

    [Fact]
    public async Task A_step_runs_at_its_due_time_on_the_named_clock_or_at_an_earlier_wake_up()
    {
        NetworkClock clock = new(new FakeTimeProvider(), DateTimeOffset.UnixEpoch);
        WatchedTime other = new();
        Follower job = new();
        using JobRunner runner = await StartAsync(job);
        await job.EndStepAsync(StepResult.DueIn(TimeSpan.FromSeconds(7), other));
        Assert.Equal(7, await other.NextPauseAsync());
        other.Advance(TimeSpan.FromSeconds(7));

        await job.EndStepAsync(StepResult.DueIn(TimeSpan.MaxValue, clock));
        job.Blocks.Raise();
        await job.NextStepAsync();
        Assert.False(_time.HasPause);
    }

    [Fact]
    public async Task A_due_time_is_rounded_up_so_that_the_job_does_not_spin()
    {
        Follower job = new();
        using JobRunner runner = await StartAsync(job);
        await job.EndStepAsync(StepResult.DueIn(TimeSpan.FromTicks(1), _time));
        Assert.Equal(0.001, await _time.NextPauseAsync());
    }

    [Fact]
    public async Task A_wake_up_during_a_rest_takes_effect_after_the_rest()
    {
        TaskCompletionSource rest = new();
        Follower job = new();
        using JobRunner runner = await StartAsync(job);
        TaskCompletionSource<StepResult> first = await job.NextStepAsync();
        job.Blocks.Raise();
        first.SetResult(StepResult.Done with { Rest = rest.Task });
        await Until("the step has ended", () => runner.Status.Steps == 1);
        Assert.False(job.HasStep);

        rest.SetResult();
        await job.NextStepAsync();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_wake_up_ends_the_delay_after_a_failure_only_if_the_job_asks_for_that(bool retriesOnWakeUp)
    {
        Follower job = new(retriesOnWakeUp);
        using JobRunner runner = await StartAsync(job);
        TaskCompletionSource<StepResult> first = await job.NextStepAsync();
        job.Blocks.Raise();
        first.SetException(new IOException("No route."));
        Assert.Equal(1, await _time.NextPauseAsync());
        if (!retriesOnWakeUp)
        {
            Assert.False(job.HasStep);
            _time.Advance(TimeSpan.FromSeconds(1));
        }

        await job.NextStepAsync();
    }

    [Fact]
    public async Task A_fatal_exception_reaches_the_host()
    {
        Follower job = new();
        using JobRunner runner = await StartAsync(job);
        (await job.NextStepAsync()).SetException(new InvalidDataException());
        await Assert.ThrowsAsync<InvalidDataException>(() => runner.ExecuteTask!);
    }

    [Fact]
    public async Task A_runner_that_is_disposed_during_a_step_ends_without_an_error_and_leaves_the_list()
    {
        Follower job = new();
        JobRunner runner = await StartAsync(job);
        await job.NextStepAsync();
        runner.Dispose();
        await runner.ExecuteTask!;
        Assert.Empty(_registry.List());
    }

    private Task<JobRunner> StartAsync(Func<CancellationToken, Task<StepResult>> step, Problem? problem = null) =>
        StartAsync(new Sweep(step, problem));

    private async Task<JobRunner> StartAsync(IJob job)
    {
        JobRunner runner = new(job, _registry, _health, _time, _log);
        await runner.StartAsync(Cancel);
        return runner;
    }

    private sealed class Sweep(Func<CancellationToken, Task<StepResult>> step, Problem? problem) : IJob
    {
        public JobOptions Options { get; } = new("sweep") { Problem = problem };

        public TimeSpan Period => TimeSpan.FromSeconds(10);

        public string Progress => "halfway";

        public Task<StepResult> StepAsync(CancellationToken cancellationToken) => step(cancellationToken);
    }

    /// <summary>An <c>IWakingJob</c> in which each step blocks until the test completes it.</summary>
    private sealed class Follower(bool retriesOnWakeUp = false) : IWakingJob
    {
        private readonly Channel<TaskCompletionSource<StepResult>> _steps = Channel.CreateUnbounded<TaskCompletionSource<StepResult>>();

        public JobOptions Options { get; } = new("follower") { RetriesOnWakeUp = retriesOnWakeUp };

        public WakeUpSignal Blocks { get; } = new();

        public bool HasStep => _steps.Reader.Count > 0;

        public Task NextWakeUp() => Blocks.Next();

        public bool IsFatal(Exception failure) => failure is InvalidDataException;

        public ValueTask<TaskCompletionSource<StepResult>> NextStepAsync() => _steps.Reader.ReadAsync(Cancel);

        public async Task EndStepAsync(StepResult result) => (await NextStepAsync()).SetResult(result);

        public Task<StepResult> StepAsync(CancellationToken cancellationToken)
        {
            TaskCompletionSource<StepResult> step = new();
            _steps.Writer.TryWrite(step);
            return step.Task.WaitAsync(cancellationToken);
        }
    }

    private sealed class WatchedTime : FakeTimeProvider
    {
        private readonly Channel<double> _pauses = Channel.CreateUnbounded<double>();

        public bool HasPause => _pauses.Reader.Count > 0;

        /// <summary>Waits until the runner starts a delay, and returns its length in seconds.</summary>
        public ValueTask<double> NextPauseAsync() => _pauses.Reader.ReadAsync(Cancel);

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            ITimer timer = base.CreateTimer(callback, state, dueTime, period);
            _pauses.Writer.TryWrite(dueTime.TotalSeconds);
            return timer;
        }
    }

    private sealed class Lines : List<(LogLevel Level, Exception? Failure)>, ILogger
    {
        public IDisposable? BeginScope<TState>(TState state) where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            Add((logLevel, exception));
    }
}
