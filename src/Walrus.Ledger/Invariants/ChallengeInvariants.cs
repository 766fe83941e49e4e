using Walrus.Core.Identifiers;
using Walrus.Ledger.Blobs;
using Walrus.Ledger.Challenges;
using Walrus.Ledger.Committees;
using Walrus.Ledger.State;

namespace Walrus.Ledger.Invariants;

/// <summary>Invariants of the epoch's storage challenge (proof of storage 2).</summary>
internal static class ChallengeInvariants
{
    /// <summary>Returns a message for each violation.</summary>
    public static IEnumerable<string> Check(LedgerState state)
    {
        CertifiedBlobs counted = CertifiedBlobs.Of(state);
        if (state.Certified.Value != counted)
            yield return $"challenge: {state.Certified.Value} are remembered, and there are {counted}";
        EpochChallenge challenge = state.Challenge.Value;
        Committee committee = state.Epochs.Value.Current;
        foreach (ObjectId node in challenge.Rounds.SelectMany(static round => round.Nonces.Keys)
            .Concat(challenge.Answered.Keys).Concat(challenge.Disputes.Keys))
        {
            if (committee.Find(node) is null)
                yield return $"challenge: node {node} takes part and is not a member";
        }

        HashSet<ShardIndex> answered =
            [.. challenge.Answered.Keys.Select(committee.Find).OfType<CommitteeMember>().SelectMany(static member => member.Shards)];
        foreach (ShardIndex shard in challenge.Commitments.Keys.Concat(challenge.Disputes.Values.SelectMany(static shards => shards)))
        {
            if (!answered.Contains(shard))
                yield return $"challenge: shard {shard} has an answer, and its node none";
        }
    }
}
