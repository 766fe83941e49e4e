using Walrus.Consensus.Algorithm;
using Walrus.Consensus.Committees;
using Walrus.Consensus.Messages;
using Walrus.Consensus.Seam;

namespace Walrus.Consensus.Heights;

/// <summary>
/// Builds certificates and double-vote evidence from the votes of one height. Votes are verified only when necessary, and a quorum of
/// matching votes needs only one check of the aggregate signature.
/// </summary>
internal sealed class VoteCollector(MessageLog log, ValidatorSet validators, MessageSigner signer, List<Output> outputs)
{
    private readonly bool[] _reported = new bool[validators.Count];

    /// <summary>The locally created certificates that the caller has not dequeued yet.</summary>
    public Queue<QuorumCertificate> Certificates { get; } = new();

    /// <summary>
    /// Adds a vote without checking its signature yet. The vote must come directly from its voter, so that an invalid signature can
    /// displace only that member's own vote.
    /// </summary>
    public void AddUnverified(Vote vote)
    {
        Tally tally = log[vote.Round][vote.Step];
        if ((tally.Votes[vote.Voter] ?? tally.Unverified[vote.Voter]) is not { } first)
        {
            tally.Unverified[vote.Voter] = vote;
            Certify(tally, vote.Value);
        }
        else if (first.Value != vote.Value && !_reported[vote.Voter] && VerifyOrReject(vote))
        {
            AddVerified(vote);
        }
    }

    public void AddVerified(Vote vote)
    {
        Tally tally = log[vote.Round][vote.Step];
        if (tally.Unverified[vote.Voter] is { } waiting && waiting.Value != vote.Value && VerifyOrReject(waiting))
            tally.Add(waiting);
        tally.Unverified[vote.Voter] = null;
        tally.Add(vote);
        if (tally.Votes[vote.Voter] is { } first && first.Value != vote.Value)
            Report(first, vote);
        Certify(tally, vote.Value);
    }

    /// <summary>Returns whether the log already contains an equivalent verified vote.</summary>
    public bool Has(Vote vote) => log.Find(vote.Round)?[vote.Step].Votes[vote.Voter] is { } known && known.Value == vote.Value;

    /// <summary>Verifies a vote that was received directly from its voter.</summary>
    public bool VerifyOrReject(Vote vote)
    {
        if (signer.Verify(vote))
            return true;
        outputs.Add(new Output.Rejected(validators.Members[vote.Voter].Id, "The vote has an invalid signature."));
        return false;
    }

    /// <summary>Returns the weight of the votes received for this step, both in total and for the given value.</summary>
    private (int Total, int ForValue) Weigh(Tally tally, Digest? value)
    {
        int total = 0, forValue = 0;
        for (int voter = 0; voter < validators.Count; voter++)
        {
            if ((tally.Votes[voter] ?? tally.Unverified[voter]) is not { } vote)
                continue;
            total += validators.Members[voter].Weight;
            forValue += vote.Value == value ? validators.Members[voter].Weight : 0;
        }

        return (total, forValue);
    }

    private void Certify(Tally tally, Digest? value)
    {
        if (tally.Certificate is not null)
            return;
        (int total, int forValue) = Weigh(tally, value);
        if (total < validators.Quorum || (forValue >= validators.Quorum && TryAggregate(tally, value)))
            return;

        // The votes differ or one of them is forged, so each vote must be verified individually before it counts.
        for (int voter = 0; voter < validators.Count; voter++)
        {
            if (tally.Unverified[voter] is { } vote && VerifyOrReject(vote))
                tally.Add(vote);
            tally.Unverified[voter] = null;
        }

        if (Weigh(tally, value).ForValue >= validators.Quorum)
            TryAggregate(tally, value);
    }

    private bool TryAggregate(Tally tally, Digest? value)
    {
        List<Vote> votes = new(validators.Count);
        bool verified = true;
        for (int voter = 0; voter < validators.Count; voter++)
        {
            if ((tally.Votes[voter] ?? tally.Unverified[voter]) is not { } vote || vote.Value != value)
                continue;
            votes.Add(vote);
            verified &= tally.Votes[voter] is not null;
        }

        if (signer.Combine(votes) is not { } certificate || !(verified || signer.Verify(certificate)))
            return false;
        tally.Certificate = certificate;
        Certificates.Enqueue(certificate);
        return true;
    }

    /// <summary>
    /// Reports a double vote, at most once per member and height. One report is sufficient proof, and the limit stops a faulty member from
    /// making the host store many reports.
    /// </summary>
    private void Report(Vote first, Vote second)
    {
        if (!_reported[first.Voter])
            outputs.Add(new Output.DoubleVote(validators.Members[first.Voter].Id, first, second));
        _reported[first.Voter] = true;
    }
}
