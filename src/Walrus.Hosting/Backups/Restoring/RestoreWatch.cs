using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Walrus.Client.Health;
using Walrus.Hosting.Options;
using Walrus.Hosting.Stores;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Jobs;

namespace Walrus.Hosting.Backups.Restoring;

/// <summary>
/// Keeps the <see cref="RestoreHold"/> of every process on until the <see cref="RestoreNote"/> says that the blobs are back, and reports
/// that in <c>/health</c>. It reads the note before any other service starts, so that no process acts without it.
/// </summary>
internal sealed class RestoreWatch(LedgerStore store, RestoreHold hold, NeededBlobs needed, HealthRegistry registry, RefillJob? job = null)
    : IJob, IHostedLifecycleService
{
    private volatile RefillState? _state;

    public JobOptions Options { get; } = new("restore_hold") { NeedsLedger = false, StartsAtOnce = true };

    public TimeSpan Period => TimeSpan.FromSeconds(1);

    private bool IsUndecided => hold.IsOn || hold.MayBeDrill;

    public static void AddTo(IServiceCollection services, ServerOptions options)
    {
        if (LedgerStore.Of(options) is not { } store)
            return;
        if (options.Data is { } data && RefillSource.Find(data) is { } source)
        {
            services.AddSingleton<BlobRefiller>();
            services.AddSingleton(provider => ActivatorUtilities.CreateInstance<RefillJob>(provider, store, data, source));
            services.AddJob<RefillJob>();
        }

        services.AddSingleton(provider => ActivatorUtilities.CreateInstance<RestoreWatch>(provider, store)).AddJob<RestoreWatch>();
    }

    public async Task StartingAsync(CancellationToken cancellationToken)
    {
        await ReadAsync(cancellationToken);
        registry.Watch(Problems.Restoring, Explain);
    }

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        if (IsUndecided)
            await ReadAsync(cancellationToken);
        return IsUndecided ? StepResult.Done : StepResult.Finished;
    }

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    private async Task ReadAsync(CancellationToken cancellationToken)
    {
        RestoreNote? note = await store.FindNoteAsync(cancellationToken);
        RefillState? state = _state = note?.Refill;
        hold.MayBeDrill = note is { Refill: not null, ReplacesOriginal: false };
        if (state is { IsFinished: false })
        {
            hold.Begin();
            return;
        }

        needed.DeletedDuringBackup = [.. state?.Deleted ?? []];
        hold.End([.. state?.Lost ?? [], .. needed.DeletedDuringBackup]);
    }

    private string? Explain()
    {
        if (_state is not { IsFinished: false } state)
            return null;
        string next = job is null ? "If that does not change, run `walrus restore --from` again." : job.Obstacle ?? "It goes on.";
        return $"The restore has brought back {state.Describe()}. {next}";
    }
}
