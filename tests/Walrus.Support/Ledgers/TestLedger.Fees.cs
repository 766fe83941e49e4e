using Walrus.Core.Identifiers;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Governance;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Releases;

namespace Walrus.Support.Ledgers;

/// <content>Helpers for the rules of an open network.</content>
internal sealed partial class TestLedger
{
    /// <summary>Makes all nodes announce the current release and vote to activate the feature. This takes two epochs.</summary>
    public void SwitchOnOpenNetwork()
    {
        foreach (int node in Enumerable.Range(0, NodeAccounts.Count))
            Ok(NodeAccounts[node], Statement(NodeId(node), $"{Release.Current}"));
        Adopt(new GovernedChange.Activate(Feature.OpenNetwork));
    }

    /// <summary>Creates the command with which a node announces its release.</summary>
    public ChangeNodeProfile Statement(ObjectId node, string release)
    {
        NodeProfile profile = Machine.FindNode(node)!.Profile;
        NodeMetadata metadata = profile.Metadata with { Extra = profile.Metadata.Extra.With(Release.ProfileKey, release) };
        return new ChangeNodeProfile(node, profile with { Metadata = metadata });
    }

    /// <summary>Makes all nodes vote for the changes, and advances two epochs so that they take effect.</summary>
    public void Adopt(params IEnumerable<GovernedChange> changes)
    {
        foreach (GovernedChange change in changes)
            Vote(Propose(0, change), support: true, [.. Enumerable.Range(0, NodeAccounts.Count)]);
        NextEpoch();
        NextEpoch();
    }
}
