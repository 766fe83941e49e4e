using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Walrus.Client.Watching;
using Walrus.Grains.Ledger;
using Walrus.Grains.Nodes;
using Walrus.Grains.Time;

namespace Walrus.Hosting.Nodes;

/// <summary>One <see cref="NodeScrub"/> for each storage node of the process, as long as the process runs.</summary>
/// <param name="plan">When and how fast; null: only when asked.</param>
/// <param name="services">What the process has.</param>
internal sealed class NodeScrubs(ScrubPlan? plan, IServiceProvider services) : BackgroundService
{
    // The nodes need the whole process, which is not there yet when this is made.
    private readonly Lazy<Dictionary<string, NodeScrub>> _scrubs = new(() => Create(plan ?? ScrubPlan.OnRequest, services));

    /// <summary>That of a node of this process.</summary>
    public NodeScrub Of(LocalNode node) => _scrubs.Value[node.Name];

    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        Task.WhenAll(_scrubs.Value.Values.Select(scrub => scrub.RunAsync(stoppingToken)));

    private static Dictionary<string, NodeScrub> Create(ScrubPlan plan, IServiceProvider services)
    {
        Counter<long> read = services.GetRequiredService<IMeterFactory>().Create(WalrusTelemetry.Name).CreateCounter<long>(
            "walrus.node.scrubbed", "By", "Bytes that were read over to find damage, counted when the walk over the node's store has ended.");
        return services.GetRequiredService<LocalNodes>().All.ToDictionary(static node => node.Name, node => Create(node, plan, read, services));
    }

    private static NodeScrub Create(LocalNode node, ScrubPlan plan, Counter<long> read, IServiceProvider services) => new(
        node,
        plan,
        read,
        services.GetRequiredService<NodeHealers>().For(node),
        services.GetRequiredService<LedgerReplica>(),
        services.GetRequiredService<CommitteeDirectory>(),
        services.GetRequiredService<IGrainFactory>(),
        services.GetRequiredService<NetworkClock>().Underlying,
        services.GetRequiredService<ILogger<NodeScrub>>());
}
