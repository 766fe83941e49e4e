namespace Walrus.Consensus;

/// <summary>The parts of a node that stay the same at every height.</summary>
internal sealed record ValidatorParts(
    NodeId Self, Digest Network, ISignatureScheme Signatures, IBlockValidator Blocks, TimingOptions Timing);

/// <summary>An aggregatable signature scheme with the node's secret key. No method throws on malformed bytes.</summary>
internal interface ISignatureScheme
{
    byte[] Sign(ReadOnlySpan<byte> message);

    /// <summary>Whether the members at these positions all signed the message. The positions exist and ascend.</summary>
    bool Verify(ValidatorSet validators, ReadOnlySpan<int> signers, ReadOnlySpan<byte> message, byte[] signature);

    /// <summary>Adds signatures up without verifying them. Returns null if one is malformed.</summary>
    byte[]? Aggregate(IReadOnlyList<byte[]> signatures);
}

/// <summary>The paper's valid(v).</summary>
internal interface IBlockValidator
{
    /// <summary>
    /// Executes the body on a copy of the state after the last decided block. It is valid if that gives the envelope's header hash
    /// and the candidate's date. The answer must be the same at every node, so it must not depend on a clock.
    /// </summary>
    bool IsValid(Candidate block);

    /// <summary>Whether <see cref="IsValid"/> would answer at once. If not, a proposal gives <see cref="Output.ExecuteBlock"/>.</summary>
    bool IsExecuted(Candidate block) => true;

    /// <summary>
    /// Whether this node should prevote for a valid block that is proposed for the first time. Like the check of its date, the answer may
    /// differ between nodes, but it must be yes in all late rounds.
    /// </summary>
    bool IsFair(Candidate block) => true;
}

/// <summary>The facts about a height that follow from the blocks before it.</summary>
/// <param name="Height">The height to decide.</param>
/// <param name="Rotation">The committee and its proposers.</param>
/// <param name="PreviousTimestampMs">The date of the last decided block.</param>
/// <param name="ClockOffsetMs">Ledger time minus wall time. It never decreases.</param>
/// <param name="SkewMs">The ledger's <c>ChallengeSkewMillis</c>: the largest error of a correct clock.</param>
internal sealed record HeightContext(ulong Height, ProposerRotation Rotation, long PreviousTimestampMs, long ClockOffsetMs, long SkewMs)
{
    public ValidatorSet Validators => Rotation.Validators;

    /// <summary>The date for a new block. Ledger time never runs back.</summary>
    public long TimestampAt(long clockMs) => Math.Max(PreviousTimestampMs, clockMs + ClockOffsetMs);

    /// <summary>Whether a new block's date fits this node's clock (consensus 6).</summary>
    public bool IsTimely(long timestampMs, long clockMs, long allowanceMs)
    {
        // The last block may be further ahead of this clock than a new one may be. An honest proposer then has to repeat its date.
        long now = clockMs + ClockOffsetMs;
        return timestampMs <= Math.Max(PreviousTimestampMs, now + (2 * SkewMs)) && timestampMs >= now - (2 * SkewMs) - allowanceMs;
    }
}
