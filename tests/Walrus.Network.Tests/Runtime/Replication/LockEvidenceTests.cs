using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Blobs;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Journals;
using Walrus.Ledger.Objects;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.History;
using Walrus.S3.Content;
using Walrus.Storage.Journals;
using Walrus.Support.Ledgers;

namespace Walrus.Network.Tests.Runtime.Replication;

public sealed class LockEvidenceTests : IAsyncDisposable
{
    private readonly TestLedger _ledger = new();
    private readonly MemoryLedgerJournal _journal = new();
    private int _appended;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private LockHistory History => new(_journal, new NetworkClock(TimeProvider.System));

    public ValueTask DisposeAsync() => _journal.DisposeAsync();

    [Fact]
    public async Task Pruning_keeps_permanent_blobs_and_records_of_any_account_until_the_blobs_end()
    {
        BlobObject quilt = StoreRecords(_ledger.Developer, root: 1, epochs: 5);
        ulong certifiedMs = _ledger.NowMs;
        BlobObject other = StoreRecords(_ledger.Treasury, root: 2, epochs: 2);
        _ledger.Certify(_ledger.Developer, _ledger.Register(_ledger.Developer, root: 3, deletable: true, epochs: 5));
        _ledger.Ok(_ledger.Developer, new BurnBlob(quilt.Id));

        await PruneAsync();
        Assert.Equal(4, await CountKeptAsync());
        Assert.Equal(other.BlobId, Assert.Single((await ReadAsync(_ledger.Treasury)).Records).Quilt);

        PassEpochs(2);
        await PruneAsync();
        Assert.Equal(2, await CountKeptAsync());
        RecordHistory history = await ReadAsync(_ledger.Developer);
        Assert.Equal([(quilt.BlobId, certifiedMs)], history.Records);
        Assert.Equal(KeyValuePair.Create(quilt.BlobId, 1000L), Assert.Single(history.Registered));

        PassEpochs(3);
        await PruneAsync();
        Assert.Equal(0, await CountKeptAsync());
    }

    [Fact]
    public async Task A_registration_is_kept_if_its_blob_is_certified_only_after_the_pruning()
    {
        BlobObject quilt = _ledger.Register(_ledger.Developer, root: 1);
        await PruneAsync();
        Label(_ledger.Developer, quilt);

        Assert.Equal(quilt.BlobId, Assert.Single((await ReadAsync(_ledger.Developer)).Records).Quilt);
    }

    [Fact]
    public async Task Storing_a_blob_again_adds_no_evidence_and_keeps_the_first_time()
    {
        BlobObject quilt = StoreRecords(_ledger.Developer, root: 1, epochs: 5);
        ulong certifiedMs = _ledger.NowMs;
        for (int round = 0; round < 3; round++)
        {
            _ledger.NowMs += 10;
            StoreRecords(_ledger.Developer, root: 1, epochs: 5);
            await PruneAsync();
        }

        Assert.Equal(2, await CountKeptAsync());
        Assert.Equal([(quilt.BlobId, certifiedMs)], (await ReadAsync(_ledger.Developer)).Records);
    }

    [Fact]
    public async Task An_aborted_registration_with_a_false_size_is_no_evidence()
    {
        _ledger.Run(
            _ledger.Developer, new RegisterBlob(Make.Id(9), Make.Blob(1, 1000), Make.Bytes(1), Size: 7, EncodingType: 1, Deletable: false));
        StoreRecords(_ledger.Developer, root: 1, epochs: 5);
        await PruneAsync();

        Assert.Equal(1000, Assert.Single((await ReadAsync(_ledger.Developer)).Registered).Value);
    }

    [Fact]
    public async Task A_journal_that_skipped_blocks_stays_incomplete_after_it_is_pruned()
    {
        StoreRecords(_ledger.Developer, root: 1, epochs: 5);
        _appended = _ledger.Blocks.Count;
        StoreRecords(_ledger.Developer, root: 2, epochs: 5);

        for (int round = 0; round < 2; round++)
        {
            await PruneAsync();
            var refusal = await Assert.ThrowsAsync<IncompleteHistoryException>(() => ReadAsync(_ledger.Developer));
            Assert.Contains("from before block 3.", refusal.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Evidence_without_its_end_is_neither_read_nor_replaced()
    {
        StoreRecords(_ledger.Developer, root: 1, epochs: 5);
        await PruneAsync(static frames => frames.SkipLast(1));

        await Assert.ThrowsAsync<InvalidDataException>(() => ReadAsync(_ledger.Developer));
        await Assert.ThrowsAsync<InvalidDataException>(() => PruneAsync());
    }

    [Fact]
    public async Task A_kept_transaction_with_a_false_signature_is_reported_and_ignored()
    {
        StoreRecords(_ledger.Developer, root: 1, epochs: 5);
        await PruneAsync(static frames => frames.Select(static (frame, index) => index == 1 ? Alter(frame.ToArray()) : frame));

        RecordHistory history = await ReadAsync(_ledger.Developer);
        Assert.Empty(history.Records);
        Assert.Equal([2UL], history.Unsigned);

        static ReadOnlyMemory<byte> Alter(byte[] frame)
        {
            frame[^40] ^= 1;
            return frame;
        }
    }

    [Fact]
    public void A_blob_of_a_block_that_the_replica_has_not_executed_may_last()
    {
        Assert.True(LockEvidence.MayLast(_ledger.Machine, Make.Blob(1, 1000), _ledger.Machine.Head.Height + 1));
        Assert.False(LockEvidence.MayLast(_ledger.Machine, Make.Blob(1, 1000), _ledger.Machine.Head.Height));
    }

    private BlobObject StoreRecords(Ed25519Account account, ulong root, uint epochs) =>
        Label(account, _ledger.Register(account, root, deletable: false, epochs));

    private BlobObject Label(Ed25519Account account, BlobObject blob)
    {
        _ledger.Ok(
            account, _ledger.Certification(blob), new ReplaceAttributes(blob.Id, BlobAttributes.Empty.With(LockEvidence.Attribute, "1")));
        return blob;
    }

    private void PassEpochs(int count)
    {
        for (; count > 0; count--)
            _ledger.NextEpoch();
    }

    private async Task<long> AppendAsync()
    {
        long head = await _journal.AcquireWriterAsync(Cancel);
        IEnumerable<JournalEntry> entries = _ledger.Blocks[_appended..].Select(static block => new JournalEntry.Appended(block));
        if (head == 0)
            entries = entries.Prepend(new JournalEntry.Founding(_ledger.Machine.Genesis));
        _appended = _ledger.Blocks.Count;
        return await _journal.AppendAsync(
            head, [.. entries.Select(static entry => (ReadOnlyMemory<byte>)BcsFormat.ToBytes(entry))], Cancel);
    }

    /// <summary>Drops every block so far.</summary>
    private async Task PruneAsync(Func<IAsyncEnumerable<ReadOnlyMemory<byte>>, IAsyncEnumerable<ReadOnlyMemory<byte>>>? alter = null)
    {
        _ledger.Ok(_ledger.Treasury, new BurnWal(1));
        JournalRecord last = (await ((ILedgerJournal)_journal).FindAsync(await AppendAsync() - 1, Cancel))!.Value;
        var dropped = _journal.ReadAsync(await _journal.GetFirstAsync(Cancel), Cancel).TakeWhile(record => record.Position < last.Position);
        var evidence = LockEvidence.CollectAsync(History.ReadEvidenceAsync(Cancel), dropped, MayLast, Cancel);
        await _journal.BeginAtAsync(
            last, (alter?.Invoke(evidence) ?? evidence).Select(static frame => BeginningPart.Evidence.Frame(frame)), Cancel);

        bool MayLast(BlobId blob, ulong height) => LockEvidence.MayLast(_ledger.Machine, blob, height);
    }

    private async Task<int> CountKeptAsync() => await History.ReadEvidenceAsync(Cancel)
        .CountAsync(static frame => BcsFormat.FromBytes<LockFrame>(frame.Span) is LockFrame.Placed, Cancel);

    private async Task<RecordHistory> ReadAsync(Ed25519Account account)
    {
        await AppendAsync();
        RecordHistory history = new(_ledger.Machine.Network, account.Address);
        await History.ReadAsync(history.Record, Cancel);
        return history;
    }
}
