using Walrus.Consensus.Algorithm;
using Walrus.Consensus.Committees;
using Walrus.Consensus.Messages;
using Walrus.Consensus.Seam;

namespace Walrus.Consensus.Heights;

/// <summary>
/// Decides which messages of one height are added to the log. Verifies the messages, and limits how much peers can make a node store.
/// </summary>
internal sealed class MessageIntake(
    ValidatorDependencies parts, HeightContext context, MessageLog log, MessageSigner signer, VoteCollector votes, List<Output> outputs)
{
    private ValidatorSet Validators => context.Validators;

    /// <summary>
    /// Validates a message and adds it to the log. Returns true if the message was accepted, which shows that a member has started this
    /// height.
    /// </summary>
    public bool Add(NodeId from, Message message, int currentRound, long clockMs) => message switch
    {
        Proposal proposal => AddProposal(from, proposal, clockMs),
        Vote vote => AddVote(from, vote, currentRound),
        QuorumCertificate certificate => AddCertificate(from, certificate),
        VoteSet set => AddVoteSet(from, set, currentRound),
        _ => throw new ArgumentException($"A {message.GetType().Name} does not belong in the message log.", nameof(message)),
    };

    /// <summary>
    /// Verifies the block and commit certificate of a decision from another node (lines 49 and 50 of the Tendermint paper). No proposal is
    /// needed, because the certificate proves that the block was proposed.
    /// </summary>
    public bool Verify(NodeId from, Decision decision)
    {
        if (!Certifies(decision.Commit, Step.Precommit, decision.Block))
            return Reject(from, "The decision has an invalid commit certificate.");
        return IsValid(decision.Block) || Reject(from, "The decided block does not match its certificate, or does not execute.");
    }

    public bool AddVote(NodeId from, Vote vote, int currentRound)
    {
        if (!signer.IsWellFormed(vote) || Validators.Members[vote.Voter].Id != from)
            return Reject(from, "The vote is malformed, or is not the sender's.");
        if (!log.Keeps(vote.Round))
            return false;
        if (vote.Round <= currentRound || log.Find(vote.Round)?[vote.Step].Votes[vote.Voter] is not null)
            votes.AddUnverified(vote);
        else if (votes.VerifyOrReject(vote))
            votes.AddVerified(vote);
        return true;
    }

    private bool AddProposal(NodeId from, Proposal proposal, long clockMs)
    {
        if (!log.Keeps(proposal.Round) || !IsWanted(proposal))
            return false;
        int proposer = context.Rotation.ProposerOf(proposal.Round);
        NodeId proposerId = Validators.Members[proposer].Id;
        if (!signer.Verify(proposal, proposer))
            return Reject(from, "The proposal is not signed by the round's proposer.");

        Candidate block = proposal.Block;
        bool justified = proposal.Prevotes is { } prevotes
            ? prevotes.Round < proposal.Round && Certifies(prevotes, Step.Prevote, block)
            : block.Envelope.Round == proposal.Round && block.Envelope.Proposer == proposerId;
        if (!justified)
            return Reject(from, "The proposal has a wrong envelope or an invalid prevote certificate.");
        if (!parts.Blocks.IsExecuted(block))
        {
            outputs.Add(new Output.ExecuteBlock(from, proposal, clockMs));
            return false;
        }

        // The signature does not cover the block's body, so a relaying node could have changed it. An invalid proposal is therefore added
        // to the log only if it came directly from the proposer.
        bool isValid = IsValid(block);
        List<LoggedProposal> proposals = log[proposal.Round].Proposals;
        if (!isValid)
            Reject(from, "The proposed block is invalid.");
        if (!isValid && (from != proposerId || proposals.Count > 0))
            return false;
        bool isTimely = isValid && context.IsTimely(block.TimestampMs, clockMs, parts.Timing.AllowanceMs(proposal.Round))
            && parts.Blocks.IsFair(block);
        proposals.Add(new LoggedProposal(proposal, isValid, isTimely));
        return true;
    }

    private bool IsWanted(Proposal proposal)
    {
        if (log.Find(proposal.Round) is not { FirstProposal: not null } round)
            return true;
        Digest id = proposal.Block.Id;
        return (round.Prevotes.Certificate?.Value == id || round.Precommits.Certificate?.Value == id) && round.FindValid(id) is null;
    }

    private bool AddCertificate(NodeId from, QuorumCertificate certificate)
    {
        if (log.IsTooOld(certificate.Round))
            return false;
        if (log.Find(certificate.Round)?[certificate.Step].Certificate is null)
        {
            if (!signer.Verify(certificate))
                return Reject(from, "The certificate is invalid.");
            log[certificate.Round][certificate.Step].Certificate = certificate;
        }

        RoundLog round = log[certificate.Round];
        if (round[certificate.Step].Certificate?.Value is { } id && round.FindValid(id) is null)
            outputs.Add(new Output.Send(from, new Request(context.Height, certificate.Round)));
        return true;
    }

    private bool AddVoteSet(NodeId from, VoteSet set, int currentRound)
    {
        if (set.Round < currentRound)
            return false;
        bool wellFormed = set.Votes.All(vote => vote.Round == set.Round && signer.IsWellFormed(vote))
            && Validators.WeightOf([.. set.Votes.Select(static vote => vote.Voter)]) > Validators.MaxFaulty;

        // Accept either all of the votes or none. Otherwise, a single genuine vote could make the node store a round far in the future.
        if (!wellFormed || !set.Votes.All(vote => votes.Has(vote) || signer.Verify(vote)))
            return Reject(from, "The vote set is invalid.");
        foreach (Vote vote in set.Votes)
        {
            if (!votes.Has(vote))
                votes.AddVerified(vote);
        }

        return true;
    }

    private bool Certifies(QuorumCertificate certificate, Step step, Candidate block) =>
        certificate.Step == step && certificate.Value == block.Id && signer.Verify(certificate);

    private bool IsValid(Candidate block) => block.TimestampMs >= context.PreviousTimestampMs && parts.Blocks.IsValid(block);

    private bool Reject(NodeId from, string reason)
    {
        outputs.Add(new Output.Rejected(from, reason));
        return false;
    }
}
