using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Walrus.Client.Watching;
using Walrus.Core.Identifiers;
using Walrus.Runtime.Challenges;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Operations.Time;
using Walrus.Storage;
using Walrus.Storage.Slivers;

namespace Walrus.Node.Healing;

/// <summary>
/// Runs the scrubs of this process's nodes, and queues damaged blobs for healing. Stores that share a budget take turns, one segment at a
/// time. Each budget has its own task, so a slow disk does not delay the others. Each job step starts these tasks and reports failures.
/// </summary>
internal sealed partial class NodeScrubs(
    ScrubPlan plan, LocalNodes nodes, NodeHealers healers, ReadPause pause, NetworkClock clock, IMeterFactory meters,
    ILogger<NodeScrub> logger) : IJob, IHostedService
{
    private readonly ConcurrentDictionary<LocalNode, NodeScrub> _scrubs = new();
    private readonly ConcurrentDictionary<string, Task> _running = new();
    private readonly Counter<long> _read =
        meters.Create(WalrusTelemetry.Name).CreateCounter<long>("walrus.node.scrubbed", "By", "Bytes that the scrub has read.");

    public JobOptions Options { get; } = new("node_scrub") { StartsAtOnce = true, MaxBackoffPeriods = 1 };

    public TimeSpan Period => TimeSpan.FromSeconds(1);

    public string? Progress => Parts.Select(static part => part.Scrub.Cursor.Pass).OfType<ScrubPass>().ToArray() is [_, ..] passes
        ? $"{passes.Sum(static pass => pass.Totals.Bytes) >> 20} MiB read"
        : null;

    private IEnumerable<ScrubbedPart> Parts => nodes.All.Where(static node => !node.Stopped).SelectMany(node => Of(node).Parts);

    /// <summary>Gets or creates the scrub for a node of this process.</summary>
    public NodeScrub Of(LocalNode node) => _scrubs.GetOrAdd(node, _ => new NodeScrub(node, plan, clock.Underlying));

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        // Publish a zero for each node. The metric would otherwise be missing for up to a month after startup.
        foreach (LocalNode node in nodes.All)
            CountRead(node, bytes: 0);
        foreach (ScrubbedPart part in nodes.All.SelectMany(node => Of(node).Parts))
            QueueDamaged(part);
        foreach (IDiskStore store in nodes.All.SelectMany(static node => node.Store.ListParts()).OfType<IDiskStore>())
            store.IsPaused = pause.IsOn;
        foreach ((string budget, Task ended) in _running.Where(static entry => entry.Value.IsCompleted))
        {
            _running.TryRemove(budget, out _);
            await ended;
        }

        foreach (ScrubbedPart part in Parts.Where(part => part.Scrub.HasWork && !_running.ContainsKey(part.Budget)))
            _running[part.Budget] = Task.Run(() => RunAsync(part.Budget, cancellationToken), cancellationToken);
        return StepResult.FailedIf(Parts.Select(DescribeFailure).FirstOrDefault(static failure => failure is not null));
    }

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Waits for the tasks, which the job runner has already cancelled. They must end before the stores are closed.</summary>
    public async Task StopAsync(CancellationToken cancellationToken) =>
        await Task.WhenAll(_running.Values).WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private static string? DescribeFailure(ScrubbedPart part) =>
        part.Scrub.Failure is { } cause ? $"The scrub of node {part.Node.Name} failed: {cause}" : null;

    /// <summary>
    /// Queues the damaged blobs that reads have found, so that they are healed. Also starts a scrub of the other nodes on the same disk,
    /// because the damage probably extends to their data.
    /// </summary>
    private void QueueDamaged(ScrubbedPart damaged)
    {
        if (damaged.Store is not ILocalStore local || local.TakeDamagedBlobs() is not [_, ..] blobs)
            return;
        foreach (BlobId blob in blobs)
            healers.For(damaged.Node).Add(blob);
        foreach (ScrubbedPart neighbor in Parts.Where(part => part.Disk is not null && part.Disk == damaged.Disk && part != damaged))
            neighbor.Scrub.Hasten();
    }

    private async Task RunAsync(string budget, CancellationToken stopping)
    {
        ScrubPace pace = new(new ScrubOptions { BytesPerSecond = plan.BytesPerSecond, Time = clock.Underlying }, () => pause.IsOn);
        await pace.KeepAsync(bytes: 0, stopping);
        while (Parts.Where(part => part.Budget == budget && part.Scrub.HasWork).ToArray() is [_, ..] due)
        {
            stopping.ThrowIfCancellationRequested();
            foreach ((LocalNode node, _, StoreScrub scrub) in due)
            {
                if (await scrub.StepAsync(CallbacksOf(node, pace), stopping) is { Damaged: > 0 } totals)
                    LogDamaged(logger, node.Name, totals.Damaged, totals.Entries);
            }
        }
    }

    private void CountRead(LocalNode node, long bytes) => _read.Add(bytes, new KeyValuePair<string, object?>("node", node.Name));

    private ScrubCallbacks CallbacksOf(LocalNode node, ScrubPace pace) => new(
        OnRead: (bytes, stopping) =>
        {
            CountRead(node, bytes);
            return pace.KeepAsync(bytes, stopping);
        },
        OnDamaged: (damage, _) =>
        {
            healers.For(node).Add(damage.Blob);
            return ValueTask.CompletedTask;
        });

    [LoggerMessage(1, LogLevel.Warning, "Node {Node} found {Damaged} of {Entries} entries of its store damaged, and repairs them.")]
    private static partial void LogDamaged(ILogger logger, string node, long damaged, long entries);
}
