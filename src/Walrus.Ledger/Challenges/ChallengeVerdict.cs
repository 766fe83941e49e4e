using System.Collections.Immutable;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Events;
using Walrus.Ledger.State;

namespace Walrus.Ledger.Challenges;

/// <summary>The part that a member left unproven.</summary>
internal sealed record MemberVerdict(CommitteeMember Member, ImmutableArray<UnprovenShard> Unproven)
{
    public int Proven => Member.Weight - Unproven.Length;
}

/// <summary>The members' challenge results in an epoch that ends (proof of storage 5).</summary>
/// <param name="Applies">Whether it has consequences.</param>
/// <param name="Members">In certificate order.</param>
internal sealed record ChallengeVerdict(bool Applies, ImmutableArray<MemberVerdict> Members)
{
    /// <summary>The verdict of the current epoch; null if no round was held in it.</summary>
    public static ChallengeVerdict? Of(LedgerState state)
    {
        EpochChallenge challenge = state.Challenge.Value;
        if (ChallengeProgress.ScheduleOf(state) is null || (challenge.Rounds.IsEmpty && state.Certified.Value.Eligible == 0))
            return null;
        Committee committee = state.Epochs.Value.Current;
        int[] against = challenge.WeightsAgainst(committee);
        ImmutableArray<MemberVerdict> members =
            [.. committee.Members.Select(
                member => new MemberVerdict(member, [.. member.Shards.Order().Select(Judge).OfType<UnprovenShard>()]))];
        bool opened = challenge.Rounds.Any(static round => round.Opening is not null);
        return new ChallengeVerdict(opened && 2 * members.Sum(static member => member.Proven) >= committee.Weight, members);

        UnprovenShard? Judge(ShardIndex shard) => !challenge.Commitments.ContainsKey(shard)
            ? new UnprovenShard(shard, UnprovenReason.NotCommitted)
            : ChallengeStrength.IsRefuted(against[shard.Value], committee.Weight) ? new UnprovenShard(shard, UnprovenReason.Refuted) : null;
    }

    /// <summary>Whether a member has failed.</summary>
    public bool IsFailing(MemberVerdict member) => Applies && ChallengeStrength.IsFailing(member.Proven, member.Member.Weight);
}
