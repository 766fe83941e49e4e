using Walrus.Core.Identifiers;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Governance;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Pools;
using Walrus.Ledger.Proofs;
using Walrus.Ledger.Tests.Support;
using Walrus.Ledger.Transactions;
using Walrus.Support.Ledgers;

namespace Walrus.Ledger.Tests.Expiry;

public sealed class GradualExpiryTests
{
    private readonly TestLedger _ledger = Create(Make.Genesis(nodes: 1).WithNewRules());

    private LedgerMachine Machine => _ledger.Machine;

    private long Records => Machine.State.Blobs.Count();

    [Fact]
    public void Each_block_removes_a_thousand_blobs_and_voting_waits_for_the_last()
    {
        _ledger.StoreAll(Roots(3500), epochs: 1);

        _ledger.NextEpoch();
        Assert.Equal((2500, Machine.Head.Header.TimestampMs), (Records, Machine.BlockDueMs));
        _ledger.Sync();
        _ledger.Register(_ledger.Developer, root: 0);
        Assert.Equal(500, Records);

        _ledger.NowMs += Machine.Genesis.EpochDurationMs;
        _ledger.Aborts(Reason.EWrongEpochState, _ledger.Treasury, new VotingEnd());
        _ledger.Ok(_ledger.Treasury, new VotingEnd());
        Assert.Equal((1, 0), (Records, Machine.CertifiedCount));
    }

    [Fact]
    public void A_blob_that_awaits_removal_is_gone_and_can_be_stored_again()
    {
        _ledger.StoreAll(Roots(3100), epochs: 1);
        ulong last = Roots(3100).MaxBy(IdOf);
        BlobId blob = IdOf(last);
        _ledger.NextEpoch();
        _ledger.Produce();

        Assert.NotNull(Machine.State.Blobs.Find(blob));
        Assert.Null(Machine.FindBlob(blob));
        Assert.Empty(Machine.BlobsAskedBy(default));
        AvailabilityStatement proven = AvailabilityStatement.Of(blob, Machine.ProveAvailability(blob).Value, Machine.Head.Header);
        Assert.Equal(BlobAvailability.Absent, proven.Availability);

        var again = _ledger.Register(_ledger.Developer, last);
        Assert.Equal((true, false), (Machine.IsExpiring, Machine.IsCertified(blob)));
        _ledger.Certify(_ledger.Developer, again);
        Assert.Equal(Machine.Epoch, Machine.FindBlob(blob)!.InitialCertifiedEpoch);
        Assert.Empty(LedgerInvariants.Check(Machine));
    }

    [Fact]
    public void The_budget_counts_every_copy_of_a_blob()
    {
        _ledger.StoreAll(Roots(1500).Select(static root => root % 15), epochs: 1);

        _ledger.NextEpoch();

        Assert.Equal(5, Records);
    }

    [Fact]
    public void A_blob_that_is_registered_in_the_block_of_its_end_is_removed()
    {
        _ledger.EndVoting();
        _ledger.NowMs += Machine.Genesis.EpochDurationMs;
        RegisterBlob registration = new(ObjectArgument.Created(0), IdOf(1), Make.Bytes(1), 1000, 1, Deletable: true);

        _ledger.Ok(_ledger.Developer, new ReserveSpace(100_000, 1), registration, new InitiateEpochChange());

        Assert.Equal(0, Records);
    }

    [Fact, Scenario]
    public void The_sweep_of_pools_survives_burns_snapshots_and_restarts()
    {
        _ledger.StoreAll(Roots(1100), epochs: 1);
        ObjectId[] pools = [FillPool(Roots(1200)), FillPool(Roots(1200))];
        BlobId burned = Roots(1200).Skip(1100).Max(IdOf);
        MemoryStateStore store = new();
        _ledger.CopyTo(store);

        _ledger.NextEpoch();
        Assert.Null(Machine.FindBlob(burned));
        _ledger.Ok(_ledger.Developer, pools.Select(pool => new BurnExpiredPooledBlob(pool, burned)));
        int blocksInPools = 0;
        while (Machine.IsExpiring)
        {
            blocksInPools += Machine.State.Expiry.Value.Pool is null ? 0 : 1;
            LedgerMachine restored = Make.Restored(Machine.Genesis, StoreComparison.TakeSnapshot(Machine));
            _ledger.Produce();
            Assert.Equal(Machine.StateHash(), restored.Follow(_ledger).StateHash());
            Assert.Equal(Machine.StateHash(), _ledger.OpenOn(store).Follow(_ledger).StateHash());
            Assert.Empty(LedgerInvariants.Check(Machine));
        }

        Assert.Equal((2, 0), (blocksInPools, Records));
    }

    [Theory, Scenario]
    [InlineData(2, 0)]
    [InlineData(3, 100)]
    public void The_feature_begins_with_the_deciding_vote(int voters, long recordsAfterChange)
    {
        TestLedger ledger = Create(Make.Genesis(nodes: 4, shards: 12).With(Feature.CompactBlobs));
        ledger.StoreAll(Roots(1100), epochs: 1);
        ledger.EndVoting();

        ObjectId proposal = ledger.Propose(0, new GovernedChange.Activate(Feature.GradualExpiry));
        ledger.Vote(proposal, support: true, [.. Enumerable.Range(0, voters)]);
        ledger.NextEpoch();

        Assert.Equal(recordsAfterChange, ledger.Machine.State.Blobs.Count());
        ledger.PassEpochs(2);
        ledger.CheckReplay();
    }

    [Fact]
    public void A_stake_holder_can_cast_the_deciding_vote()
    {
        TestLedger ledger = Create(Make.Genesis(nodes: 4, shards: 12).With(Feature.CompactBlobs));
        ObjectId proposal = ledger.Propose(0, new GovernedChange.Activate(Feature.GradualExpiry));
        ledger.Ok(ledger.NodeAccounts[1], new VoteWithStake(ledger.FirstStake(1).Id, proposal, false));
        ledger.Vote(proposal, true, 0, 1, 2);
        Assert.False(ledger.Machine.IsActive(Feature.GradualExpiry));

        ledger.Ok(ledger.NodeAccounts[3], new VoteWithStake(ledger.FirstStake(3).Id, proposal, true));

        Assert.True(ledger.Machine.IsActive(Feature.GradualExpiry));
    }

    private static TestLedger Create(Genesis genesis)
    {
        TestLedger ledger = new(genesis);
        ledger.FundStranger();
        return ledger;
    }

    private static IEnumerable<ulong> Roots(int count) => Enumerable.Range(1, count).Select(static root => (ulong)root);

    private static BlobId IdOf(ulong root) => Make.Blob(root, 1000);

    private ObjectId FillPool(IEnumerable<ulong> roots)
    {
        ObjectId pool = _ledger.CreatePool(_ledger.Developer, capacity: 100_000_000, epochs: 1).Id;
        IEnumerable<Command> registrations =
            roots.Select(root => new RegisterPooledBlob(PoolArgument.Pool(pool), IdOf(root), Make.Bytes(root), 1000, 1, true));
        foreach (Command[] batch in registrations.Chunk(TransactionLimits.MaxCommands))
            _ledger.Ok(_ledger.Developer, batch);
        return pool;
    }
}
