using Walrus.Core.Bcs;
using Walrus.Grains.Checkpoints;
using Walrus.Grains.Ledger;
using Walrus.Grains.Time;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Journals;
using Walrus.Ledger.Networks;
using Walrus.Storage.Journals;
using Walrus.Support.Ledgers;

namespace Walrus.Grains.Tests.Ledger;

public sealed class LedgerFollowerTests
{
    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public void A_block_applies_whether_or_not_a_snapshot_begins_or_ends_after_the_vote(bool isOpenAtVote, bool isOpenAtDecision)
    {
        TestLedger reference = new();
        Genesis genesis = reference.Machine.Genesis;
        reference.Ok(reference.Developer, new BurnWal(1));
        Block block = reference.Blocks.Single();
        LedgerFounding founding = new(genesis, new FakeBls()) { Options = new() { Possession = new FakeBls() } };
        LedgerFollower follower = new(founding, new NetworkClock(TimeProvider.System), new ExecutedHeaders(), signatures: null);
        follower.Apply(Record(0, new JournalEntry.Founding(genesis)));

        SetSnapshot(isOpenAtVote);
        PreparedBlock executed = follower.Machine.PrepareClaimed(block);
        SetSnapshot(isOpenAtDecision);
        follower.Apply(Record(1, new JournalEntry.Appended(block)), executed);
        SetSnapshot(isOpen: false);

        Assert.Equal(block.Header, follower.Machine.Head.Header);
        Assert.Equal(reference.Balance(reference.Developer), follower.Machine.FindAccount(reference.Developer.Address)!.Balance);

        void SetSnapshot(bool isOpen)
        {
            if (isOpen && !follower.Machine.IsSnapshotOpen)
                follower.Machine.BeginSnapshot();
            else if (!isOpen && follower.Machine.IsSnapshotOpen)
                follower.Machine.EndSnapshot();
        }
    }

    private static JournalRecord Record(long position, JournalEntry entry) => new(position, BcsFormat.ToBytes(entry));
}
