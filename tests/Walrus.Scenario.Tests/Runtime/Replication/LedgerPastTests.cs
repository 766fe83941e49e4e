using Microsoft.Extensions.DependencyInjection;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Ledger;
using Walrus.Ledger.Snapshots;
using Walrus.Runtime.Replication;
using Walrus.Runtime.Replication.History;
using Walrus.Storage.Journals;
using Walrus.Support.Stores;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Runtime.Replication;

/// <summary>Verifies that past states are reconstructed exactly, from the genesis and from snapshots.</summary>
public sealed class LedgerPastTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task State_at_a_past_block_is_reconstructed_exactly()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 10, Shards = 10, Seed = 22 });
        using LedgerPast past = ActivatorUtilities.CreateInstance<LedgerPast>(network.Services(0));
        (ulong Height, Bytes32 Hash) before = network.Ledger.Read(static machine => (machine.Head.Height, machine.StateHash()));
        await network.Client.StoreAsync(new byte[100], epochs: 3);
        await network.Clock.AdvanceEpochsAsync(1);
        Assert.Equal(before.Hash, await past.ReadAsync(before.Height, static machine => machine.StateHash(), Cancel));
        Assert.Equal(0, await past.ReadAsync(before.Height, static machine => machine.CertifiedCount, Cancel));
        Assert.Equal(1u, await past.ReadAsync(0, static machine => machine.Epoch.Value, Cancel));
        LedgerPastException refusal =
            await Assert.ThrowsAsync<LedgerPastException>(() => past.ReadAsync(1_000_000, static machine => machine.Epoch, Cancel));
        Assert.StartsWith("Block 1000000 does not exist yet", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Replay_starts_from_the_nearest_earlier_snapshot()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 10, Shards = 10, Seed = 23 });
        MemoryLedgerSnapshots snapshots = new();
        long position = network.Ledger.Position;
        byte[][] frames = network.Ledger.Read(machine => Write(machine, position));
        await snapshots.WriteAsync(position, frames.Select(static frame => (ReadOnlyMemory<byte>)frame), Cancel);
        await network.Client.StoreAsync(new byte[100], epochs: 3);
        (ulong Height, Bytes32 Hash) after = network.Ledger.Read(static machine => (machine.Head.Height, machine.StateHash()));
        using LedgerPast past = new(
            new LedgerFounding(network.LedgerGenesis, new BlsAggregateVerifier()),
            new CutJournal(network.Journal, position), network.Ledger, snapshots);
        Assert.Equal(after.Hash, await past.ReadAsync(after.Height, static machine => machine.StateHash(), Cancel));
    }

    private static byte[][] Write(LedgerMachine machine, long position)
    {
        LedgerSnapshot snapshot = machine.BeginSnapshot();
        byte[][] frames = [.. snapshot.Write((ulong)position, 0, []).Select(static frame => frame.ToArray())];
        machine.EndSnapshot();
        return frames;
    }

    /// <summary>A journal that throws if the entries covered by the snapshot are read.</summary>
    private sealed class CutJournal(ILedgerJournal journal, long first) : ILedgerJournal
    {
        public ValueTask<long> AcquireWriterAsync(CancellationToken cancellationToken = default) =>
            journal.AcquireWriterAsync(cancellationToken);

        public ValueTask ReleaseWriterAsync() => journal.ReleaseWriterAsync();

        public ValueTask<long> AppendAsync(
            long expectedPosition, IReadOnlyList<ReadOnlyMemory<byte>> records, CancellationToken cancellationToken = default) =>
            journal.AppendAsync(expectedPosition, records, cancellationToken);

        public IAsyncEnumerable<JournalRecord> ReadAsync(long from, CancellationToken cancellationToken = default) =>
            from >= first
                ? journal.ReadAsync(from, cancellationToken)
                : throw new InvalidOperationException($"Entry {from} is covered by the snapshot.");

        public ValueTask<long> GetHeadAsync(CancellationToken cancellationToken = default) => journal.GetHeadAsync(cancellationToken);

        public ValueTask WaitForAppendAsync(long position, CancellationToken cancellationToken = default) =>
            journal.WaitForAppendAsync(position, cancellationToken);

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
