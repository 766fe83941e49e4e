using Walrus.Runtime.Operations.Health;

namespace Walrus.Runtime.Operations.Jobs;

/// <summary>
/// A background job. The job implements one step, and its <see cref="JobRunner"/> schedules the steps so that they never overlap.
/// Register a job with <see cref="JobServices.AddJob"/>.
/// </summary>
internal interface IJob
{
    JobOptions Options { get; }

    /// <summary>The time from the start of one step to the start of the next. It is read again before each delay.</summary>
    TimeSpan Period { get; }

    /// <summary>
    /// A short description for the job list, such as "120 blobs due". It may be read from any thread, even during a step.
    /// </summary>
    string? Progress => null;

    /// <summary>Runs one step. It does not need to catch exceptions, because the runner logs and reports them, and then retries.</summary>
    Task<StepResult> StepAsync(CancellationToken cancellationToken);

    /// <summary>Runs the step that the development clock waits for. Override it if that step must do more than a periodic step.</summary>
    Task<StepResult> SettleAsync(CancellationToken cancellationToken) => StepAsync(cancellationToken);

    /// <summary>Returns whether a job-specific exception indicates an outage rather than a bug. Only bugs are logged as warnings.</summary>
    bool IsOutage(Exception failure) => false;

    /// <summary>Returns whether an exception must stop the process, because it would be unsafe to go on.</summary>
    bool IsFatal(Exception failure) => false;
}

/// <summary>
/// A job that runs a step at startup and after each wake-up, such as a new block. Its period is used only as the retry delay.
/// </summary>
internal interface IWakingJob : IJob
{
    TimeSpan IJob.Period => TimeSpan.FromSeconds(1);

    /// <summary>
    /// Returns a task that completes when the job is next woken. The job runner calls this method before each step, so that it does not
    /// miss a wake-up during the step.
    /// </summary>
    Task NextWakeUp();
}

/// <summary>How a job is run.</summary>
/// <param name="Name">A stable name in snake case, which operators see.</param>
internal sealed record JobOptions(string Name)
{
    /// <summary>
    /// The problem to report while the job is failing, or null for <c>job_failing</c>. Two jobs must not share a problem.
    /// </summary>
    public Problem? Problem { get; init; }

    /// <summary>
    /// Whether the job's failures are reported to <c>/health</c> in another way, and so are excluded from <c>job_failing</c>.
    /// </summary>
    public bool IsReportedElsewhere { get; init; }

    /// <summary>Whether the job starts only once the replica can be read.</summary>
    public bool NeedsLedger { get; init; } = true;

    /// <summary>Whether a waking job also runs once a period if nothing wakes it.</summary>
    public bool IsAlsoPeriodic { get; init; }

    /// <summary>Whether the first step runs at startup, rather than one period later.</summary>
    public bool StartsAtOnce { get; init; }

    /// <summary>Whether the development clock waits for the job before it starts to advance.</summary>
    public bool RunsBeforeClockMoves { get; init; }

    /// <summary>Whether the development clock waits for the job after each of its steps.</summary>
    public bool RunsAfterClockStep { get; init; }

    /// <summary>
    /// The maximum delay between retries, in periods. The delay doubles with each consecutive failure. A value of 1 disables the backoff.
    /// </summary>
    public int MaxBackoffPeriods { get; init; } = 4;

    /// <summary>
    /// Whether a wake-up cuts short the retry delay of a failed step. Do not set this if a failed step can itself produce a block. That
    /// block would wake the job, so the job would retry without any delay.
    /// </summary>
    public bool RetriesOnWakeUp { get; init; }
}

/// <summary>The result of one step of a job.</summary>
internal sealed record StepResult
{
    private StepResult()
    {
    }

    /// <summary>Nothing is left to do until the next period or wake-up.</summary>
    public static StepResult Done { get; } = new();

    /// <summary>The step made progress and more work remains, so the next step runs without waiting for the period or a wake-up.</summary>
    public static StepResult More { get; } = new() { HasMore = true };

    /// <summary>The job never needs to run again.</summary>
    public static StepResult Finished { get; } = new() { IsFinished = true };

    public bool HasMore { get; private init; }

    public bool IsFinished { get; private init; }

    public string? Failure { get; private init; }

    public (TimeSpan Delay, TimeProvider Clock)? Due { get; private init; }

    /// <summary>A task that must end before the job's next step starts. Waking the job does not shorten this wait.</summary>
    public Task Rest { get; init; } = Task.CompletedTask;

    /// <summary>Schedules the next step after a delay on the given clock. A wake-up starts the step sooner.</summary>
    public static StepResult DueIn(TimeSpan delay, TimeProvider clock) => new() { Due = (delay, clock) };

    /// <summary>
    /// Returns a failure whose cause and remedy are shown in <c>/health</c>, or <see cref="Done"/> if the reason is null.
    /// </summary>
    public static StepResult FailedIf(string? reason) => reason is null ? Done : new() { Failure = reason };
}
