using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Hosting.Stores;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Founding;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Transactions;
using Walrus.Network.Support.Runtime.Replication;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication;
using Walrus.Runtime.Replication.Ordering;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Devices;
using Walrus.Storage.Events;
using Walrus.Storage.Journals;
using Walrus.Support.Stores;

namespace Walrus.Scenario.Tests.Runtime.Replication;

/// <summary>The storage that outlives a <see cref="DiskProcess"/>.</summary>
internal sealed record LedgerDisks(string State)
{
    public MemoryDevice Journal { get; init; } = new();

    public MemoryDevice Events { get; init; } = new();

    public MemoryLedgerSnapshots Snapshots { get; init; } = new();

    public ulong Network { get; init; } = 1;
}

/// <summary>A replica with its state in RocksDB, and its orderer.</summary>
internal sealed class DiskProcess : IAsyncDisposable
{
    private readonly NetworkClock _clock = new(TimeProvider.System, new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero));
    private readonly Ed25519Account _account;

    public DiskProcess(LedgerDisks disks, bool inMemory = false)
    {
        KeyRing keys = new(folder: null, seed: disks.Network);
        NetworkPlan plan = new()
        {
            Shards = 10,
            Epoch = TimeSpan.FromDays(10),
            NodeUrls = [.. Enumerable.Range(0, 4).Select(static index => new Uri($"http://node-{index}.test"))],
            Capacity = 1L << 40,
            Development = true,
        };
        Founding = new LedgerFounding(NetworkFounder.Found(plan, keys), new BlsAggregateVerifier());
        _account = keys.Account(NetworkFounder.DevelopmentAccount);
        Synced = disks with { Journal = disks.Journal.Copy(), Events = disks.Events.Copy() };
        Journal = new LocalLedgerJournal(CopySynced(disks.Journal, Synced.Journal));
        State = new StateFolder(disks.State, isExpected: disks.Events.List().Count > 0);
        Events = new LocalEventLog(CopySynced(disks.Events, Synced.Events), NetworkId.Of(Founding.Genesis).Bytes);
        Replica = new LedgerReplica(Journal, Founding, _clock, disks.Snapshots, events: Events, logger: Log) { ReplaysOwnBlocks = true };
        if (!inMemory)
            Replica.UseStore(State);
    }

    /// <summary>The data that would survive a power failure.</summary>
    public LedgerDisks Synced { get; }

    public LedgerFounding Founding { get; }

    public LocalLedgerJournal Journal { get; }

    public StateFolder State { get; }

    public LocalEventLog Events { get; }

    public LedgerReplica Replica { get; }

    public Warnings Log { get; } = new();

    public Bytes32 Hash => Replica.Read(static machine => machine.StateHash());

    public static async Task<DiskProcess> StartAsync(LedgerDisks disks, bool inMemory = false)
    {
        DiskProcess process = new(disks, inMemory);
        await process.Replica.StartAsync(default);
        await process.Replica.TakeTurnAsync(default);
        return process;
    }

    /// <summary>Orders blocks with one transaction and one event each.</summary>
    public async Task<List<TransactionDigest>> OrderAsync(int blocks, ulong amount = 1)
    {
        await using LedgerSequencer orderer =
            await LedgerSequencer.StartAsync(Founding, Replica, _clock, new LedgerSequencerOptions(), NullLogger.Instance, default);
        List<TransactionDigest> digests = [];
        while (digests.Count < blocks)
        {
            SignedTransaction signed = _account.Sign(Replica.Read(machine => new Transaction(
                machine.Network, _account.Address, machine.FindAccount(_account.Address)!.Nonce, machine.Epoch, [new BurnWal(amount)])));
            Assert.Null((await orderer.SubmitAsync(signed.ToBytes())).Refusal);
            digests.Add(signed.Digest);
        }

        return digests;
    }

    public async ValueTask DisposeAsync()
    {
        await Replica.StopAsync(default);
        Replica.Dispose();
        State.Dispose();
        await Events.DisposeAsync();
        await Journal.DisposeAsync();
    }

    private static FaultyDevice CopySynced(MemoryDevice disk, MemoryDevice synced) => new(disk, operation =>
    {
        if (operation.Kind == DeviceOperationKind.Sync)
            synced.Replace(operation.File, disk.Read(operation.File));
        return default;
    });
}
