using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Core.Messages;
using Walrus.Runtime.Checkpoints;
using Walrus.Runtime.Checkpoints.Sources;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication;
using Walrus.Runtime.Replication.History;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Checkpoints;
using Walrus.Support.Stores;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Runtime.Checkpoints;

/// <summary>One run of a process that follows a network's ledger. Successive runs share a data folder.</summary>
internal sealed class FollowingProcess : IAsyncDisposable
{
    private JobRunner? _runner;

    private FollowingProcess(WalrusNetwork network, MemoryLedgerSnapshots snapshots, ICheckpointStore store)
    {
        Store = store;
        Clock = new NetworkClock(TimeProvider.System, new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero));
        Founding = new LedgerFounding(network.LedgerGenesis, new BlsAggregateVerifier());
        Replica = new LedgerReplica(
            network.Journal, Founding, Clock, snapshots, new LedgerSnapshotOptions { StopWait = TimeSpan.FromMinutes(1) },
            store, logger: NullLogger<LedgerReplica>.Instance);
        Archive = new LedgerArchive(network.Journal, Replica);
    }

    public ICheckpointStore Store { get; }

    public NetworkClock Clock { get; }

    public LedgerFounding Founding { get; }

    public LedgerReplica Replica { get; }

    public LedgerArchive Archive { get; }

    /// <summary>Completes when the keeper of checkpoints has stopped.</summary>
    public Task Completion => _runner!.ExecuteTask!;

    public CheckpointGuard Guard => new(Store, Replica, Archive);

    public static async Task<FollowingProcess> StartAsync(WalrusNetwork network, MemoryLedgerSnapshots snapshots, ICheckpointStore store)
    {
        FollowingProcess process = new(network, snapshots, store);
        await process.Replica.StartAsync(default);
        await process.Replica.CatchUpAsync();
        return process;
    }

    /// <summary>Starts collecting checkpoints and hand-overs.</summary>
    public async Task<CheckpointKeeper> KeepAsync(ICheckpointSource source)
    {
        CheckpointKeeper keeper = new(Replica, Founding, Store, Guard, source, Clock, NullLogger<CheckpointKeeper>.Instance);
        _runner = new JobRunner(keeper, registry: null, health: null, Clock.Underlying, NullLogger.Instance) { Replica = Replica };
        await _runner.StartAsync(default);
        return keeper;
    }

    public Task SettleAsync() => Until("no change of epoch is open", () => Replica.Headers.OpenTurns().Count == 0);

    /// <summary>Stops gracefully and writes a final snapshot, like a real process.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_runner is not null)
        {
            await _runner.StopAsync(default);
            _runner.Dispose();
        }

        await Replica.StopAsync(default);
        Replica.Dispose();
    }
}
