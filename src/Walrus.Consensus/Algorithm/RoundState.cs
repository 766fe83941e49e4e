using Walrus.Consensus.Messages;

namespace Walrus.Consensus.Algorithm;

/// <summary>
/// The current round, step, locked block and valid block (lines 3 to 9 of the Tendermint paper's algorithm). A null locked or valid block
/// stands for the paper's value nil with round -1.
/// </summary>
internal readonly record struct RoundState(int Round, Step Step, CertifiedProposal? Locked, CertifiedProposal? Valid);

/// <summary>A valid proposal, and a quorum's votes for it in the same round.</summary>
internal sealed record CertifiedProposal(Proposal Proposal, QuorumCertificate Certificate)
{
    public int Round => Proposal.Round;

    public Candidate Block => Proposal.Block;
}

/// <summary>An action that <see cref="Tendermint"/> requires its caller to perform.</summary>
internal closed record Effect
{
    /// <summary>Reports that a new round has started. This effect is not raised for round 0.</summary>
    public sealed record RoundStarted(int Round) : Effect;

    /// <summary>
    /// Tells the caller to propose the block in <paramref name="Valid"/> again, or to propose a new block if that is null.
    /// </summary>
    public sealed record Propose(int Round, CertifiedProposal? Valid) : Effect;

    /// <summary>Tells the caller to sign and send a vote.</summary>
    public sealed record Cast(Step Step, int Round, Digest? Value) : Effect;

    public sealed record StartTimer(Step Step, int Round) : Effect;

    public sealed record Decide(Decision Decision) : Effect;
}
