using System.Diagnostics.Metrics;
using System.Threading.Channels;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Walrus.Client.Watching;
using Walrus.Core.Identifiers;
using Walrus.Grains.Contracts.Nodes;
using Walrus.Grains.Contracts.Slivers;
using Walrus.Grains.Ledger;
using Walrus.Grains.Nodes;
using Walrus.Grains.Time;
using Walrus.Ledger.Queries;
using Walrus.Storage;
using Walrus.Storage.Slivers;

namespace Walrus.Hosting.Nodes;

/// <summary>Reads over everything that one storage node holds, walk by walk; what is damaged goes to the node's healer.</summary>
internal sealed partial class NodeScrub(
    LocalNode node, ScrubPlan plan, Counter<long> read, NodeHealer healer, LedgerReplica replica,
    CommitteeDirectory committees, IGrainFactory grains, TimeProvider time,
    ILogger<NodeScrub> logger)
{
    private const int BlobsAtATime = 256;

    private readonly SliverScrub _scrub = new(node.Store, new ScrubOptions { BytesPerSecond = plan.BytesPerSecond, Time = time });
    private readonly Channel<bool> _request =
        Channel.CreateBounded<bool>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });
    private long _indexRebuilds = node.Store.GetStatistics().IndexRebuilds;

    /// <summary>How far it is.</summary>
    public ScrubState State { get; private set; } = new(IsRunning: false, Ended: null, Entries: 0, Damaged: 0);

    /// <summary>Starts the next walk now, or as soon as the current one is done.</summary>
    public void Request() => _request.Writer.TryWrite(true);

    /// <summary>Runs until it is cancelled.</summary>
    public async Task RunAsync(CancellationToken stopping)
    {
        if (plan == ScrubPlan.OnRequest)
            await PauseAsync(stopping);
        while (!stopping.IsCancellationRequested)
        {
            if (!node.Stopped)
                await TryWalkAsync(stopping);
            await PauseAsync(stopping);
        }
    }

    /// <summary>Until the next walk is due or asked for.</summary>
    private async Task PauseAsync(CancellationToken stopping)
    {
        using CancellationTokenSource due = new(plan.Pause, time);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(stopping, due.Token);
        Task asked = _request.Reader.ReadAsync(either.Token).AsTask();
        await asked.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task TryWalkAsync(CancellationToken stopping)
    {
        State = State with { IsRunning = true };
        try
        {
            ScrubReport report = await _scrub.RunAsync(ReportAsync, stopping);
            read.Add(report.Bytes, new KeyValuePair<string, object?>("node", node.Name));
            if (report.Damaged > 0)
                Log.Damaged(logger, node.Name, report.Damaged, report.Entries);
            FindUnindexed();
            State = new ScrubState(IsRunning: false, time.GetUtcNow(), report.Entries, report.Damaged);
        }
        catch (Exception failure) when (!stopping.IsCancellationRequested)
        {
            // The store or an actor is unreachable; the next walk starts from the beginning.
            Log.NotWalked(logger, node.Name, failure);
        }
        finally
        {
            State = State with { IsRunning = false };
        }
    }

    private async ValueTask ReportAsync(SliverCorruptedException damage, CancellationToken stopping)
    {
        if (damage.Key is { } key)
            await grains.GetGrain<ISliverGrain>(SliverGrainKey.Of(node.Name, key.Shard)).MarkMissingAsync(key.Blob);
        else
            healer.Add(damage.Blob);
    }

    /// <summary>A rebuilt index omits unreadable records, so only the ledger knows that they should exist.</summary>
    private void FindUnindexed()
    {
        long rebuilds = node.Store.GetStatistics().IndexRebuilds;
        if (rebuilds == _indexRebuilds)
            return;
        ulong cursor = 0;
        while (replica.Read(machine => machine.CertifiedBlobs(cursor, BlobsAtATime)) is { Count: > 0 } page)
        {
            foreach (CertifiedBlob certified in page.Where(certified => Lacks(certified.BlobId)))
                healer.Add(certified.BlobId);
            cursor = page[^1].Position + 1;
        }

        _indexRebuilds = rebuilds;
    }

    private bool Lacks(BlobId blob) =>
        !node.Store.ContainsMetadata(blob) || node.Store.WithoutPair(blob, committees.ShardsOf(node.Name)).Length > 0;

    private static partial class Log
    {
        [LoggerMessage(
            1, LogLevel.Warning,
            "Node {Node} found {Damaged} of {Entries} entries of its store damaged, and has them rebuilt from its peers.")]
        public static partial void Damaged(ILogger logger, string node, long damaged, long entries);

        [LoggerMessage(2, LogLevel.Warning, "The scrub of node {Node}'s store failed.")]
        public static partial void NotWalked(ILogger logger, string node, Exception failure);
    }
}

/// <summary>One <see cref="NodeScrub"/> for each storage node of the process, as long as the process runs.</summary>
/// <param name="plan">When and how fast; null: only when asked.</param>
/// <param name="services">The services of the process.</param>
internal sealed class NodeScrubs(ScrubPlan? plan, IServiceProvider services) : BackgroundService
{
    // The nodes need the whole process, which is not there yet when this is made.
    private readonly Lazy<Dictionary<string, NodeScrub>> _scrubs = new(() => Create(plan ?? ScrubPlan.OnRequest, services));

    /// <summary>The scrub of a node of this process.</summary>
    public NodeScrub Of(LocalNode node) => _scrubs.Value[node.Name];

    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        Task.WhenAll(_scrubs.Value.Values.Select(scrub => scrub.RunAsync(stoppingToken)));

    private static Dictionary<string, NodeScrub> Create(ScrubPlan plan, IServiceProvider services)
    {
        Counter<long> read = services.GetRequiredService<IMeterFactory>().Create(WalrusTelemetry.Name).CreateCounter<long>(
            "walrus.node.scrubbed", "By",
            "Bytes scrubbed, counted at the end of each pass.");
        return services.GetRequiredService<LocalNodes>().All.ToDictionary(static node => node.Name, node =>
            Create(node, plan, read, services));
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

/// <summary>How the storage nodes of a process read over what they hold, to find damage while peers can still repair it.</summary>
/// <param name="BytesPerSecond">Most bytes read in a second, per node.</param>
public sealed record ScrubPlan(long BytesPerSecond)
{
    /// <summary>Rate where none is asked for: 8 MiB a second; 1 TiB takes 36 hours.</summary>
    public const long DefaultBytesPerSecond = 8 << 20;

    /// <summary>Time between the end of one walk and the start of the next (10 minutes): a small store is not read all the time.</summary>
    public TimeSpan Pause { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>Nodes that read over what they hold only when an operator asks for it.</summary>
    internal static ScrubPlan OnRequest { get; } = new(DefaultBytesPerSecond) { Pause = Timeout.InfiniteTimeSpan };
}
