using Walrus.Core.Bcs;
using Walrus.Core.Messages;
using Walrus.Ledger;
using Walrus.Ledger.Journals;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Stores;
using Walrus.Storage.Journals;

namespace Walrus.Runtime.Replication;

/// <summary>
/// Founds a network. The genesis is written with a compare-and-swap at journal position 0, so the first writer wins and the others check
/// that their genesis is identical.
/// </summary>
/// <param name="Genesis">The network this process belongs to.</param>
/// <param name="Signatures">Checks the committee's signatures.</param>
internal sealed record LedgerFounding(Genesis Genesis, IAggregateVerifier Signatures)
{
    /// <summary>Checks the committee's certificates.</summary>
    public ICertificateVerifier Certificates { get; } = new CertificateVerifier(Signatures);

    /// <summary>The options for this network's ledger state machines.</summary>
    internal LedgerOptions? Options { get; init; }

    /// <summary>Takes the journal's lock and makes sure that its first record is this genesis.</summary>
    /// <exception cref="WrongNetworkException">The journal belongs to another network.</exception>
    public async Task FoundAsync(ILedgerJournal journal, CancellationToken cancellation) =>
        await FoundAsync(journal, await journal.AcquireWriterAsync(cancellation), cancellation);

    /// <summary>Writes this genesis if the journal is empty. The caller has the journal's lock.</summary>
    public async Task FoundAsync(ILedgerJournal journal, long head, CancellationToken cancellation)
    {
        if (head == 0)
        {
            byte[] record = BcsFormat.ToBytes<JournalEntry>(new JournalEntry.Founding(Genesis));
            await journal.AppendAsync(0, [record], cancellation);
        }
    }

    /// <summary>Returns the genesis that a journal was founded with, or null if the journal is empty.</summary>
    public static async Task<Genesis?> FindAsync(ILedgerJournal journal, CancellationToken cancellation)
    {
        return await journal.FindAsync(0, cancellation) is { } first
            && BcsFormat.FromBytes<JournalEntry>(first.Bytes.Span) is JournalEntry.Founding founding
            ? founding.Genesis
            : null;
    }

    /// <summary>Creates a state machine at block 0, in an empty store or in memory.</summary>
    internal LedgerMachine CreateMachine(StoreOptions? store) => store is null
        ? new LedgerMachine(Genesis, Certificates, Options)
        : LedgerMachine.Create(Genesis, Certificates, store, Options);

    /// <summary>Restores a state machine from a snapshot, into an empty store or into memory.</summary>
    internal LedgerMachine RestoreMachine(IEnumerable<ReadOnlyMemory<byte>> frames, StoreOptions? store) => store is null
        ? LedgerMachine.Restore(Genesis, Certificates, frames, out _, Options)
        : LedgerMachine.Restore(Genesis, Certificates, store, frames, out _, Options);

    internal void RequireSame(Genesis found)
    {
        NetworkId expected = NetworkId.Of(Genesis);
        NetworkId actual = NetworkId.Of(found);
        if (expected != actual)
            throw new WrongNetworkException(expected, actual);
    }
}

/// <summary>Thrown when the journal's genesis differs from the network settings that this process was started with.</summary>
internal sealed class WrongNetworkException(NetworkId expected, NetworkId actual)
    : Exception($"The ledger's journal belongs to network {actual}, but this process was started for network {expected}: "
        + "shards, epoch duration, nodes and keys are fixed at genesis.");
