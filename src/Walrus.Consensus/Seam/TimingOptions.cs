namespace Walrus.Consensus;

/// <summary>The waits of one node. Nodes need not agree on them.</summary>
internal sealed record TimingOptions
{
    /// <summary>The wait for a proposal in round 0. It covers forwarding a transaction and building the block.</summary>
    public long ProposeMs { get; init; } = 1500;

    /// <summary>The wait for more votes after a quorum, in round 0.</summary>
    public long VoteMs { get; init; } = 500;

    /// <summary>Each round adds this to the timeouts, and to the time that a new block may be late.</summary>
    public long GrowthMs { get; init; } = 500;

    /// <summary>The wait for the proposer's certificate, before a vote goes to every member.</summary>
    public long FallbackMs { get; init; } = 500;

    /// <summary>A node that made no progress for this long sends its state again, and asks for decisions.</summary>
    public long ResendMs { get; init; } = 1000;

    /// <summary>The margin for a lost signing record (consensus 7). It must be at least four times the largest permitted skew.</summary>
    public long LostRecordToleranceMs { get; init; } = 60_000;

    public long TimeoutMs(Step step, int round) => (step == Step.Propose ? ProposeMs : VoteMs) + (round * GrowthMs);

    /// <summary>The time that a new block may take from its date to its arrival.</summary>
    public long AllowanceMs(int round) => TimeoutMs(Step.Propose, round);
}
