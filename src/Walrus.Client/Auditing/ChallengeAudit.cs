using Walrus.Core.Challenges;
using Walrus.Core.Identifiers;

namespace Walrus.Client.Auditing;

/// <summary>
/// Recomputes an epoch's challenge from its transcript, and explains why each shard was or was not paid. It does no I/O, and assumes only
/// that the transcript has the network's real committee and hash chain.
/// </summary>
internal sealed class ChallengeAudit
{
    private readonly ChallengeTranscript _transcript;
    private readonly TranscriptCommittee _committee;
    private readonly Dictionary<byte, RoundAudit> _rounds = [];
    private readonly Dictionary<ShardIndex, (byte Round, TranscriptCommitment Commitment)> _committed = [];

    private ChallengeAudit(ChallengeTranscript transcript)
    {
        _transcript = transcript;
        _committee = new TranscriptCommittee(transcript.Committee);
        foreach (TranscriptCommand command in transcript.Transactions)
        {
            if (command is OpenedRound opening && !_rounds.TryAdd(opening.Round, new RoundAudit(transcript, _committee, opening)))
                throw new ChallengeAuditException($"Round {opening.Round} was opened twice.");
            if (command is CommittedAnswers answers)
                Take(answers);
        }
    }

    /// <summary>Recomputes and verifies all results in the transcript.</summary>
    /// <exception cref="ChallengeAuditException">The transcript is inconsistent.</exception>
    public static ChallengeAuditReport Verify(ChallengeTranscript transcript)
    {
        ArgumentNullException.ThrowIfNull(transcript);
        return new ChallengeAudit(transcript).ToReport();
    }

    private void Take(CommittedAnswers answers)
    {
        if (!_rounds.ContainsKey(answers.Round))
            throw new ChallengeAuditException($"Node {answers.Node} committed to answers in round {answers.Round}, which was not open.");
        foreach (TranscriptCommitment commitment in answers.Commitments)
        {
            if (!_committee.Holds(answers.Node, commitment.Shard) || !_committed.TryAdd(commitment.Shard, (answers.Round, commitment)))
                throw new ChallengeAuditException(
                    $"Node {answers.Node} committed to answers of shard {commitment.Shard} twice, or does not hold it.");
        }
    }

    private ChallengeAuditReport ToReport()
    {
        ShardIndex[] unproven =
            [.. _committee.Holders.Select(static holder => holder.Key).Where(shard => OutcomeOf(shard) != ShardOutcome.Proven)];
        int shards = _committee.Parameters.Shards;
        bool applied = _rounds.Count > 0 && 2 * (shards - unproven.Length) >= shards;
        if (_transcript.Events.OfType<TranscriptSettlement>().FirstOrDefault() is { } settlement
            && (settlement.Applied != applied || !settlement.Unproven.Order().SequenceEqual(unproven)))
            throw new ChallengeAuditException("The ledger's settlement does not match the challenge's commitments and disputes.");
        return new ChallengeAuditReport(
            _transcript.NetworkId, new Epoch(_transcript.Epoch), _rounds.Count, applied,
            [.. _committee.Holders.Select(holder => Find(holder.Key, holder.Value, applied))]);
    }

    private ShardFinding Find(ShardIndex shard, ObjectId node, bool applied)
    {
        ShardOutcome outcome = OutcomeOf(shard);
        bool isPaid = outcome == ShardOutcome.Proven || !applied;
        string reason = outcome == ShardOutcome.NotCommitted ? "committed to no answers" : Explain(shard);
        if (isPaid && outcome != ShardOutcome.Proven)
            reason += _rounds.Count == 0
                ? "; no round was opened"
                : "; fewer than half of all shards are proven, so no node loses anything";
        return new ShardFinding(shard, node, outcome, isPaid, reason);
    }

    private string Explain(ShardIndex shard)
    {
        (byte round, TranscriptCommitment commitment) = _committed[shard];
        bool isShown = _rounds[round].IsShown(commitment);
        string reason = $"committed in round {round}{(isShown ? "" : ", and showed no answers")}";
        int weight = DisputingWeight(shard);
        if (weight == 0)
            return reason;
        reason += $"; disputed by nodes with {weight} shards, where up to {_committee.Parameters.MaxFaulty} may be wrong";
        if (_rounds[round].FindCompactFault(shard) is { } fault)
            reason += $"; {fault}";
        PairVerdict[] verdicts = [.. _rounds[round].Judge(shard)];
        int right = verdicts.Count(static verdict => verdict == PairVerdict.Dispute);
        return verdicts.Length == 0 ? reason : $"{reason}; {right} of {verdicts.Length} disputes shown are right";
    }

    private ShardOutcome OutcomeOf(ShardIndex shard)
    {
        if (!_committed.ContainsKey(shard))
            return ShardOutcome.NotCommitted;
        return DisputingWeight(shard) > _committee.Parameters.MaxFaulty ? ShardOutcome.Refuted : ShardOutcome.Proven;
    }

    private int DisputingWeight(ShardIndex shard) =>
        _committee.WeightOf(_transcript.Transactions.OfType<DisputedAnswers>()
            .Where(dispute => dispute.Shards.Contains(shard)).Select(static dispute => dispute.Node));
}
