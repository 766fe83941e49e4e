using Walrus.Consensus.Committees;
using Walrus.Consensus.Messages;

namespace Walrus.Consensus.Seam;

/// <summary>The dependencies of a validator, which are the same at every height.</summary>
internal sealed record ValidatorDependencies(
    NodeId Self, Digest Network, ISignatureScheme Signatures, IBlockValidator Blocks, TimingOptions Timing);

/// <summary>An aggregate signature scheme that holds the node's secret key. Its methods do not throw on malformed input.</summary>
internal interface ISignatureScheme
{
    byte[] Sign(ReadOnlySpan<byte> message);

    /// <summary>
    /// Returns whether all members at these positions signed the message. The positions must be valid and in ascending order.
    /// </summary>
    bool Verify(ValidatorSet validators, ReadOnlySpan<int> signers, ReadOnlySpan<byte> message, byte[] signature);

    /// <summary>Aggregates signatures without verifying them. Returns null if any signature is malformed.</summary>
    byte[]? Aggregate(IReadOnlyList<byte[]> signatures);
}

/// <summary>Validates blocks. This corresponds to valid(v) in the Tendermint paper.</summary>
internal interface IBlockValidator
{
    /// <summary>
    /// Executes the body on a copy of the state after the last decided block. The block is valid if execution produces the envelope's
    /// header hash and the candidate's timestamp. The result must be the same on every node, so it must not depend on a clock.
    /// </summary>
    bool IsValid(Candidate block);

    /// <summary>
    /// Returns whether the block has already been executed, so that <see cref="IsValid"/> would return immediately. If not, the validator
    /// asks the host to execute the block with an <see cref="Output.ExecuteBlock"/>.
    /// </summary>
    bool IsExecuted(Candidate block) => true;

    /// <summary>
    /// Returns whether this node should prevote for a valid block that is proposed for the first time. As with the timestamp check, the
    /// result may differ between nodes, but it must be true in all sufficiently late rounds.
    /// </summary>
    bool IsFair(Candidate block) => true;
}

/// <summary>The information about a height that is derived from the preceding blocks.</summary>
/// <param name="Height">The height to decide.</param>
/// <param name="Rotation">The committee and its proposers.</param>
/// <param name="PreviousTimestampMs">The timestamp of the last decided block.</param>
/// <param name="ClockOffsetMs">Ledger time minus wall time. It never decreases.</param>
/// <param name="SkewMs">The ledger's <c>ChallengeSkewMillis</c>: the largest error of a correct clock.</param>
internal sealed record HeightContext(ulong Height, ProposerRotation Rotation, long PreviousTimestampMs, long ClockOffsetMs, long SkewMs)
{
    public ValidatorSet Validators => Rotation.Validators;

    /// <summary>Returns the timestamp for a new block. Ledger time never goes backwards.</summary>
    public long TimestampAt(long clockMs) => Math.Max(PreviousTimestampMs, clockMs + ClockOffsetMs);

    /// <summary>Returns whether a new block's timestamp is close enough to this node's clock (consensus 6).</summary>
    public bool IsTimely(long timestampMs, long clockMs, long allowanceMs)
    {
        // The previous block's timestamp is accepted even if it is too far ahead of this node's clock. Ledger time never goes backwards, so
        // an honest proposer may have to reuse that timestamp.
        long now = clockMs + ClockOffsetMs;
        return timestampMs <= Math.Max(PreviousTimestampMs, now + (2 * SkewMs)) && timestampMs >= now - (2 * SkewMs) - allowanceMs;
    }
}
