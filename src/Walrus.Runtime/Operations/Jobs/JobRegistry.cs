using System.Collections.Immutable;
using Walrus.Client.Health;
using Walrus.Runtime.Operations.Health;

namespace Walrus.Runtime.Operations.Jobs;

internal enum JobState
{
    /// <summary>The job is waiting for its next step.</summary>
    Idle,
    Running,

    /// <summary>The last step failed. The job stays in this state while it retries.</summary>
    Failing,
    Finished,
}

/// <summary>The status of a job. Times use the machine's clock, without the network's offset.</summary>
internal sealed record JobStatus(string Name)
{
    public JobState State { get; init; }

    /// <summary>The number of steps that have ended since the process started, including failed steps.</summary>
    public long Steps { get; init; }

    public int FailuresInARow { get; init; }

    /// <summary>Why the last step failed. It may name hosts and folders, so only the server's owner may see it.</summary>
    public string? Failure { get; init; }

    /// <summary>The start time of the current step, or of the last step if none is running.</summary>
    public DateTimeOffset? LastStart { get; init; }

    /// <summary>How long the last complete step took.</summary>
    public TimeSpan? LastDuration { get; init; }

    public string? Progress { get; init; }
}

/// <summary>The jobs of this process.</summary>
internal sealed class JobRegistry
{
    private ImmutableList<JobRunner> _runners = [];

    public JobRegistry(HealthRegistry health) => health.Watch(Problems.JobFailing, DescribeFailures);

    /// <summary>
    /// Returns one status per job, ordered by name. If several nodes run a job, the instance with the most consecutive failures is
    /// reported.
    /// </summary>
    public JobStatus[] List() =>
        [.. _runners.Select(static runner => runner.Status)
            .OrderBy(static job => job.Name, StringComparer.Ordinal)
            .ThenByDescending(static job => (job.FailuresInARow, job.State == JobState.Running, job.LastStart))
            .DistinctBy(static job => job.Name)];

    /// <summary>Returns the runner of a job that has been started.</summary>
    public JobRunner RunnerOf<TJob>() where TJob : IJob => _runners.Single(static runner => runner.Job is TJob);

    public void Add(JobRunner runner) => ImmutableInterlocked.Update(ref _runners, runners => runners.Remove(runner).Add(runner));

    public void Remove(JobRunner runner) => ImmutableInterlocked.Update(ref _runners, runners => runners.Remove(runner));

    private string? DescribeFailures()
    {
        string[] failures =
        [
            .. from runner in _runners
               let failure = runner.Failure
               where failure is not null && runner.Job.Options is { Problem: null, IsReportedElsewhere: false }
               select failure,
        ];
        return failures is [] ? null : string.Join(' ', failures.Distinct());
    }
}
