using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Hosting.Recovery.Copies;
using Walrus.Hosting.Stores;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Replica;
using Walrus.Scenario.Tests.Server.Backups;
using Walrus.Storage.Checkpoints;
using Walrus.Storage.Journals;
using Walrus.Storage.Snapshots;

namespace Walrus.Scenario.Tests.Server.Recovery;

/// <summary>Tests that a restored server replays only the end of its ledger.</summary>
public sealed class FastRestoreTests(ITestOutputHelper output)
{
    private const int Epochs = 20, TransactionsPerBlob = 2, TransactionsPerEpochChange = 6;

    [Fact]
    public Task A_restore_replays_at_most_the_snapshot_distance_and_one_epoch() =>
        RestoreAsync(blobs: 2000, new RecoveryLimits(Scrub: null) { SnapshotDistance = 500 }, allowed: 500);

    [Fact]
    [Suite(Suite.Scale)]
    public Task A_restore_of_200_000_blobs_replays_at_most_50_000_transactions_and_one_epoch() =>
        RestoreAsync(blobs: 200_000, new RecoveryLimits(Scrub: null), allowed: 50_000);

    [Fact]
    public async Task A_rollback_deletes_only_the_snapshots_beyond_the_restored_end()
    {
        await using BackupNetwork network = new();
        await network.StartAsync();
        long kept = await TakeSnapshotAsync();
        await network.RunAsync("backup", "one");
        await TakeSnapshotAsync();
        await network.StopAsync();

        await network.RunAsync("restore", "one", "--replace");
        await network.StartAsync();

        LocalLedgerSnapshots offered = new(Path.Combine(network.Data, "ledger", "snapshots", "epochs"));
        Assert.Equal([kept], await offered.ListAsync());
        LedgerReplica replica = network.Services.GetRequiredService<LedgerReplica>();
        Assert.InRange(replica.Executed, 0, replica.Position - kept);

        async Task<long> TakeSnapshotAsync()
        {
            long before = await FindNewestAsync();
            await DevelopmentControls.AdvanceAsync(network.Gateway, epochs: 1);
            await Until("the epoch has its snapshot", async () => await FindNewestAsync() > before);
            return await FindNewestAsync();
        }

        async Task<long> FindNewestAsync() =>
            (await new SnapshotFolders(network.Data).ListAsync(CancellationToken.None)).FirstOrDefault()?.Position ?? 0;
    }

    private async Task RestoreAsync(int blobs, RecoveryLimits limits, int allowed)
    {
        using TemporaryFolder root = new();
        await using LongLedger ledger = new(At("data"), At("disk"), limits);
        await ledger.WriteAsync(Epochs, blobs / Epochs);
        await File.WriteAllTextAsync(Path.Combine(Directory.CreateDirectory(At("data/keys")).FullName, "any.key"), "secret");
        (await RecoveryChecks.RunAsync(["backup", At("backup.zip"), "--data", At("data")])).Succeeded();
        int oneEpoch = blobs / Epochs * TransactionsPerBlob + TransactionsPerEpochChange;

        Assert.InRange(await CountReplayedAsync(ledger, At("from-archive"), At("backup.zip")), 1, oneEpoch);
        long fromDisks = await CountReplayedAsync(ledger, At("from-disks"), At("backup.zip"), "--from-disks", "--disks", At("disk"));
        Assert.InRange(fromDisks, 1, allowed + oneEpoch);

        string At(string name) => Path.Combine(root.Path, name);
    }

    /// <summary>Restores into a new data folder, loads the ledger as the server does, and counts the replayed transactions.</summary>
    private async Task<long> CountReplayedAsync(LongLedger original, string data, params string[] source)
    {
        long started = Stopwatch.GetTimestamp();
        (await RecoveryChecks.RunAsync(["restore", .. source, "--data", data])).Succeeded();
        await using LocalLedgerJournal journal = new(Path.Combine(data, "ledger"));
        await using LocalCheckpointStore checkpoints = new(Path.Combine(data, "checkpoints"));
        LocalLedgerSnapshots snapshots = new(Path.Combine(data, "ledger", "snapshots"));
        using LedgerReplica replica = new(journal, original.Founding, new NetworkClock(TimeProvider.System), snapshots, null, checkpoints);
        await replica.TakeTurnAsync(CancellationToken.None);

        Assert.Equal(original.Machine.Head.Header, replica.Read(static machine => machine.Head.Header));
        long replayed = await journal.ReadAsync(replica.Position - replica.Executed)
            .Select(static record => BlockOutline.Of(record.Bytes)?.Transactions ?? 0).SumAsync();
        output.WriteLine($"{Path.GetFileName(data)}: {replayed} transactions, {Stopwatch.GetElapsedTime(started).TotalSeconds:0} s");
        return replayed;
    }
}
