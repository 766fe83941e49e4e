using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Hosting.Hardware;
using Walrus.Hosting.Recovery.Copies;
using Walrus.Ledger;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Journals;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Replication;
using Walrus.Storage.Checkpoints;
using Walrus.Storage.Journals;
using Walrus.Support.Ledgers;

namespace Walrus.Scenario.Tests.Server.Recovery;

/// <summary>
/// Generates a data folder whose ledger has many certified blobs, and uses the production code to write a recovery copy of that folder. The
/// committee's signatures are fake, and no slivers are stored.
/// </summary>
internal sealed class LongLedger : IAsyncDisposable
{
    private const int BlobsPerBlock = 100, BlobBytes = 1000;

    private readonly TestLedger _ledger = new(epochMs: 3_600_000, capacity: 1UL << 50);
    private readonly LocalLedgerJournal _journal;
    private readonly LocalCheckpointStore _checkpoints;
    private readonly CopySource _source;
    private readonly RecoveryDisk _disk;
    private ulong _lastBlob;

    public LongLedger(string data, string disk, RecoveryLimits limits)
    {
        _journal = new LocalLedgerJournal(Path.Combine(data, "ledger"));
        _checkpoints = new LocalCheckpointStore(Path.Combine(data, "checkpoints"));
        _source = new CopySource(data, _journal, Founding, _checkpoints, limits, TimeProvider.System);
        Directory.CreateDirectory(disk);
        _disk = new RecoveryDisk(disk, disk: null, LocalHardware.Instance) { Device = "", IsEligible = true };
    }

    public LedgerFounding Founding => new(Machine.Genesis, new FakeBls()) { Options = new LedgerOptions { Possession = new FakeBls() } };

    public LedgerMachine Machine => _ledger.Machine;

    public async Task WriteAsync(int epochs, int blobsPerEpoch)
    {
        await Founding.FoundAsync(_journal, CancellationToken.None);
        await using CopyWriter copy = await new CopyFolder(_disk, _source, NullLogger.Instance).OpenAsync(CancellationToken.None);
        CopiedState state = new(_disk, copy, _source);
        for (int epoch = 1; epoch <= epochs; epoch++)
        {
            if (epoch > 1)
                await ChangeEpochAsync();
            for (int blobs = 0; blobs < blobsPerEpoch; blobs += BlobsPerBlock)
                StoreBlobs();

            Walrus.Runtime.Replication.Replica.LedgerPlace place = new(await AppendAsync(), Machine.Head.Header, Machine.Epoch);
            RecoveryPoint point = new(place, place.Position, _source.Time.GetTimestamp(), Names: null, IsComplete: true, Disks: null)
            {
                Time = _source.Time.GetUtcNow(),
            };
            await copy.WriteAsync(point, kept: [], static () => { }, CancellationToken.None);
            await state.UpdateAsync(copy.Mark!, CancellationToken.None);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _journal.DisposeAsync();
        await _checkpoints.DisposeAsync();
    }

    private async Task ChangeEpochAsync()
    {
        await _checkpoints.PutHandoverAsync(Machine.Epoch, new byte[100]);
        _ledger.NextEpoch();
        long position = await AppendAsync();
        await _source.Snapshots.AddAsync(position, Machine.BeginSnapshot().Write((ulong)position, 0, []), CancellationToken.None);
        Machine.EndSnapshot();
    }

    private async Task<long> AppendAsync()
    {
        ReadOnlyMemory<byte>[] records =
            [.. _ledger.Blocks.Select(static block => BcsFormat.ToBytes<JournalEntry>(new JournalEntry.Appended(block)))];
        _ledger.Blocks.Clear();
        return await _journal.AppendAsync(await _journal.GetHeadAsync(), records);
    }

    private void StoreBlobs()
    {
        ObjectId[] created = Run(Enumerable.Range(0, BlobsPerBlock).Select(_ => Register(++_lastBlob)));
        Run(created.Select(Machine.FindBlobObject).OfType<BlobObject>().Select(blob => new Command[] { _ledger.Certification(blob) }));
    }

    private Command[] Register(ulong root) =>
    [
        new ReserveSpace(Machine.State.Rules.EncodedSize(EncodingType.RS2, BlobBytes), 30),
        new RegisterBlob(ObjectArgument.Created(0), Make.Blob(root, BlobBytes), Make.Bytes(root), BlobBytes, (byte)EncodingType.RS2, false),
    ];

    /// <summary>Runs transactions in one block, and returns the objects that they have created.</summary>
    private ObjectId[] Run(IEnumerable<Command[]> transactions)
    {
        Address sender = _ledger.Developer.Address;
        ulong nonce = Machine.FindAccount(sender)!.Nonce;
        var outcomes = _ledger.Produce([.. transactions.Select(Sign)]).Outcomes;
        Assert.Equal(BlobsPerBlock, outcomes.Count(static outcome => outcome.Effects?.Status == TransactionStatus.Ok));
        return [.. outcomes.SelectMany(static outcome => outcome.Effects!.Created)];

        SignedTransaction Sign(Command[] commands) =>
            _ledger.Developer.Sign(new Transaction(Machine.Network, sender, nonce++, Machine.Epoch.Plus(1), commands));
    }
}
