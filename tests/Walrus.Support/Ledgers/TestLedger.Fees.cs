using Walrus.Ledger.Governance;
using Walrus.Ledger.Networks;

namespace Walrus.Support.Ledgers;

/// <content>The rules of an open network.</content>
public sealed partial class TestLedger
{
    /// <summary>Votes the feature in. It takes two epochs.</summary>
    public void SwitchOnOpenNetwork() => Adopt(new GovernedChange.Activate(Feature.OpenNetwork));

    /// <summary>All nodes vote for the changes, and the ledger runs on for two epochs, until they take effect.</summary>
    public void Adopt(params IEnumerable<GovernedChange> changes)
    {
        foreach (GovernedChange change in changes)
            Vote(Propose(0, change), support: true, [.. Enumerable.Range(0, NodeAccounts.Count)]);
        NextEpoch();
        NextEpoch();
    }
}
