namespace Walrus.Consensus;

/// <summary>The variables in lines 3 to 9 of the paper's algorithm. A null lock or valid value represents nil and round -1.</summary>
internal readonly record struct RoundState(int Round, Step Step, CertifiedProposal? Locked, CertifiedProposal? Valid);

/// <summary>A valid proposal, and a quorum's votes for it in the same round.</summary>
internal sealed record CertifiedProposal(Proposal Proposal, QuorumCertificate Certificate)
{
    public int Round => Proposal.Round;

    public Candidate Block => Proposal.Block;
}

/// <summary>An action that <see cref="Tendermint"/> requires its caller to perform.</summary>
internal abstract record Effect
{
    /// <summary>A round after the first has started.</summary>
    public sealed record RoundStarted(int Round) : Effect;

    /// <summary>Propose the valid value, or a new block if there is none.</summary>
    public sealed record Propose(int Round, CertifiedProposal? Valid) : Effect;

    /// <summary>Sign and send a vote.</summary>
    public sealed record Cast(Step Step, int Round, Digest? Value) : Effect;

    public sealed record StartTimer(Step Step, int Round) : Effect;

    public sealed record Decide(Decision Decision) : Effect;
}
