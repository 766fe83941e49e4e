using System.Diagnostics.Metrics;
using System.Threading.Channels;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Walrus.Grains.Health;
using Walrus.Grains.Jobs;

namespace Walrus.Grains.Tests.Jobs;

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

    public void Dispose()
    {
        _health.Dispose();
        _services.Dispose();
    }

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
    public async Task Job_outage_is_logged_as_information_and_reported_under_the_jobs_own_problem_name()
    {
        using JobRunner runner = await StartAsync(static _ => throw new IOException("No route."), new Problem("sweep_failing"));
        await runner.SettleAsync(Cancel);
        Assert.Equal(LogLevel.Information, Assert.Single(_log).Level);
        _health.Check();
        _time.Advance(TimeSpan.FromHours(1));
        Assert.Equal("sweep_failing", Assert.Single(_health.Check()).Problem.Name);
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

    private async Task<JobRunner> StartAsync(Func<CancellationToken, Task<StepResult>> step, Problem? problem = null)
    {
        JobRunner runner = new(new Sweep(step, problem), _registry, _health, _time, _log);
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

    private sealed class WatchedTime : FakeTimeProvider
    {
        private readonly Channel<double> _pauses = Channel.CreateUnbounded<double>();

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
