namespace Walrus.Consensus;

/// <summary>The state that a node must not forget after it has signed (consensus 7). Backups must omit it.</summary>
/// <param name="Height">The node signs nothing below this height.</param>
/// <param name="State">The round and step, the lock and the valid value, with their blocks.</param>
/// <param name="Proposal">The node's proposal in this round.</param>
/// <param name="Prevote">The node's prevote in this round.</param>
/// <param name="Precommit">The node's precommit in this round.</param>
/// <param name="RoundProof">The certificate or vote set that let the node enter this round. Others may need it to follow.</param>
internal sealed record SigningRecord(
    ulong Height,
    RoundState State = default,
    Proposal? Proposal = null,
    Vote? Prevote = null,
    Vote? Precommit = null,
    Message? RoundProof = null)
{
    /// <summary>The record of a key that has never voted.</summary>
    public static SigningRecord New { get; } = new(0);

    public Vote? LastVote => Precommit ?? Prevote;
}

/// <summary>A node's view of its current height, for health checks and dashboards.</summary>
/// <param name="Height">The height to decide.</param>
/// <param name="Round">The current round, which is also the number of rounds that failed.</param>
/// <param name="Proposer">The member to send transactions to.</param>
/// <param name="IsIdle">No round has started.</param>
/// <param name="IsVoting">The node is a member, and its record lets it sign at this height.</param>
/// <param name="HasLostRecord">The node waits for a block that is dated late enough.</param>
/// <param name="LacksQuorum">Too few members vote for the round to continue. With a lost record, this node is needed.</param>
internal sealed record ValidatorStatus(
    ulong Height, int Round, NodeId Proposer, bool IsIdle, bool IsVoting, bool HasLostRecord, bool LacksQuorum);
