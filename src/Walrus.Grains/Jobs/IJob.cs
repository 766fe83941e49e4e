using Walrus.Grains.Health;

namespace Walrus.Grains.Jobs;

/// <summary>
/// Periodic work. A job says what one step does, and its <see cref="JobRunner"/> decides when. Two steps of a job never overlap.
/// Register it with <see cref="JobServices.AddJob"/>.
/// </summary>
internal interface IJob
{
    JobOptions Options { get; }

    /// <summary>The time from the start of one step to the start of the next. It is read again for each pause.</summary>
    TimeSpan Period { get; }

    /// <summary>A few words for the list of jobs, such as "120 blobs due". It is read from any thread, also during a step.</summary>
    string? Progress => null;

    /// <summary>Does one step. It need not catch anything: the runner logs and reports an exception, and tries again.</summary>
    Task<StepResult> StepAsync(CancellationToken cancellationToken);

    /// <summary>The step that the development clock waits for, if that must do more than a periodic one.</summary>
    Task<StepResult> SettleAsync(CancellationToken cancellationToken) => StepAsync(cancellationToken);

    /// <summary>Whether an exception of the job's own kind means an outage rather than a bug. Only bugs are logged as warnings.</summary>
    bool IsOutage(Exception failure) => false;
}

/// <summary>How a job is run.</summary>
/// <param name="Name">A stable name in snake case, which operators see.</param>
internal sealed record JobOptions(string Name)
{
    /// <summary>The problem that the process has while the job fails; null for <c>job_failing</c>. No two jobs may share one.</summary>
    public Problem? Problem { get; init; }

    /// <summary>Whether its failures reach <c>/health</c> in another way, so that <c>job_failing</c> leaves them out.</summary>
    public bool IsReportedElsewhere { get; init; }

    /// <summary>Whether the job starts only once the replica can be read.</summary>
    public bool NeedsLedger { get; init; } = true;

    /// <summary>Whether the first step comes at the start, rather than one period later.</summary>
    public bool StartsAtOnce { get; init; }

    /// <summary>Whether the development clock waits for the job before it starts to move.</summary>
    public bool RunsBeforeClockMoves { get; init; }

    /// <summary>Whether the development clock waits for the job after each of its steps.</summary>
    public bool RunsAfterClockStep { get; init; }

    /// <summary>The pause doubles with each failure in a row, up to this many periods. 1 turns the back-off off.</summary>
    public int MaxBackoffPeriods { get; init; } = 4;
}

/// <summary>What a step tells its runner.</summary>
internal sealed record StepResult
{
    private StepResult()
    {
    }

    /// <summary>Nothing is left to do until the next period.</summary>
    public static StepResult Done { get; } = new();

    /// <summary>The step made progress and there is more, so the next one follows at once.</summary>
    public static StepResult More { get; } = new() { HasMore = true };

    /// <summary>The job never needs to run again.</summary>
    public static StepResult Finished { get; } = new() { IsFinished = true };

    public bool HasMore { get; private init; }

    public bool IsFinished { get; private init; }

    public string? Failure { get; private init; }

    /// <summary>A failure with its cause and remedy, as <c>/health</c> shows it; <see cref="Done"/> for null.</summary>
    public static StepResult FailedIf(string? reason) => reason is null ? Done : new() { Failure = reason };
}
