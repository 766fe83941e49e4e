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

/// <content>Kept blobs, and the market in which they are renewed.</content>
public sealed partial class TestLedger
{
    public const ulong DayMs = 86_400_000;

    /// <summary>The fee of one renewal, in FROST.</summary>
    public const ulong RenewalFee = 16;

    /// <summary>A ledger of one node, in its third daily epoch. The fee target is the lowest, so that floods take few blocks.</summary>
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

    /// <summary>Stores and shares a blob of one unit. With funds, it asks to be renewed.</summary>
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

    /// <summary>The price changes at once.</summary>
    public void VotePrice(ulong price) => ChangeVotes(votes => votes with { StoragePrice = price });

    /// <summary>The capacity changes with the next epoch.</summary>
    public void VoteCapacity(ulong bytes) => ChangeVotes(votes => votes with { NodeCapacity = bytes });

    /// <summary>The treasury buys all that is left of an epoch. Returns its reservation; null if nothing was left.</summary>
    public ObjectId? BuyUp(uint ahead)
    {
        ulong sold = Machine.FutureAccounting.Lookup(ahead).UsedCapacity;
        if (sold >= Machine.CapacityForSale)
            return null;
        Epoch epoch = Machine.Epoch.Plus(ahead);
        return Assert.Single(Ok(Treasury, new ReserveSpaceFor(Machine.CapacityForSale - sold, epoch, epoch.Plus(1))).Created);
    }

    /// <summary>The treasury fills blocks until a transaction that names no fee is outbid. That lasts until the clock moves.</summary>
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

    /// <summary>Sets the renewal lane's excess to its limit, as 100,000 renewals would. Such a ledger cannot be replayed.</summary>
    public void FillRenewalLane()
    {
        ulong limit = new Tariff(Machine.State).Renewals.Allowance;
        Machine.State.Fees.Excess.Value = Machine.State.Fees.Excess.Value with { RenewalBytes = limit };
    }

    /// <summary>Runs through epochs that last exactly as long as the genesis says.</summary>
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
