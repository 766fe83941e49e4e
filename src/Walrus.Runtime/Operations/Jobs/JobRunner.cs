using System.Data.Common;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Walrus.Grains.Health;
using Walrus.Grains.Ledger;
using Walrus.Grains.Placement;

namespace Walrus.Grains.Jobs;

/// <summary>Schedules and runs the steps of one job. It backs off after failures, logs them and reports them in <c>/health</c>.</summary>
internal sealed partial class JobRunner(IJob job, JobRegistry registry, HealthRegistry health, TimeProvider time, ILogger logger)
    : BackgroundService
{
    private readonly SemaphoreSlim _lock = new(1, 1);

    // The exception types that have been logged since the last successful step.
    private readonly HashSet<Type> _logged = [];
    private volatile JobStatus _status = new(job.Options.Name);

    public IJob Job => job;

    /// <summary>Completes when the job may take its first step.</summary>
    public Func<CancellationToken, Task> WaitUntilReady { get; init; } = static _ => Task.CompletedTask;

    public JobStatus Status => _status with { Progress = job.Progress };

    public string? Failure => _status.Failure;

    /// <summary>Runs steps immediately, regardless of the schedule, until no work is left or a step fails.</summary>
    public Task SettleAsync(CancellationToken cancellationToken) => RunStepsAsync(job.SettleAsync, cancellationToken);

    public override Task StartAsync(CancellationToken cancellationToken)
    {
        registry.Add(this);
        ReportHealth();
        return base.StartAsync(cancellationToken);
    }

    public override void Dispose()
    {
        base.Dispose();
        _lock.Dispose();
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await WaitUntilReady(stoppingToken);
        if (!job.Options.StartsAtOnce)
            await Task.Delay(job.Period, time, stoppingToken);
        while (_status.State != JobState.Finished)
        {
            long started = time.GetTimestamp();
            await RunStepsAsync(job.StepAsync, stoppingToken);
            await Task.Delay(FindPause(time.GetElapsedTime(started)), time, stoppingToken);
        }
    }

    private static bool IsCommonOutage(Exception failure) => LostActor.IsLost(failure)
        || failure is IOException or DbException or HttpRequestException or LedgerSilentException or LedgerRefusedException;

    private TimeSpan FindPause(TimeSpan elapsed)
    {
        TimeSpan period = job.Period;
        if (_status.FailuresInARow is > 0 and var failures && job.Options.MaxBackoffPeriods > 1)
            return period * Math.Min(Math.Pow(2, failures - 1), job.Options.MaxBackoffPeriods);
        return elapsed < period ? period - elapsed : TimeSpan.Zero;
    }

    private async Task RunStepsAsync(Func<CancellationToken, Task<StepResult>> step, CancellationToken cancellationToken)
    {
        StepResult result;
        do
        {
            await _lock.WaitAsync(cancellationToken);
            try
            {
                result = _status.State == JobState.Finished ? StepResult.Finished : await RunStepAsync(step, cancellationToken);
            }
            finally
            {
                _lock.Release();
            }
        }
        while (result.HasMore);
    }

    private async Task<StepResult> RunStepAsync(Func<CancellationToken, Task<StepResult>> step, CancellationToken cancellationToken)
    {
        JobStatus before = _status;
        long started = time.GetTimestamp();
        _status = before with { State = before.Failure is null ? JobState.Running : JobState.Failing, LastStart = time.GetUtcNow() };
        StepResult result;
        try
        {
            result = await step(cancellationToken);
        }
        catch (Exception failure) when (cancellationToken.IsCancellationRequested)
        {
            // A canceled step may throw any exception. That does not count as a failure of the job or the host.
            _status = before;
            throw new OperationCanceledException($"The job {before.Name} was stopped.", failure, cancellationToken);
        }
        catch (Exception failure)
        {
            LogOnce(failure);
            result = StepResult.FailedIf($"The job {before.Name} failed: {failure.Message}");
        }

        Record(result, time.GetElapsedTime(started));
        return result;
    }

    private void LogOnce(Exception failure)
    {
        // Outages are logged at a lower level, because the health registry already logs a one-line warning for them.
        LogLevel level = IsCommonOutage(failure) || job.IsOutage(failure) ? LogLevel.Information : LogLevel.Warning;
        if (_logged.Add(failure.GetType()))
            LogFailed(logger, level, _status.Name, failure);
    }

    private void Record(StepResult result, TimeSpan duration)
    {
        bool hasFailed = result.Failure is not null;
        if (!hasFailed)
            _logged.Clear();
        _status = _status with
        {
            State = hasFailed ? JobState.Failing : result.IsFinished ? JobState.Finished : JobState.Idle,
            Steps = _status.Steps + 1,
            FailuresInARow = hasFailed ? _status.FailuresInARow + 1 : 0,
            Failure = result.Failure,
            LastDuration = duration,
        };
        ReportHealth();
    }

    private void ReportHealth()
    {
        if (job.Options.Problem is { } problem)
            health.Report(problem, Failure);
    }

    [LoggerMessage(EventId = 100, Message = "The job {Job} failed and will retry. Repeats of this failure are not logged.")]
    private static partial void LogFailed(ILogger logger, LogLevel level, string job, Exception failure);
}
