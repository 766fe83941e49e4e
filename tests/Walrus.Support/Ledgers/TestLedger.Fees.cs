using Walrus.Core.Identifiers;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Governance;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Releases;

namespace Walrus.Support.Ledgers;

/// <content>The rules of an open network.</content>
public sealed partial class TestLedger
{
    /// <summary>All nodes state this release, and vote the feature in. It takes two epochs.</summary>
    public void SwitchOnOpenNetwork()
    {
        foreach (int node in Enumerable.Range(0, NodeAccounts.Count))
            Ok(NodeAccounts[node], Statement(NodeId(node), $"{Release.Current}"));
        Adopt(new GovernedChange.Activate(Feature.OpenNetwork));
    }

    /// <summary>The command by which a node states its release.</summary>
    public ChangeNodeProfile Statement(ObjectId node, string release)
    {
        NodeProfile profile = Machine.FindNode(node)!.Profile;
        NodeMetadata metadata = profile.Metadata with { Extra = profile.Metadata.Extra.With(Release.ProfileKey, release) };
        return new ChangeNodeProfile(node, profile with { Metadata = metadata });
    }

    /// <summary>All nodes vote for the changes, and the ledger runs on for two epochs, until they take effect.</summary>
    public void Adopt(params IEnumerable<GovernedChange> changes)
    {
        foreach (GovernedChange change in changes)
            Vote(Propose(0, change), support: true, [.. Enumerable.Range(0, NodeAccounts.Count)]);
        NextEpoch();
        NextEpoch();
    }
}
