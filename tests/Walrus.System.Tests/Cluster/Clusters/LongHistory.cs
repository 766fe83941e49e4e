using Walrus.Core.Bcs;
using Walrus.Core.Messages;
using Walrus.Ledger;
using Walrus.Ledger.Journals;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Snapshots;
using Walrus.Runtime.Replication;
using Walrus.Storage.Journals;
using Walrus.Storage.Snapshots;

namespace Walrus.System.Tests.Cluster.Clusters;

/// <summary>
/// Generates, in minutes, the journal of a network that has run for years. It appends valid empty blocks in batches of thousands with the
/// product's own writer, and writes the last snapshot that a running process would have taken.
/// </summary>
internal sealed class LongHistory(Genesis genesis, ILedgerJournal journal)
{
    private const int BlocksAtOnce = 10_000;

    // The number of blocks after the snapshot, which a process replays to build its store.
    private const long Newest = 9_999;

    private readonly LedgerFounding _founding = new(genesis, new BlsAggregateVerifier());
    private readonly ulong _now = (ulong)DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
    private readonly BcsWriter _entry = new(1 << 10);

    /// <summary>Appends the blocks, and writes a snapshot that covers all but the newest blocks to each data folder.</summary>
    public async Task WriteAsync(long blocks, IEnumerable<string> dataFolders)
    {
        LedgerMachine machine = new(genesis, _founding.Certificates);
        await _founding.FoundAsync(journal, CancellationToken.None);
        long position = await AppendAsync(machine, 1, blocks - Newest);
        LedgerSnapshot snapshot = machine.BeginSnapshot();
        foreach (string folder in dataFolders)
        {
            await new LocalLedgerSnapshots(Path.Combine(folder, "ledger", "snapshots"))
                .WriteAsync(position, snapshot.Write((ulong)position, clockOffsetMs: 0, openTurns: []));
        }

        machine.EndSnapshot();
        await AppendAsync(machine, position, Newest);
        await journal.ReleaseWriterAsync();
    }

    /// <summary>Appends blocks in batches, producing each batch while the previous one is being written.</summary>
    private async Task<long> AppendAsync(LedgerMachine machine, long head, long blocks)
    {
        Task<long> appending = Task.FromResult(head);
        for (long made = 0; made < blocks; made += BlocksAtOnce)
        {
            List<ReadOnlyMemory<byte>> entries = Make(machine, (int)Math.Min(BlocksAtOnce, blocks - made));
            appending = journal.AppendAsync(await appending, entries).AsTask();
        }

        return await appending;
    }

    private List<ReadOnlyMemory<byte>> Make(LedgerMachine machine, int blocks)
    {
        List<ReadOnlyMemory<byte>> entries = new(blocks);
        for (int i = 0; i < blocks; i++)
        {
            _entry.Clear();
            new JournalEntry.Appended(machine.Produce([], _now).Block).Write(_entry);
            entries.Add(_entry.Written.ToArray());
        }

        return entries;
    }
}
