using Microsoft.Extensions.Logging;

namespace Walrus.Runtime.Operations.Jobs;

/// <summary>
/// A job that runs only when its owner calls <c>Wake</c>. After a failure, it is not retried until the owner calls <c>Wake</c> again.
/// </summary>
internal sealed class OnDemandJob(string name, string subject, Func<Task> work, TimeProvider time, ILogger logger) : IJob
{
    private volatile State _state;
    private JobRunner? _runner;

    private enum State { Idle, Busy, Woken }

    public JobOptions Options { get; } = new(name);

    public TimeSpan Period => Timeout.InfiniteTimeSpan;

    public string Progress => subject;

    public bool IsIdle => _state == State.Idle;

    /// <summary>
    /// The runner that tracks this job's status for a <see cref="JobRegistry"/>. The job has no schedule, so the runner is never started.
    /// </summary>
    public JobRunner Runner => LazyInitializer.EnsureInitialized(ref _runner, () => new(this, registry: null, health: null, time, logger));

    /// <summary>Starts the work in the background. If the work is already running, it runs once more afterwards.</summary>
    public void Wake()
    {
        if (Interlocked.Exchange(ref _state, State.Woken) == State.Idle)
            Task.Run(RunAsync).Ignore();
    }

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        Interlocked.Exchange(ref _state, State.Busy);
        await work();
        return StepResult.Done;
    }

    private async Task RunAsync()
    {
        do
            await Runner.SettleAsync(CancellationToken.None);
        while (Interlocked.CompareExchange(ref _state, State.Idle, State.Busy) != State.Busy);
    }
}
