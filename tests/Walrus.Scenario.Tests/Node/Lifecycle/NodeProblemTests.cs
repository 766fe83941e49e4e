using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Client.Committees;
using Walrus.Client.Health;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Committees;
using Walrus.Node.Healing;
using Walrus.Node.Lifecycle;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Slivers;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Node.Lifecycle;

/// <summary>
/// Tests that a node reports the problems that prevent it from working or being paid. The network's epochs last a minute.
/// </summary>
public sealed class NodeProblemTests : IAsyncLifetime
{
    private readonly Lines _log = new();
    private WalrusNetwork _network = null!;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private IServiceProvider Services => _network.Services(0);

    public async ValueTask InitializeAsync() =>
        _network = await WalrusNetwork.StartAsync(new() { Nodes = 4, Newcomers = 1, Shards = 12, Epoch = TimeSpan.FromMinutes(1) });

    public ValueTask DisposeAsync() => _network.DisposeAsync();

    [Fact]
    public async Task A_node_reports_missing_registration_stake_or_funds()
    {
        (WalrusTestNode newcomer, HealthRegistry registry) = (_network.Nodes[4], CreateBoard());
        using JobRunner problems = await WatchAsync(registry, Local(4));
        Assert.StartsWith("Node node-4 is not registered", await ReportedAsync(registry, "node_idle"), StringComparison.Ordinal);
        await newcomer.RegisterAsync(new NodeVotes(100, 2000, 0, 1L << 38));
        await _network.Holder.StakeAsync(newcomer, 1_000_000_000);
        Assert.StartsWith("Node node-4 has too little stake", await ReportedAsync(registry, "node_idle"), StringComparison.Ordinal);
        await _network.Holder.StakeAsync(newcomer, 400_000_000_000_000_000);
        // The network does not wait for a newcomer at startup, so the node may not have begun to follow the ledger yet.
        await Until("the node has no problem", () => registry.Check() is []);

        ulong balance = _network.Ledger.Read(machine => machine.FindAccount(Local(4).Account.Address)!.Balance);
        await newcomer.SubmitAsync(new TransferWal(_network.Holder.Address, balance));
        Assert.Contains("its account is empty", await ReportedAsync(registry, "node_funds"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Node_problems_are_reported_without_making_any_listener_unhealthy()
    {
        LocalNode healthy = Local(0), broken = new()
        {
            Name = healthy.Name,
            Index = 0,
            Url = healthy.Url,
            ProtocolKey = healthy.ProtocolKey,
            Account = healthy.Account,
            Store = DispatchProxy.Create<ISliverStore, FullStore>(),
            Stopped = true,
            HasForeignSlivers = true,
            FollowingFailure = "The silo is away.",
        };
        HealthRegistry registry = CreateBoard();
        using JobRunner problems = await WatchAsync(registry, broken);
        Assert.Contains("refuses uploads: No space left on device.", await ReportedAsync(registry, "node_disk"), StringComparison.Ordinal);
        foreach (string name in (string[])["node_stopped", "node_stalled", "node_foreign_data"])
            await ReportedAsync(registry, name);
        Assert.All(registry.Check(), static active =>
            Assert.Equal((ListenerRoles.None, "node-0"), (active.Problem.Kind.Stops, active.Problem.Node)));
    }

    [Fact]
    public async Task A_changed_node_URL_takes_effect_in_the_same_epoch()
    {
        CommitteeDirectory committees = Services.GetRequiredService<CommitteeDirectory>();
        CommitteeSnapshot before = committees.Current;
        await _network.Holder.PayAsync(Local(0).Account.Address, 1);
        Assert.Same(before, committees.Current);

        await MoveAsync(_network.Nodes[1], "http://elsewhere.test");
        Assert.Equal((before.Epoch, new Uri("http://elsewhere.test")), (committees.Current.Epoch, committees.Find("node-1")!.Url));
    }

    [Fact]
    public async Task A_stopped_node_is_unpaid_even_in_short_epochs_and_reports_why()
    {
        HealthRegistry registry = CreateBoard();
        using JobRunner problems = await WatchAsync(registry, Local(3));
        await _network.Client.StoreAsync(new byte[1000], epochs: 50);
        await _network.Nodes[3].StopAsync();
        // The nodes' vote for short challenges takes two epochs, and a busy machine may miss a challenge.
        for (int epochs = 0; epochs < 12 && _log.IsEmpty; epochs++)
            await _network.Clock.AdvanceEpochsAsync(1, Cancel);
        Assert.Matches("^Node node-3 was not paid for 3 of its shards in epoch .* it did not prove them", _log.FirstOrDefault() ?? "");

        string reason = await ReportedAsync(registry, "node_unproven");
        Assert.StartsWith("Node node-3 has not proven 3 of its shards", reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_reports_its_repairs_until_they_are_done()
    {
        HealthRegistry registry = CreateBoard();
        using JobRunner problems = await WatchAsync(registry, Local(3));
        await _network.Nodes[3].StopAsync();
        await ReportedAsync(registry, "node_stopped");
        Assert.False(Has(registry, "node_repairs"));
        Services.GetRequiredService<NodeHealers>().For(Local(3)).Add(new BlobId(new byte[32]));
        Assert.Contains(
            "lacked parts of blobs for an hour (1 now)", await ReportedAsync(registry, "node_repairs"), StringComparison.Ordinal);

        await _network.Nodes[3].StartAsync();
        await Until("node_repairs has ended", () => !Has(registry, "node_repairs"));
    }

    private static bool Has(HealthRegistry registry, string name) => registry.Check().Any(active => active.Problem.Name == name);

    private static Task<Walrus.Ledger.Transactions.TransactionEffects> MoveAsync(WalrusTestNode node, string url) =>
        node.SubmitAsync(new ChangeNodeProfile(node.Id, new NodeProfile(node.Name, url, default, NodeMetadata.Empty)));

    private static async Task<string> ReportedAsync(HealthRegistry registry, string name)
    {
        string? reason = null;
        await Until($"{name} is reported", () => (reason = ReasonOf(name)) is not null);
        return reason!;

        string? ReasonOf(string problem) => registry.Check().FirstOrDefault(active => active.Problem.Name == problem)?.Reason;
    }

    private LocalNode Local(int index) => Services.GetRequiredService<LocalNodes>().All[index];

    private HealthRegistry CreateBoard() =>
        new(new HurriedTime(), Services.GetRequiredService<IMeterFactory>(), NullLogger<HealthRegistry>.Instance);

    private async Task<JobRunner> WatchAsync(HealthRegistry registry, LocalNode node)
    {
        NodeProblems problems = ActivatorUtilities.CreateInstance<NodeProblems>(Services, registry, new LocalNodes([node]), _log);
        JobRunner runner = Services.CreateRunner(problems);
        await runner.StartAsync(Cancel);
        return runner;
    }

    /// <summary>A store that only reports that its disk is full.</summary>
    public class FullStore : DispatchProxy
    {
        protected override object Invoke(MethodInfo? targetMethod, object?[]? args) =>
            new SliverStoreStatistics(0, 0, 0, 0, 0, 0, 0, Unwritable: "No space left on device");
    }

    /// <summary>A clock that advances by an hour each time it is read, so that every grace period expires immediately.</summary>
    private sealed class HurriedTime : TimeProvider
    {
        private long _hours;

        public override long GetTimestamp() => Interlocked.Increment(ref _hours) * 3600 * TimestampFrequency;
    }

    private sealed class Lines : ConcurrentQueue<string>, ILogger<NodeProblems>
    {
        public IDisposable? BeginScope<TState>(TState state) where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(LogLevel level, EventId id, TState state, Exception? failure, Func<TState, Exception?, string> formatter) =>
            Enqueue(formatter(state, failure));
    }
}
