using System.Collections.Immutable;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Parameters;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Events;
using Walrus.Ledger.Execution;
using Walrus.Ledger.Networks;
using Walrus.Ledger.State;

namespace Walrus.Ledger.Challenges;

/// <summary>The commands of a storage challenge (proof of storage 2).</summary>
internal static class ChallengeRules
{
    private const int LastRound = ChallengeSchedule.MostRounds - 1;

    /// <summary>
    /// Makes the currently certified blobs eligible for this epoch's challenge. Called after the next committee has been selected, with the
    /// position of the selection event.
    /// </summary>
    public static void TakeEligible(LedgerState state, ulong position)
    {
        if (state.Parameter(GovernedParameter.ChallengeRounds) == 0 && state.Challenge.Value.IsNone)
            return;
        state.Challenge.Value = state.Challenge.Value.Selected(position);
        state.Certified.Value = state.Certified.Value.Selected();
    }

    public static void Reveal(TransactionContext context, RevealNonce command)
    {
        CommitteeMember member = RequireMember(context, command.Node);
        ChallengeRound round = RequireRunning(context, command.Epoch, command.Round);
        LedgerException.Require(!round.Nonces.ContainsKey(member.Node), Reason.EWrongChallengeStep);
        ProtocolMessage message = new(context.Now, new ChallengeNonceMessage(context.Network.Bytes, command.Round));
        LedgerException.Require(context.IsSignedBy(member.Node, message, command.Signature.Span), Reason.EInvalidNonce);
        Save(context, Of(context).With(round with { Nonces = round.Nonces.Add(member.Node, command.Signature) }));
        context.Emit(new ChallengeNonceRevealed(context.Now, command.Round, member.Node));
    }

    public static void Open(TransactionContext context, OpenChallenge command)
    {
        LedgerState state = context.State;
        ChallengeRound round = RequireRunning(context, command.Epoch, command.Round);
        LedgerException.Require(round.Opening is null, Reason.EWrongChallengeStep);
        // The opening must be the only command. Otherwise, a later command could abort and make the ledger repeat the costly sampling.
        LedgerException.Require(context.CommandCount == 1 || !state.IsActive(Feature.SizedChallenges), Reason.EWrongChallengeStep);
        Committee committee = state.Epochs.Value.Current;
        int revealed = round.Nonces.Keys.Sum(node => committee.Find(node)!.Weight);
        LedgerException.Require(ShardWeights.IsQuorum(revealed, context.Rules.Shards), Reason.ENotEnoughStake);
        ChallengeSchedule schedule = ChallengeProgress.ScheduleOf(state)!;
        ChainElement? element = RequireElement(context, command, schedule);
        ulong eligible = (ulong)state.Certified.Value.Eligible;
        ChallengeSeed seed = ChallengeSeed.OfRound(command.Preimage, round.Nonces.Values);
        (int windows, ulong allowedMs) = new ChallengeSample(state, seed, eligible, Of(context).IsEligible).Plan(schedule, command.Round);
        ulong commitByMs = ChallengeSchedule.Later(context.TimestampMs, allowedMs);
        ChallengeOpening opening = new(context.Now, context.TimestampMs, seed, eligible, windows, commitByMs);
        Save(
            context,
            Of(context)
                .Opened(round with { Opening = opening }, element, committee.Members.Select(member => state.Nodes.Find(member.Node)!)));
        context.Emit(new ChallengeOpened(context.Now, command.Round, opening.Seed, eligible, (uint)windows, opening.CommitByMs));
    }

    public static void Commit(TransactionContext context, CommitAnswers command)
    {
        CommitteeMember member = RequireMember(context, command.Node);
        ChallengeRound round = FindJustEnded(context, command) ?? RequireRunning(context, command.Epoch, command.Round);
        LedgerException.Require(round.Opening is { Windows: > 0 }, Reason.EWrongChallengeStep);
        LedgerException.Require(!Of(context).Answered.ContainsKey(member.Node), Reason.EWrongChallengeStep);
        ImmutableArray<ShardIndex> shards = [.. command.Commitments.Select(static item => item.Shard)];
        HashSet<ShardIndex> own = [.. member.Shards];
        LedgerException.Require(AreAscending(shards) && shards.All(own.Contains), Reason.EWrongShards);
        Save(context, Of(context).Committed(member.Node, command.Round, command.Commitments));
        context.Emit(new ChallengeAnswersCommitted(context.Now, command.Round, member.Node, shards));
    }

    public static void Dispute(TransactionContext context, DisputeAnswers command)
    {
        CommitteeMember member = RequireMember(context, command.Node);
        bool isTime = command.Epoch == context.Now
            && ChallengeProgress.ScheduleOf(context.State) is { } schedule
            && context.TimestampMs < schedule.EndMs
            && ChallengeProgress.Running(context.State, context.TimestampMs) is null;
        LedgerException.Require(isTime, Reason.EWrongChallengeStep);
        EpochChallenge challenge = Of(context);
        ImmutableSortedSet<ShardIndex> before = challenge.Disputes.GetValueOrDefault(member.Node, []);
        HashSet<ShardIndex> own = [.. member.Shards];
        LedgerException.Require(
            AreAscending(command.Shards)
                && command.Shards.All(shard => challenge.Commitments.ContainsKey(shard) && !own.Contains(shard) && !before.Contains(shard)),
            Reason.EWrongShards);
        int[] against = challenge.WeightsAgainst(context.State.Epochs.Value.Current);
        Save(context, challenge.Disputed(member.Node, command.Shards));
        context.Emit(new ChallengeDisputed(
            context.Now, member.Node, command.Shards,
            [.. command.Shards.Where(shard => IsRefutedBy(member, against[shard.Value], context.Rules.Shards))]));
    }

    private static bool IsRefutedBy(CommitteeMember member, int others, int shards) =>
        !ChallengeStrength.IsRefuted(others, shards) && ChallengeStrength.IsRefuted(others + member.Weight, shards);

    private static CommitteeMember RequireMember(TransactionContext context, ObjectId id)
    {
        StorageNode node = context.State.Nodes.Find(id) ?? throw new LedgerException(Reason.EObjectNotFound);
        LedgerException.Require(node.Account == context.Sender, Reason.ENotOwner);
        return context.State.Epochs.Value.Current.Find(id) ?? throw new LedgerException(Reason.ENotInCommittee);
    }

    /// <summary>
    /// Returns the command's round if it was still running at the previous block, or null. Proposers could stall until a round is over, so
    /// under committee ordering the first block after the deadline still accepts answers.
    /// </summary>
    private static ChallengeRound? FindJustEnded(TransactionContext context, CommitAnswers command) =>
        context.State.OrdersByCommittee && command.Epoch == context.Now
        && ChallengeProgress.Running(context.State, context.PreviousTimestampMs) is { } round && round.Number == command.Round
            ? round
            : null;

    private static ChallengeRound RequireRunning(TransactionContext context, Epoch epoch, byte number)
    {
        ChallengeRound? running = epoch == context.Now ? ChallengeProgress.Running(context.State, context.TimestampMs) : null;
        return running?.Number == number ? running : throw new LedgerException(Reason.EWrongChallengeStep);
    }

    /// <summary>
    /// Verifies the preimage and returns it as a chain element. Returns null if the preimage is all zeros and the round may be opened
    /// without the hash chain.
    /// </summary>
    private static ChainElement? RequireElement(TransactionContext context, OpenChallenge command, ChallengeSchedule schedule)
    {
        Bytes32 end = context.State.ChallengeChainEnd;
        bool openToAll = end == default || (command.Round == LastRound && context.TimestampMs >= schedule.AnybodyMs);
        if (command.Preimage == default && openToAll)
            return null;
        LedgerException.Require(end != default, Reason.EInvalidPreimage);
        // Hash only as far as the most recently used element, rather than to the end of the chain.
        ChainElement known = Of(context).Chain ?? new ChainElement(0, end);
        ChainElement element = new(ChallengeChain.ElementOf(command.Epoch, command.Round), command.Preimage);
        LedgerException.Require(ChallengeChain.Hash(element.Value, element.Index - known.Index) == known.Value, Reason.EInvalidPreimage);
        return element;
    }

    private static bool AreAscending(ImmutableArray<ShardIndex> shards)
    {
        for (int i = 1; i < shards.Length; i++)
        {
            if (shards[i] <= shards[i - 1])
                return false;
        }

        return true;
    }

    private static EpochChallenge Of(TransactionContext context) => context.State.Challenge.Value;

    private static void Save(TransactionContext context, EpochChallenge challenge) => context.State.Challenge.Value = challenge;
}
