using System.Data.Common;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Placement;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Runtime.Operations.Jobs;

/// <summary>Schedules and runs the steps of one job. It backs off after failures, logs them and reports them in <c>/health</c>.</summary>
internal sealed partial class JobRunner(IJob job, JobRegistry? registry, HealthRegistry? health, TimeProvider time, ILogger logger)
    : BackgroundService
{
    private readonly SemaphoreSlim _lock = new(1, 1);

    // The exception types that have been logged since the last successful step.
    private readonly HashSet<Type> _logged = [];
    private volatile JobStatus _status = new(job.Options.Name);

    public IJob Job => job;

    /// <summary>The replica that must be readable before the first step, or null if the job does not need the ledger.</summary>
    public LedgerReplica? Replica { get; init; }

    public JobStatus Status => _status with { Progress = job.Progress };

    public string? Failure => _status.Failure;

    /// <summary>Runs steps immediately, regardless of the schedule, until no work is left or a step fails.</summary>
    public async Task SettleAsync(CancellationToken cancellationToken)
    {
        while (await RunExclusiveAsync(job.SettleAsync, cancellationToken) is { HasMore: true } result)
            await result.Rest.WaitAsync(cancellationToken);
    }

    /// <summary>Clears the job's earlier failure. A step that may run for hours calls this when it makes progress.</summary>
    public void RecordProgress() => _status = _status with { State = JobState.Running, Failure = null, FailuresInARow = 0 };

    public override Task StartAsync(CancellationToken cancellationToken)
    {
        registry?.Add(this);
        ReportHealth();
        return base.StartAsync(cancellationToken);
    }

    public override void Dispose()
    {
        registry?.Remove(this);
        base.Dispose();
        _lock.Dispose();
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        try
        {
            if (Replica is not null)
                await Replica.WaitForPositionAsync(1, stoppingToken);
            if (job is not IWakingJob && !job.Options.StartsAtOnce)
                await Task.Delay(job.Period, time, stoppingToken);
            while (_status.State != JobState.Finished)
                await WorkAndWaitAsync(stoppingToken);
        }
        catch (Exception) when (stoppingToken.IsCancellationRequested)
        {
            // The host is stopping, or was disposed because it could not start. Neither is a failure of the job.
        }
    }

    private static bool IsCommonOutage(Exception failure) => LostActor.IsLost(failure)
        || failure is IOException or DbException or HttpRequestException or LedgerSilentException or LedgerRefusedException;

    private static async Task WaitAsync(Task? wakeUp, TimeSpan delay, TimeProvider clock, CancellationToken stopping)
    {
        using CancellationTokenSource awake = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        // Timers round down to milliseconds and would fire early, so round the delay up. They also reject very long delays, so clamp it.
        double milliseconds = Math.Clamp(Math.Ceiling(delay.TotalMilliseconds), 0, int.MaxValue);
        Task due = Task.Delay(TimeSpan.FromMilliseconds(milliseconds), clock, awake.Token);
        await Task.WhenAny(due, wakeUp ?? due);
        await awake.CancelAsync();
    }

    private async Task WorkAndWaitAsync(CancellationToken stopping)
    {
        long started = time.GetTimestamp();
        Task? wakeUp;
        StepResult result;
        do
        {
            wakeUp = (job as IWakingJob)?.NextWakeUp();
            result = await RunExclusiveAsync(job.StepAsync, stopping);
            await result.Rest.WaitAsync(stopping);
        }
        while (result.HasMore);

        if (result.Due is { } due)
            await WaitAsync(wakeUp, due.Delay, due.Clock, stopping);
        else if (wakeUp is not null && job.Options.IsAlsoPeriodic)
            await Task.WhenAny(wakeUp, WaitForPeriodAsync(started, stopping));
        else if (wakeUp is not null && result.Failure is null)
            await wakeUp.WaitAsync(stopping);
        else if (job.Options.RetriesOnWakeUp)
            await WaitAsync(wakeUp, FindPause(time.GetElapsedTime(started)), time, stopping);
        else
            await WaitForPeriodAsync(started, stopping);
    }

    private Task WaitForPeriodAsync(long started, CancellationToken stopping) =>
        Ticks.Of(time).WaitAsync(FindPause(time.GetElapsedTime(started)), job.Period, stopping);

    private TimeSpan FindPause(TimeSpan elapsed)
    {
        TimeSpan period = job.Period;
        if (_status.FailuresInARow is > 0 and var failures && job.Options.MaxBackoffPeriods > 1)
            return period * Math.Min(Math.Pow(2, failures - 1), job.Options.MaxBackoffPeriods);
        return elapsed < period ? period - elapsed : TimeSpan.Zero;
    }

    private async Task<StepResult> RunExclusiveAsync(Func<CancellationToken, Task<StepResult>> step, CancellationToken cancellationToken)
    {
        await _lock.WaitAsync(cancellationToken);
        try
        {
            return _status.State == JobState.Finished ? StepResult.Finished : await RunStepAsync(step, cancellationToken);
        }
        finally
        {
            _lock.Release();
        }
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
        catch (Exception ex) when (cancellationToken.IsCancellationRequested)
        {
            // A canceled step may throw any exception. That does not count as a failure of the job or the host.
            _status = before;
            throw new OperationCanceledException($"The job {before.Name} was stopped.", ex, cancellationToken);
        }
        catch (Exception ex) when (!job.IsFatal(ex))
        {
            LogOnce(ex);
            result = StepResult.FailedIf($"The job {before.Name} failed: {ex.Message}");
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
            health?.Report(problem, Failure);
    }

    [LoggerMessage(EventId = 100, Message = "The job {Job} failed and will retry. Repeats of this failure are not logged.")]
    private static partial void LogFailed(ILogger logger, LogLevel level, string job, Exception failure);
}
