using Walrus.Benchmarks.Ledger;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Ledger;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Execution;
using Walrus.Ledger.Journals;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Replication;
using Walrus.Storage.Journals;
using Walrus.Storage.Snapshots;

namespace Walrus.Benchmarks.Aged;

/// <summary>Appends to the journal of a stopped server. The certificates are unsigned, so a server must start from the snapshot.</summary>
internal sealed class AgedLedger(string folder, LocalLedgerJournal journal, LedgerMachine machine, long position) : IAsyncDisposable
{
    private const int BlobsPerTransaction = TransactionLimits.MaxCommands / 2;

    private long _position = position;

    public static async Task<AgedLedger> OpenAsync(string folder)
    {
        LocalLedgerJournal journal = new(folder);
        long position = await journal.AcquireWriterAsync();
        Genesis genesis = (await LedgerFounding.FindAsync(journal, CancellationToken.None))!;
        LedgerMachine machine = new(genesis, new TrustingVerifier(), new LedgerOptions { RetainedBlocks = 1 });
        await foreach (JournalRecord record in journal.ReadAsync(1))
        {
            if (BcsFormat.FromBytes<JournalEntry>(record.Bytes.Span) is JournalEntry.Appended appended)
                machine.Apply(appended.Block);
        }

        return new AgedLedger(folder, journal, machine, position);
    }

    public async Task StoreAsync(Ed25519Account owner, AgedBlob[] blobs, Epoch end)
    {
        uint epochs = end.Value - machine.Epoch.Value;
        ProducedBlock registered = await AppendAsync(owner, blobs, (commands, blob) => Register(commands, blob, epochs));
        IEnumerable<ObjectId> objects = registered.Outcomes.SelectMany(static outcome => outcome.Effects!.Created);
        foreach ((AgedBlob blob, ObjectId id) in blobs.Zip(objects))
            blob.Object = id;
        await AppendAsync(owner, blobs, Certify);
    }

    public Task ExtendAsync(Ed25519Account owner, AgedBlob[] blobs, uint epochs) =>
        AppendAsync(owner, blobs, (commands, blob) => commands.Add(new ExtendBlob(blob.Object, epochs)));

    public async Task WriteSnapshotAsync()
    {
        LocalLedgerSnapshots snapshots = new(Path.Combine(folder, "snapshots"));
        await snapshots.WriteAsync(_position, machine.BeginSnapshot().Write((ulong)_position, clockOffsetMs: 0, openTurns: []));
        machine.EndSnapshot();
    }

    public ValueTask DisposeAsync() => journal.DisposeAsync();

    private static TransactionBuilder Register(TransactionBuilder commands, AgedBlob blob, uint epochs)
    {
        Bytes32 root = blob.Metadata.Metadata.ComputeRoot();
        return commands
            .Add(new ReserveSpace((ulong)AgedBlob.Parameters.EncodedLength(AgedBlob.Length), epochs), out ObjectArgument space)
            .Add(new RegisterBlob(space, blob.Id, root, AgedBlob.Length, (byte)EncodingType.RS2, Deletable: true));
    }

    private TransactionBuilder Certify(TransactionBuilder commands, AgedBlob blob)
    {
        StorageConfirmation confirmation = new(blob.Id, BlobPersistence.Deletable(blob.Object));
        byte[] message = new ProtocolMessage(machine.Epoch, confirmation).ToBytes();
        return commands.Add(new CertifyBlob(blob.Object, new Certificate(new byte[96], new byte[1], message)));
    }

    private async Task<ProducedBlock> AppendAsync(
        Ed25519Account sender, AgedBlob[] blobs, Func<TransactionBuilder, AgedBlob, TransactionBuilder> add)
    {
        ulong nonce = machine.FindAccount(sender.Address)!.Nonce;
        List<SignedTransaction> transactions = [];
        foreach (AgedBlob[] chunk in blobs.Chunk(BlobsPerTransaction))
            transactions.Add(chunk.Aggregate(new TransactionBuilder(), add).Sign(machine.Network, sender, nonce++, machine.Epoch));

        ProducedBlock block = machine.Produce(transactions, machine.Head.Header.TimestampMs);
        foreach (TransactionOutcome outcome in block.Outcomes)
        {
            if (outcome.Effects is not { Status.IsOk: true })
                throw new InvalidOperationException($"A transaction failed: {outcome}");
        }

        _position = await journal.AppendAsync(_position, [BcsFormat.ToBytes<JournalEntry>(new JournalEntry.Appended(block.Block))]);
        return block;
    }
}
