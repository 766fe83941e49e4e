using Walrus.Core.Identifiers;
using Walrus.Dashboard.Watching;
using Walrus.Ledger.Challenges;
using Walrus.Ledger.Committees;
using Walrus.Runtime.Operations.Health;

namespace Walrus.Dashboard.Stories;

/// <summary>Finds out from the history who was in which committee, and why a node left.</summary>
internal sealed class Membership(NetworkMoment moment)
{
    private readonly Dictionary<uint, HashSet<ObjectId>?> _members = [];

    /// <summary>
    /// Returns an epoch's committee members, or null if they are not known. For the next epoch, the result may be a forecast.
    /// </summary>
    public HashSet<ObjectId>? Find(uint epoch) =>
        _members.TryGetValue(epoch, out HashSet<ObjectId>? known) ? known : _members[epoch] = List(epoch)?.ToHashSet();

    /// <summary>Returns why the ledger excluded a node at the end of an epoch, or null if it did not.</summary>
    public Exclusion? FindExclusion(ObjectId node, uint epoch)
    {
        if (moment.History.Find(epoch) is not { } past || !past.Excluded.Contains(node))
            return null;
        bool hadFailedBefore = moment.History.Find(epoch - 1) is not { } before || HasFailed(node, before);
        return HasFailed(node, past) && hadFailedBefore ? Exclusion.Expelled : Exclusion.Absent;
    }

    /// <summary>
    /// Returns why a node got no shards after its last epoch in the committee. Returns null if the history does not go back far enough.
    /// </summary>
    public Exclusion? FindCause(ObjectId node, uint lastEpoch)
    {
        if (moment.Ledger.Nodes[node].Node.IsRetired && moment.History.Retirements.GetValueOrDefault(node) <= lastEpoch)
            return Exclusion.Retired;

        // Search backwards for the epoch in which the node was excluded. That may be long ago, because an excluded node can keep its shards
        // for many epochs while earning no reward.
        for (uint epoch = lastEpoch - 1; epoch > 0; epoch--)
        {
            if (moment.History.Find(epoch) is not { } past)
                return null;
            if (FindExclusion(node, epoch) is { } exclusion)
                return exclusion;
            if (!past.Rewards.Rewards.Any(reward => reward.Node == node && reward.Amount == 0))
                break;
        }

        return Exclusion.LowStake;
    }

    private static bool HasFailed(ObjectId node, PastEpoch epoch) => epoch.Challenge is { Applied: true } challenge
        && challenge.Members.Any(member =>
            member.Node == node && ChallengeStrength.IsFailing(member.Proven, member.Proven + member.Unproven.Length));

    private IEnumerable<ObjectId>? List(uint epoch)
    {
        LedgerFacts ledger = moment.Ledger;
        uint now = ledger.Status.Epoch.Value;
        Committee? committee = epoch == now ? ledger.Current : epoch == now + 1 ? ledger.Next : null;
        return committee?.Members.Select(static member => member.Node) ?? moment.History.Find(epoch)?.Members;
    }
}
