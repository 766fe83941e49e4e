using System.Collections.Concurrent;
using Walrus.Client.Json;
using Walrus.Ledger;
using Walrus.Ledger.Challenges;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Events;
using Walrus.Runtime.Challenges;

namespace Walrus.Runtime.Operations.Health;

/// <summary>
/// Knows which members have failed to prove their shards. A failure stands until the node passes a later challenge, or leaves the
/// committee. The ledger forgets it sooner, so this class also looks at the last challenge that counted. <c>/health</c>, the metrics, the
/// status and the dashboard all ask here. Methods that take the ledger must be called under the replica's lock.
/// </summary>
internal sealed class ProofBook
{
    private Judgement? _judgement;
    private (EpochChallenge Challenge, uint Epoch, Judgement? Judgement)? _source;
    private Dictionary<string, FailedProofBody> _failures = [];

    /// <summary>For each node of this process that was repaired after a failed proof, that proof.</summary>
    public ConcurrentDictionary<string, FailedProofBody> Repairs { get; } = new();

    /// <summary>The last challenge that counted, or null if none is known.</summary>
    public LastChallengeBody? Last => _judgement?.Report?.Summarize();

    /// <summary>Takes note of the epochs that have ended before <paramref name="current"/>.</summary>
    /// <param name="held">The newest of them whose challenge counted, or null if there is none since the last call.</param>
    public void Follow(uint current, EpochReportBody? held) => _judgement = new Judgement(current, held ?? _judgement?.Report);

    /// <summary>Returns a member's failed proof, or null if it has none.</summary>
    public FailedProofBody? Find(LedgerMachine machine, string node)
    {
        Refresh(machine);
        // Without blobs or without challenges, the node could never pass a later one.
        if (_failures.GetValueOrDefault(node) is not { } failure
            || machine.CertifiedCount == 0 || machine.ChallengeSettings.ExplainAbsence() is not null)
            return null;

        // An epoch has several rounds, so its result can still get worse after a repair.
        bool isRepaired = Repairs.GetValueOrDefault(node) is { } repaired
            && repaired.Epoch == failure.Epoch && repaired.Unproven >= failure.Unproven && repaired.Refuted >= failure.Refuted;
        return failure with { IsRepaired = isRepaired };
    }

    /// <summary>Lists the members that have a failed proof.</summary>
    public List<(string Node, FailedProofBody Proof)> List(LedgerMachine machine)
    {
        Refresh(machine);
        return [.. from node in _failures.Keys let proof = Find(machine, node) where proof is not null select (node, proof)];
    }

    /// <summary>Takes note that a node has rebuilt its data after this failure, if it has one.</summary>
    public void NoteRebuild(string node, FailedProofBody? failure)
    {
        if (failure is not null)
            Repairs[node] = failure with { IsRepaired = true };
    }

    /// <summary>Takes note of a successful rehearsal. Nobody checks its answers, so it cannot clear a node that was refuted.</summary>
    public void NoteRehearsal(string node, FailedProofBody? failure)
    {
        if (failure is { Refuted: 0 })
            Repairs[node] = failure with { IsRepaired = true };
    }

    private static FailedProofBody? FindPast(LedgerMachine machine, CommitteeMember member, EpochReportBody? last)
    {
        uint previous = machine.Epoch.Value - 1;
        if (last?.Epoch != previous && machine.Challenge.Failing.Contains(member.Node))
            return new FailedProofBody(previous, member.Weight, member.Weight, Refuted: 0);
        return last?.Nodes.FirstOrDefault(node => node.Id == member.Node) is { Unproven: > 0 } result
            ? new FailedProofBody(
                last.Epoch, result.Proven + result.Unproven, result.Unproven, result.Refuted, HasAnswered: result.HasAnswered)
            : null;
    }

    private static FailedProofBody? Judge(LedgerMachine machine, MemberVerdict? now, FailedProofBody? past)
    {
        if (now is { Unproven.IsEmpty: false })
        {
            int refuted = now.Unproven.Count(static shard => shard.Reason == UnprovenReason.Refuted);
            bool hasAnswered = machine.Challenge.Answered.ContainsKey(now.Member.Node);
            return new FailedProofBody(machine.Epoch.Value, now.Member.Weight, now.Unproven.Length, refuted, HasAnswered: hasAnswered);
        }

        // Answers can be disputed until the epoch ends, so a node that was refuted has not passed before then.
        return now is not null && past is { Refuted: 0 } ? null : past;
    }

    private void Refresh(LedgerMachine machine)
    {
        (uint epoch, Judgement? judgement) = (machine.Epoch.Value, _judgement);
        bool isRunning = machine.RunningRound is not null;

        // Keep the last answer during a round, and until the result of the epoch that has just ended is known.
        bool isUndecided = (isRunning && _source?.Epoch == epoch && _source?.Judgement == judgement) || judgement?.Current < epoch;
        if (_source is { } source && (isUndecided || source == (machine.Challenge, epoch, judgement)))
            return;
        ChallengeVerdict? verdict = !isRunning && MissedChallenges.IsHeld(machine) ? ChallengeVerdict.Of(machine.State) : null;
        Dictionary<string, FailedProofBody> failures = [];
        foreach ((int index, CommitteeMember member) in machine.CurrentCommittee.Members.Index())
        {
            if (Judge(machine, verdict?.Members[index], FindPast(machine, member, judgement?.Report)) is not { } failure)
                continue;
            // On a busy ledger, the report of a past epoch no longer knows who has answered.
            string name = machine.FindNode(member.Node)!.Name;
            bool? hasAnswered = _failures.GetValueOrDefault(name) is { } seen && seen.Epoch == failure.Epoch ? seen.HasAnswered : null;
            failures[name] = failure with { HasAnswered = failure.HasAnswered ?? hasAnswered };
        }

        // A round can end without a change to the challenge's record, so an answer from within a round has no such record.
        (_failures, _source) = (failures, (isRunning ? EpochChallenge.None : machine.Challenge, epoch, judgement));
    }

    private sealed record Judgement(uint Current, EpochReportBody? Report);
}
