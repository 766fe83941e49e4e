using System.Buffers.Binary;
using Walrus.Consensus.Committees;
using Walrus.Consensus.Seam;

namespace Walrus.Consensus.Messages;

/// <summary>Signs and verifies the messages of one height, and defines the bytes that are signed (consensus 3).</summary>
internal sealed class MessageSigner(ISignatureScheme scheme, Digest network, ValidatorSet validators, ulong height)
{
    // A node's key also signs messages that are unrelated to consensus. Every signed message begins with a type, a version and an
    // application id. Type 10 is reserved for consensus.
    private const byte IntentType = 10, IntentVersion = 0, ApplicationId = 3;
    private const int MaxLength = 89;

    public Proposal SignProposal(int round, Candidate block, QuorumCertificate? prevotes)
    {
        ReadOnlySpan<byte> bytes = Write(stackalloc byte[MaxLength], round, Step.Propose, block.Id, prevotes?.Round ?? -1);
        return new Proposal(height, round, block, prevotes, scheme.Sign(bytes));
    }

    public Vote SignVote(int round, Step step, Digest? value, int voter) =>
        new(height, round, step, value, voter, scheme.Sign(Write(stackalloc byte[MaxLength], round, step, value)));

    /// <summary>Aggregates matching votes, which must be sorted by voter. Returns null if one of their signatures is malformed.</summary>
    public QuorumCertificate? Combine(List<Vote> votes)
    {
        if (scheme.Aggregate(votes.ConvertAll(static vote => vote.Signature)) is not { } signature)
            return null;
        Vote first = votes[0];
        return new QuorumCertificate(height, first.Round, first.Step, first.Value, [.. votes.Select(static vote => vote.Voter)], signature);
    }

    public bool Verify(Proposal proposal, int proposer)
    {
        ReadOnlySpan<byte> bytes = Write(stackalloc byte[MaxLength], proposal.Round, Step.Propose, proposal.Block.Id, proposal.ValidRound);
        return scheme.Verify(validators, [proposer], bytes, proposal.Signature);
    }

    public bool Verify(Vote vote) =>
        IsWellFormed(vote)
        && scheme.Verify(validators, [vote.Voter], Write(stackalloc byte[MaxLength], vote.Round, vote.Step, vote.Value), vote.Signature);

    public bool Verify(QuorumCertificate certificate)
    {
        ReadOnlySpan<int> signers = certificate.Signers.AsSpan();
        if (!IsVotingStep(certificate, certificate.Step) || validators.WeightOf(signers) < validators.Quorum)
            return false;
        ReadOnlySpan<byte> bytes = Write(stackalloc byte[MaxLength], certificate.Round, certificate.Step, certificate.Value);
        return scheme.Verify(validators, signers, bytes, certificate.Signature);
    }

    /// <summary>Returns whether a vote has a valid height, round, step and voter. The signature is not checked.</summary>
    public bool IsWellFormed(Vote vote) => IsVotingStep(vote, vote.Step) && vote.Voter >= 0 && vote.Voter < validators.Count;

    private bool IsVotingStep(Message message, Step step) =>
        message.Height == height && message.Round >= 0 && step is Step.Prevote or Step.Precommit;

    private ReadOnlySpan<byte> Write(Span<byte> bytes, int round, Step step, Digest? value, int validRound = -1)
    {
        (bytes[0], bytes[1], bytes[2]) = (IntentType, IntentVersion, ApplicationId);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes[3..], validators.Epoch);
        network.Write(bytes[7..]);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes[39..], height);
        BinaryPrimitives.WriteInt32LittleEndian(bytes[47..], round);
        bytes[51] = (byte)step;
        bytes[52] = value is null ? (byte)0 : (byte)1;
        if (value is not { } envelope)
            return bytes[..53];
        envelope.Write(bytes[53..]);
        if (step != Step.Propose)
            return bytes[..85];
        BinaryPrimitives.WriteInt32LittleEndian(bytes[85..], validRound);
        return bytes;
    }
}
