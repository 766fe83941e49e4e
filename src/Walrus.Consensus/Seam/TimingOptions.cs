using Walrus.Consensus.Messages;

namespace Walrus.Consensus.Seam;

/// <summary>The timeouts of one node. Different nodes may use different values.</summary>
internal sealed record TimingOptions
{
    /// <summary>How long to wait for a proposal in round 0. This includes the time to forward a transaction and build the block.</summary>
    public long ProposeMs { get; init; } = 1500;

    /// <summary>How long to wait for more votes in round 0 after a quorum has voted.</summary>
    public long VoteMs { get; init; } = 500;

    /// <summary>The amount by which the timeouts, and the allowed delay of a new block, increase with each round.</summary>
    public long GrowthMs { get; init; } = 500;

    /// <summary>How long to wait for the proposer's certificate before sending a vote to every member.</summary>
    public long FallbackMs { get; init; } = 500;

    /// <summary>How long a node may make no progress before it resends its state and requests decisions.</summary>
    public long ResendMs { get; init; } = 1000;

    /// <summary>
    /// The safety margin after a signing record is lost (consensus 7). It must be at least four times the largest permitted clock skew.
    /// </summary>
    public long LostRecordToleranceMs { get; init; } = 60_000;

    public long TimeoutMs(Step step, int round) => (step == Step.Propose ? ProposeMs : VoteMs) + (round * GrowthMs);

    /// <summary>Returns the maximum time between a new block's timestamp and its arrival.</summary>
    public long AllowanceMs(int round) => TimeoutMs(Step.Propose, round);
}
