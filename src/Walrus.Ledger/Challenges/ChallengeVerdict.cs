using System.Collections.Immutable;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Events;
using Walrus.Ledger.State;

namespace Walrus.Ledger.Challenges;

/// <summary>A member's challenge result, which lists its unproven shards.</summary>
internal sealed record MemberVerdict(CommitteeMember Member, ImmutableArray<UnprovenShard> Unproven, bool IsRepairing)
{
    public int Proven => Member.Weight - Unproven.Length;
}

/// <summary>The members' challenge results for the ending epoch (proof of storage 5).</summary>
/// <param name="Applies">Whether the results affect rewards and penalties.</param>
/// <param name="Members">The result of each member, in certificate order.</param>
internal sealed record ChallengeVerdict(bool Applies, ImmutableArray<MemberVerdict> Members)
{
    /// <summary>Computes the challenge results of the current epoch. Returns null if no round was held.</summary>
    public static ChallengeVerdict? Of(LedgerState state)
    {
        EpochChallenge challenge = state.Challenge.Value;
        if (ChallengeProgress.ScheduleOf(state) is null || (challenge.Rounds.IsEmpty && state.Certified.Value.Eligible == 0))
            return null;
        Committee committee = state.Epochs.Value.Current;
        int[] against = challenge.WeightsAgainst(committee);
        ImmutableArray<MemberVerdict> members = [.. committee.Members.Select(JudgeMember)];
        bool opened = challenge.Rounds.Any(static round => round.Opening is not null);
        return new ChallengeVerdict(opened && 2 * members.Sum(static member => member.Proven) >= committee.Weight, members);

        MemberVerdict JudgeMember(CommitteeMember member) => new(
            member,
            [.. member.Shards.Order().Select(Judge).OfType<UnprovenShard>()],
            RepairRules.IsDeclared(state, member.Node, state.Now));

        UnprovenShard? Judge(ShardIndex shard) => !challenge.Commitments.ContainsKey(shard)
            ? new UnprovenShard(shard, UnprovenReason.NotCommitted)
            : ChallengeStrength.IsRefuted(against[shard.Value], committee.Weight) ? new UnprovenShard(shard, UnprovenReason.Refuted) : null;
    }

    /// <summary>Returns the number of shards for which the committee member at this position is paid.</summary>
    public static int CountPaid(LedgerState state, ChallengeVerdict? verdict, int position)
    {
        CommitteeMember member = state.Epochs.Value.Current.Members[position];
        bool isFailing = verdict is not null && verdict.IsFailing(verdict.Members[position]);
        if (RepairRules.IsDeclared(state, member.Node, state.Now) || KeepingRules.IsUnpaid(state, member.Node, isFailing))
            return 0;
        return verdict is { Applies: true } ? verdict.Members[position].Proven : member.Weight;
    }

    /// <summary>Whether a member has failed the challenge and is not excused by a declared repair.</summary>
    public bool IsFailing(MemberVerdict member) =>
        Applies && !member.IsRepairing && ChallengeStrength.IsFailing(member.Proven, member.Member.Weight);
}
