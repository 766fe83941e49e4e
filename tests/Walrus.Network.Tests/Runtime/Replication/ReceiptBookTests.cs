using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Governance;
using Walrus.Ledger.Journals;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication;
using Walrus.Runtime.Replication.History;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Devices;
using Walrus.Storage.Events;
using Walrus.Storage.Journals;
using Walrus.Support.Ledgers;
using Walrus.Support.Stores;

namespace Walrus.Network.Tests.Runtime.Replication;

/// <summary>Tests the outcomes that a replica keeps while it follows the blocks of a <see cref="TestLedger"/>.</summary>
public sealed class ReceiptBookTests : IAsyncDisposable
{
    private static readonly GovernedChange Windows = new GovernedChange.SetParameter(GovernedParameter.ChallengeWindows, 64);

    private readonly TestLedger _ledger = new();
    private readonly MemoryLedgerJournal _journal = new();
    private readonly MemoryLedgerSnapshots _snapshots = new();
    private readonly MemoryDevice _disk = new();
    private LedgerReplica? _replica;
    private LocalEventLog? _log;
    private DeviceFault _fault;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async ValueTask DisposeAsync()
    {
        _fault = default;
        await StopAsync();
        await _journal.DisposeAsync();
    }

    [Fact]
    public async Task A_failed_transaction_keeps_its_outcome_after_it_has_expired_and_after_a_restart()
    {
        TransactionEffects failed = _ledger.Run(_ledger.Developer, new BurnWal(1), new WithdrawStake(_ledger.NodeId(0)));
        _ledger.NextEpoch();
        _ledger.NextEpoch();
        await RestartAsync();
        ReceiptBook book = await RestartAsync();

        Assert.Equal(0, _replica!.Executed);
        Assert.Null(_replica.Read(machine => machine.FindEffects(failed.Digest)));
        TransactionReceipt expected = new(failed.Digest, TransactionStatus.Abort(Reason.EObjectNotFound, 1), failed.Cost);
        ReceiptSearch found = await book.SearchAsync(failed.Digest.Bytes, from: 0, ulong.MaxValue, Cancel);
        Assert.Equal((failed.Height, expected), (found.Height, found.Receipt));
        Assert.Equal([expected], await book.OfBlockAsync(BlockAt(failed.Height), Cancel));
    }

    [Fact]
    public async Task A_search_finds_every_block_by_its_hash_and_says_which_blocks_it_has_covered()
    {
        for (int i = 0; i < 200; i++)
            _ledger.Produce();
        ReceiptBook book = await RestartAsync();

        foreach (BlockHeader header in _ledger.Blocks.Select(static block => block.Header))
            Assert.Equal(header.Height, (await book.SearchAsync(header.ComputeHash(), from: 0, ulong.MaxValue, Cancel)).Height);
        Bytes32 tenth = BlockAt(10).Header.ComputeHash();
        Assert.Equal(new ReceiptSearch(null, null, Oldest: 11, HasOlder: false), await book.SearchAsync(tenth, from: 11, 150, Cancel));
        Assert.Equal(new ReceiptSearch(null, null, Oldest: 0, HasOlder: false), await book.SearchAsync(tenth, from: 0, 10, Cancel));
    }

    [Fact]
    public async Task Blocks_from_before_the_receipts_were_kept_are_unknown_and_do_not_count_as_searched()
    {
        TransactionEffects old = _ledger.Ok(_ledger.Developer, new BurnWal(1));
        _ledger.NextEpoch();
        _ledger.NextEpoch();
        await RestartAsync();
        await StopAsync();
        foreach (string file in _disk.List())
            _disk.Delete(file);
        ulong first = _ledger.Produce().Block.Header.Height;
        ReceiptBook book = await RestartAsync();

        Assert.Null(Assert.Single(await book.OfBlockAsync(BlockAt(old.Height), Cancel)));
        Assert.Equal(new ReceiptSearch(null, null, first, HasOlder: false), await book.SearchAsync(old.Digest.Bytes, 0, first + 9, Cancel));
    }

    [Fact]
    public async Task Decided_proposals_keep_their_tallies_and_each_holders_vote_across_restarts()
    {
        (Ed25519Account holder, ObjectId node) = (_ledger.Developer, _ledger.NodeId(0));
        ObjectId[] stakes = [_ledger.Stake(holder, node, 2_000_000_000).Id, _ledger.Stake(holder, node, 3_000_000_000).Id];
        _ledger.NextEpoch();
        ObjectId rejected = _ledger.Propose(0, Windows);
        _ledger.Vote(rejected, true, 0);
        _ledger.Ok(holder, new VoteWithStake(stakes[0], rejected, Support: false));
        _ledger.EndVoting();
        _ledger.NowMs += _ledger.Machine.Genesis.EpochDurationMs;
        // The last vote is in the block that counts it.
        _ledger.Produce(
            _ledger.Sign(holder, new VoteWithStake(stakes[1], rejected, Support: false)),
            _ledger.Sign(_ledger.Treasury, new InitiateEpochChange()));
        await RestartAsync();
        ObjectId adopted = _ledger.Propose(1, Windows);
        _ledger.Vote(adopted, true, 0, 1, 2, 3);
        await RestartAsync();
        _ledger.NextEpoch();
        ReceiptBook book = await RestartAsync();

        DecidedProposal[] decided = await book.ListDecidedAsync(await book.FindLastDecisionAsync(Cancel), Cancel).ToArrayAsync(Cancel);
        Assert.Equal([(adopted, new Epoch(5)), (rejected, null)], decided.Select(static proposal => (proposal.Id, proposal.Effect)));
        Assert.Equal((Windows, new Epoch(2), 5_000_000_000UL), (decided[1].Change, decided[1].Epoch, decided[1].Tally.HoldersAgainst));
        Assert.Equal([new AccountVote(holder.Address, For: 0, Against: 5_000_000_000)], decided[1].Votes);
    }

    [Fact]
    public async Task A_failed_log_is_reported_and_never_answers_that_a_transaction_is_absent()
    {
        ReceiptBook book = await RestartAsync();
        _fault = new DeviceFault(DeviceFaultKind.Error);
        _ledger.Produce();
        await FollowAsync();

        Assert.Equal(_ledger.Machine.Head.Height, _replica!.Read(static machine => machine.Head.Height));
        Assert.NotNull(_replica.HistoryFailure);
        await Assert.ThrowsAsync<EventsUnreadableException>(() => book.SearchAsync(default, from: 0, ulong.MaxValue, Cancel));
    }

    private Block BlockAt(ulong height) => _ledger.Blocks.Single(block => block.Header.Height == height);

    /// <summary>Starts a replica from the snapshot that the last one has left, and lets it catch up.</summary>
    private async Task<ReceiptBook> RestartAsync()
    {
        await StopAsync();
        _log = new LocalEventLog(new FaultyDevice(_disk, _ => _fault), _ledger.Machine.Network.Bytes);
        ReceiptLog receipts = new(_log);
        LedgerFounding founding = new(_ledger.Machine.Genesis, new FakeBls()) { Options = new() { Possession = new FakeBls() } };
        NetworkClock clock = new(TimeProvider.System, DateTimeOffset.UtcNow);
        _replica = new LedgerReplica(_journal, founding, clock, _snapshots, events: new MemoryEventLog(), receipts: receipts);
        await FollowAsync();
        return new ReceiptBook(_replica, receipts);
    }

    private async Task FollowAsync()
    {
        long head = await _journal.AcquireWriterAsync(Cancel);
        JournalEntry[] entries =
        [
            new JournalEntry.Founding(_ledger.Machine.Genesis),
            .. _ledger.Blocks.Where(static block => block.Header.Height > 0).Select(static block => new JournalEntry.Appended(block)),
        ];
        foreach (JournalEntry entry in entries.Skip((int)head))
            head = await _journal.AppendAsync(head, [BcsFormat.ToBytes(entry)], Cancel);
        await _replica!.TakeTurnAsync(Cancel);
    }

    private async Task StopAsync()
    {
        if (_replica is null || _log is null)
            return;
        await _replica.StopAsync(Cancel);
        _replica.Dispose();
        await _log.DisposeAsync();
        (_replica, _log) = (null, null);
    }
}
