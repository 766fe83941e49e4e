using Walrus.Core.Identifiers;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Fees;
using Walrus.Ledger.Governance;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Publishing;
using Walrus.Ledger.Transactions;

namespace Walrus.Support.Ledgers;

/// <content>Helpers for kept blobs and for the prices, capacity and fees that affect their renewal.</content>
internal sealed partial class TestLedger
{
    public const ulong DayMs = 86_400_000;

    /// <summary>The fee of one renewal, in FROST.</summary>
    public const ulong RenewalFee = 16;

    /// <summary>
    /// Creates a ledger with one node and one-day epochs, in its third epoch. The fee target is set to the minimum, so that a few blocks
    /// are enough to cause congestion.
    /// </summary>
    public static TestLedger WithFees(bool hasNewRules = true, ulong capacity = 1_000_000_000)
    {
        Genesis genesis = Make.Genesis(nodes: 1, epochMs: DayMs, capacity: capacity).With(Feature.OpenNetwork) with
        {
            Parameters = [new(GovernedParameter.CommitteeOrdering, 1)],
        };
        TestLedger ledger = new(hasNewRules ? genesis.WithNewRules() : genesis);
        ledger.Adopt(new GovernedChange.SetParameter(GovernedParameter.TargetUnitsPerDay, 100_000_000));
        return ledger;
    }

    /// <summary>Stores and shares a blob of one storage unit. If funds are specified, the blob is also marked for renewal.</summary>
    public ObjectId Share(ulong root, uint epochs, ulong funds = 0, bool deletable = false)
    {
        BlobObject blob = Certify(Developer, Register(Developer, root, deletable, epochs));
        if (funds > 0)
            Ok(Developer, new SetAttribute(blob.Id, Keeping.Attribute, "1"));
        ObjectId shared = Assert.Single(Ok(Developer, new ShareBlob(blob.Id)).Created);
        if (funds > 0)
            Ok(Developer, new FundSharedBlob(shared, funds));
        return shared;
    }

    public Epoch EndOf(ObjectId blob) => Machine.FindBlobObject(blob)!.End;

    public long EpochsLeft(ObjectId blob) => (long)EndOf(blob).Value - Machine.Epoch.Value;

    public ulong FundsOf(ObjectId shared) => ((SharedBlob)Machine.FindObject(shared)!).Funds;

    /// <summary>Votes for a storage price, which takes effect immediately.</summary>
    public void VotePrice(ulong price) => ChangeVotes(votes => votes with { StoragePrice = price });

    /// <summary>Votes for a capacity, which takes effect in the next epoch.</summary>
    public void VoteCapacity(ulong bytes) => ChangeVotes(votes => votes with { NodeCapacity = bytes });

    /// <summary>Buys an epoch's remaining capacity for the treasury. Returns the reservation, or null if the epoch was sold out.</summary>
    public ObjectId? BuyUp(uint ahead)
    {
        ulong sold = Machine.FutureAccounting.Lookup(ahead).UsedCapacity;
        if (sold >= Machine.CapacityForSale)
            return null;
        Epoch epoch = Machine.Epoch.Plus(ahead);
        return Assert.Single(Ok(Treasury, new ReserveSpaceFor(Machine.CapacityForSale - sold, epoch, epoch.Plus(1))).Created);
    }

    /// <summary>
    /// Fills blocks with treasury transactions until a transaction with no explicit fee is underpriced. The congestion lasts until the
    /// clock advances.
    /// </summary>
    public void Flood()
    {
        RemoveAttribute junk = new(Make.Id(9), new string('x', 100_000));
        while (!Machine.BidOf(Sign(Developer).Transaction).IsUnderpriced)
        {
            ulong nonce = Machine.FindAccount(Treasury.Address)!.Nonce;
            Transaction bid = new(Machine.Network, Treasury.Address, nonce, Machine.Epoch, [junk], maxFee: ulong.MaxValue);
            Assert.NotNull(Outcome(Treasury.Sign(bid)).Effects);
        }
    }

    /// <summary>Congests the renewal fee lane to its limit, as 100,000 renewals would. The ledger cannot be replayed afterward.</summary>
    public void FillRenewalLane()
    {
        ulong limit = new Tariff(Machine.State).Renewals.Allowance;
        Machine.State.Fees.Excess.Value = Machine.State.Fees.Excess.Value with { RenewalBytes = limit };
    }

    /// <summary>Advances through epochs that last exactly as long as the genesis specifies.</summary>
    public void PassEpochs(int count)
    {
        for (int i = 0; i < count; i++)
        {
            EndVoting();
            NowMs += Machine.Genesis.EpochDurationMs / 2;
            Ok(Treasury, new InitiateEpochChange());
        }
    }

    private void ChangeVotes(Func<NodeVotes, NodeVotes> change)
    {
        for (int node = 0; node < NodeAccounts.Count; node++)
            Ok(NodeAccounts[node], new SetNodeVotes(NodeId(node), change(Machine.FindNode(NodeId(node))!.Votes)), new UpdatePrices());
    }
}
